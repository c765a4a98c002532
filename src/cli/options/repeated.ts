export type OptionValues<Key extends string> = Readonly<Partial<Record<Key, unknown>>>

/**
 * The words that repeat options in a printed command. An option that is missing, or has its default, is left out.
 * @param flags the flag of each option, or null if it is not repeated. A list becomes a comma list.
 */
export function repeatedWords<Key extends string>(
  flags: Readonly<Record<Key, string | null>>,
  options: OptionValues<NoInfer<Key>>,
  defaults: OptionValues<string>,
): string[] {
  return Object.entries<string | null>(flags).flatMap(([key, flag]) => {
    const value = options[key as Key] ?? false
    if (flag === null || value === false || value === defaults[key] || String(value) === '') return []
    return value === true ? [flag] : [flag, String(value)]
  })
}

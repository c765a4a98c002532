/** The lines of a screen without the side borders of its panels and dialogs. Titles and footers stay in their borders. */
export function unboxed(lines: readonly string[]): string[] {
  return lines.map(
    (line) =>
      /^[│|] ?(.*?) *[│|]$/
        .exec(line)?.[1]
        ?.replace(/ ?[│|]{2} ?/, '  ')
        .trimEnd() ?? line,
  )
}

/** Maximum characters of a quoted value, so that a message fits one line of a terminal. */
const SHOWN_LENGTH = 80

/**
 * Makes text from a file or an option safe for a terminal and for one line of a log. It shortens long text, and writes
 * control characters, line separators and bidirectional marks as \uXXXX. Never pass it a secret.
 */
export function printable(text: string, maxLength: number = SHOWN_LENGTH): string {
  const cut = text.length > maxLength ? `${text.slice(0, maxLength)}…` : text
  return cut.replace(
    // Control and format characters, lone surrogates, line and paragraph separators.
    /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u${(character.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
  )
}

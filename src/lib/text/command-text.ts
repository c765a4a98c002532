import { displayWidth } from './display-width.js'

/** A program and its arguments as one line that a shell would take. */
export function commandText(words: readonly string[]): string {
  return words.map(shellWord).join(' ')
}

/** A value as one word of a POSIX shell's command line, quoted only where it must be. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}

/** Formats a command as indented, shell-quoted lines, continued with backslashes to fit `width` (null for no limit). */
export function commandLines(words: readonly string[], width: number | null): string[] {
  const lines: string[] = []
  let current = ' '
  for (const [index, word] of words.map(shellWord).entries()) {
    const last = index === words.length - 1
    if (width !== null && current.trim() !== '' && displayWidth(`${current} ${word}${last ? '' : ' \\'}`) > width) {
      lines.push(`${current} \\`)
      current = '   '
    }
    current += ' '
    // A list of servers can be wider than the terminal. A shell joins its parts if the next line has no indent.
    const parts =
      width !== null && !word.startsWith("'") && displayWidth(current + word) + 2 > width
        ? word.split(/(?<=,)/)
        : [word]
    for (const [place, part] of parts.entries()) {
      if (place > 0 && width !== null && displayWidth(`${current}${part} \\`) > width) {
        lines.push(`${current}\\`)
        current = ''
      }
      current += part
    }
  }
  return [...lines, current]
}

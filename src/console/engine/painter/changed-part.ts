/** The part of a line that differs from the line before it. */
export interface ChangedPart {
  /** From 0. */
  readonly column: number
  /** With its styles, all of which it takes back at its end. */
  readonly text: string
}

interface Cells {
  readonly characters: string
  /** For each character, the SGR parameters that are in force. */
  readonly styles: readonly string[]
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: styles are what it splits at
const STYLE = /\x1b\[([\d;]*)m/

/** The parameters that each SGR parameter takes back. The theme sets and takes back one at a time. */
const TAKES_BACK: Readonly<Record<string, RegExp>> = {
  0: /./,
  22: /^[12]$/,
  24: /^4$/,
  27: /^7$/,
  39: /^38;/,
  49: /^48;/,
}

/**
 * From the first to the last cell that differs. Panels stand side by side, so most of a changed row is as it was.
 * Every character of both lines must be one column wide.
 */
export function changedPart(before: string, after: string): ChangedPart {
  const old = cellsOf(before)
  const next = cellsOf(after)
  const isSame = (at: number): boolean =>
    (old.characters[at] ?? ' ') === (next.characters[at] ?? ' ') && (old.styles[at] ?? '') === (next.styles[at] ?? '')
  let end = Math.max(old.characters.length, next.characters.length)
  while (end > 0 && isSame(end - 1)) end -= 1
  let column = 0
  while (column < end && isSame(column)) column += 1
  let text = ''
  let style = ''
  for (let at = column; at < end; at += 1) {
    const wanted = next.styles[at] ?? ''
    if (wanted !== style) text += `\x1b[${style === '' || wanted === '' ? '' : '0;'}${wanted}m`
    style = wanted
    text += next.characters[at] ?? ' '
  }
  return { column, text: style === '' ? text : `${text}\x1b[m` }
}

function cellsOf(line: string): Cells {
  let characters = ''
  const styles: string[] = []
  let inForce: readonly string[] = []
  // Text and parameters alternate.
  for (const [index, part] of line.split(STYLE).entries()) {
    if (index % 2 === 1) {
      const takenBack = TAKES_BACK[part]
      inForce = takenBack === undefined ? [...inForce, part] : inForce.filter((set) => !takenBack.test(set))
      continue
    }
    characters += part
    const style = inForce.join(';')
    while (styles.length < characters.length) styles.push(style)
  }
  return { characters, styles }
}

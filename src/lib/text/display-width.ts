import stringWidth from 'string-width'

const PRINTABLE_ASCII = /^[\x20-\x7e]*$/

/** Columns that a terminal takes for this text (wide characters take two). */
export function displayWidth(text: string): number {
  // Most of it is ASCII, and many thousand texts are measured.
  return PRINTABLE_ASCII.test(text) ? text.length : stringWidth(text)
}

/** Created on first use, because that takes 20 ms, and most commands print only ASCII. */
let segmenter: Intl.Segmenter | undefined

/** Splits text into the characters that a reader sees, each with its combining marks. */
export function graphemes(text: string): string[] {
  if (PRINTABLE_ASCII.test(text)) return text.split('')
  segmenter ??= new Intl.Segmenter('en')
  return Array.from(segmenter.segment(text), ({ segment }) => segment)
}

/** The longest start of `text` that fits into `columns`. */
export function headWithin(text: string, columns: number): string {
  if (PRINTABLE_ASCII.test(text)) return text.slice(0, Math.max(0, columns))
  return fitting(graphemes(text), columns).join('')
}

/** The longest end of `text` that fits into `columns`. */
export function tailWithin(text: string, columns: number): string {
  if (PRINTABLE_ASCII.test(text)) return columns <= 0 ? '' : text.slice(-columns)
  return fitting(graphemes(text).reverse(), columns).reverse().join('')
}

function fitting(characters: readonly string[], columns: number): string[] {
  let used = 0
  const end = characters.findIndex((character) => {
    used += displayWidth(character)
    return used > columns
  })
  return characters.slice(0, end === -1 ? undefined : end)
}

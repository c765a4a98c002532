/**
 * A program that ended without switching mouse reports off leaves a terminal that sends them (xterm's X10, normal, button and any-event tracking), and the
 * bytes of a report would be taken for keys.
 */
const NO_MOUSE = '\x1b[?9l\x1b[?1000l\x1b[?1002l\x1b[?1003l'

/** What this program says to a terminal, all of it. xterm's names (ctlseqs); every one is understood or ignored by tmux and screen. */
export const SEQUENCES = {
  /** Alternate screen with the cursor's place kept, no cursor, no wrapping at the right edge, bracketed paste, an empty screen. */
  enter: `${NO_MOUSE}\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h\x1b[2J`,
  /** Again where that was done already, and something may have been taken back meanwhile: without the cursor's place, which is kept since the first time. */
  enterAgain: `${NO_MOUSE}\x1b[?1047h\x1b[?25l\x1b[?7l\x1b[?2004h\x1b[2J`,
  /**
   * Ends a sequence that may be half written (CAN), empties the screen, and takes everything back, in the opposite order. Emptied: GNU screen (by default), mosh, tmux with
   * alternate-screen off and the Linux console have no alternate screen, and what is printed next would stand within the last frame.
   */
  leave: '\x18\x1b[?2026l\x1b[0m\x1b[r\x1b[H\x1b[2J\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l',
  /** The same for a terminal that only shows lines: bracketed paste alone was switched on. */
  enterLines: `${NO_MOUSE}\x1b[?2004h`,
  leaveLines: '\x1b[?2004l',
  /** Synchronized output: what stands between them shows at once. Terminals that do not know it ignore it (tmux before 3.4, too). */
  beginFrame: '\x1b[?2026h',
  endFrame: '\x1b[?2026l',
  eraseToEnd: '\x1b[K',
  resetStyle: '\x1b[0m',
  /** Device status report: the terminal answers (`STATUS_OK`) when it has read all that was written before. */
  askStatus: '\x1b[5n',
  /** OSC 11: the terminal reports its background colour, or ignores the question. */
  askBackground: '\x1b]11;?\x1b\\',
} as const

/** The cursor to the first column of a row; rows count from 0. */
export function toRow(row: number): string {
  return `\x1b[${row + 1}H`
}

/** The cursor to a cell; rows and columns count from 0. */
export function toCell(row: number, column: number): string {
  return `\x1b[${row + 1};${column + 1}H`
}

/** Moves the rows `top` to `bottom` (from 0, both included) up by `by` rows, down if it is negative; the free rows are blank. */
export function scrollRows(top: number, bottom: number, by: number): string {
  const move = by > 0 ? `\x1b[${by}S` : `\x1b[${-by}T`
  return `\x1b[${top + 1};${bottom + 1}r${move}\x1b[r`
}

/**
 * Puts a text into the clipboard of the operator's own terminal, through SSH too: OSC 52 (xterm), ended by BEL, which
 * tmux passes on where it is configured to (`set-clipboard on`). Terminals and tmux may refuse it, silently: so the
 * text must be on the screen as well.
 */
export function copySequence(text: string): string {
  return `\x1b]52;c;${Buffer.from(text).toString('base64')}\x07`
}

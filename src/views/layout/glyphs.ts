/** Signs that stand beside or instead of words. Each has an ASCII form that means the same; none is an emoji or wider than one column. */
export interface Glyphs {
  /** Before the row that keys act on. */
  readonly cursor: string
  /** Before the row that stands where the row under the cursor was: keys act on nothing. */
  readonly gone: string
  readonly mark: string
  readonly ellipsis: string
  readonly rule: string
  readonly vertical: string
  /** Of a box: top left, top right, bottom left, bottom right. */
  readonly corners: readonly [string, string, string, string]
  /** It and `barLeft` are lower than their cells, so that bars in neighbouring rows stay apart. */
  readonly barDone: string
  /** A second part of a bar, less grave than the first. */
  readonly barSome: string
  /** The part of a log from which another log has diverged. */
  readonly barBranch: string
  readonly barLeft: string
  /** One cell from nearly empty to full. */
  readonly levels: readonly string[]
  /** More rows above, below. */
  readonly above: string
  readonly below: string
  /** Before the phase that is under way. */
  readonly current: string
  readonly ok: string
  readonly failed: string
  readonly warning: string
  readonly unknown: string
}

const UNICODE: Glyphs = {
  cursor: '>',
  gone: '~',
  mark: '*',
  ellipsis: '…',
  rule: '─',
  vertical: '│',
  corners: ['╭', '╮', '╰', '╯'],
  barDone: '▇',
  barSome: '▒',
  barBranch: '▄',
  barLeft: '▁',
  levels: ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'],
  above: '↑',
  below: '↓',
  current: '▸',
  ok: '✓',
  failed: '✗',
  warning: '!',
  unknown: '?',
}

const ASCII: Glyphs = {
  cursor: '>',
  gone: '~',
  mark: '*',
  ellipsis: '...',
  rule: '-',
  vertical: '|',
  corners: ['+', '+', '+', '+'],
  barDone: '#',
  barSome: '=',
  barBranch: '+',
  barLeft: '.',
  levels: ['.', ':', '-', '=', '+', '*', '%', '#'],
  above: '^',
  below: 'v',
  current: '*',
  ok: '+',
  failed: 'x',
  warning: '!',
  unknown: '?',
}

export function glyphsFor({ unicode }: { readonly unicode: boolean }): Glyphs {
  return unicode ? UNICODE : ASCII
}

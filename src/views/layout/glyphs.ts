/** Signs that stand beside or instead of words. Each has an ASCII form that means the same; none is an emoji or wider than one column. */
export interface Glyphs {
  /** Before the row that keys act on. */
  readonly cursor: string
  readonly mark: string
  readonly ellipsis: string
  readonly rule: string
  /** Of a box: top left, top right, bottom left, bottom right. */
  readonly corners: readonly [string, string, string, string]
  /** It and `barLeft` are lower than their cells, so that bars in neighbouring rows stay apart. */
  readonly barDone: string
  /** A second part of a bar, less grave than the first. */
  readonly barSome: string
  /** The part of a log from which another log has diverged. */
  readonly barBranch: string
  readonly barLeft: string
  /** More rows above, below. */
  readonly above: string
  readonly below: string
  /** Before the phase that is under way. */
  readonly current: string
  readonly ok: string
  readonly unknown: string
}

const UNICODE: Glyphs = {
  cursor: '>',
  mark: '*',
  ellipsis: '…',
  rule: '─',
  corners: ['╭', '╮', '╰', '╯'],
  barDone: '▇',
  barSome: '▒',
  barBranch: '▄',
  barLeft: '▁',
  above: '↑',
  below: '↓',
  current: '▸',
  ok: '✓',
  unknown: '?',
}

const ASCII: Glyphs = {
  cursor: '>',
  mark: '*',
  ellipsis: '...',
  rule: '-',
  corners: ['+', '+', '+', '+'],
  barDone: '#',
  barSome: '=',
  barBranch: '+',
  barLeft: '.',
  above: '^',
  below: 'v',
  current: '*',
  ok: '+',
  unknown: '?',
}

export function glyphsFor({ unicode }: { readonly unicode: boolean }): Glyphs {
  return unicode ? UNICODE : ASCII
}

/**
 * Symbols that are used beside or instead of words. Each has an ASCII form, and none is an emoji or a wide character.
 */
export interface Glyphs {
  /** Marks the row that keys act on. */
  readonly cursor: string
  readonly mark: string
  readonly ellipsis: string
  readonly rule: string
  /** A box's corners: top left, top right, bottom left, bottom right. */
  readonly corners: readonly [string, string, string, string]
  /**
   * The filled part of a bar. Like `barLeft`, it is lower than its cell, so that bars in neighbouring rows stay apart.
   */
  readonly barDone: string
  /** A second filled part of a bar, drawn lighter than `barDone`. */
  readonly barSome: string
  /** The part of a log from which another log has diverged. */
  readonly barBranch: string
  readonly barLeft: string
  /** `above` and `below` show that more rows can be scrolled to. */
  readonly above: string
  readonly below: string
  /** Marks the phase that is under way. */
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

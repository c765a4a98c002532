import type { ComparedReplica, Comparison } from '../assessment/comparison/comparison.js'
import { logSegments, type Segment, type SegmentKind } from '../assessment/comparison/segments.js'
import type { NotReadCause, ReplicaLog, ReplicaRead } from '../kafka/cluster/replica-log.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { count, lossText } from '../lib/text/wording.js'
import type { Cell, CellRoom, Column } from './layout/columns.js'
import type { Glyphs } from './layout/glyphs.js'
import { plainText, type Span, span, spansOf, type Token, textOf } from './layout/line.js'

// Draws the logs of one partition as horizontal bars on a common scale of offsets, one table row for each replica. Each
// sign shows what an election does to those records. Example: "#####xx" is a log whose first part another log shares,
// and whose end the new leader lacks.

/** One replica's bar, showing what electing `leader` would do to it. `leader` is null if no election is shown. */
export interface BarRow {
  readonly comparison: Comparison
  readonly replica: ComparedReplica
  readonly leader: number | null
}

/**
 * `wanted` is the replica under the cursor. If it cannot be elected, the bars show the election of the chosen leader.
 */
export function barRows(comparison: Comparison, wanted: number | null = null): BarRow[] {
  const { state, candidates, chosen, replicas } = comparison
  const elected = candidates.some(({ broker }) => broker === wanted) ? wanted : chosen
  // The logs of a partition with a leader grow while they are read, so a follower may seem ahead.
  const leader = state.leader === null ? elected : null
  return replicas.map((replica) => ({ comparison, replica, leader }))
}

/** Ordered by severity, the worst last. A cell into which two kinds fall shows the worse one. */
const KINDS: Readonly<Record<SegmentKind, { words: string; token: Token; sign(glyphs: Glyphs): string }>> = {
  shared: { words: 'shared', token: 'key', sign: ({ barDone }) => barDone },
  branch: { words: 'shared by some', token: 'ok', sign: ({ barBranch }) => barBranch },
  expired: { words: "older than the leader's log", token: 'muted', sign: ({ barLeft }) => barLeft },
  kept: { words: 'only here, kept', token: 'ok', sign: ({ barSome }) => barSome },
  unknown: { words: 'without epochs, may differ', token: 'unknown', sign: ({ unknown }) => unknown },
  truncated: { words: 'truncated', token: 'danger', sign: () => 'x' },
}
const ORDER = Object.keys(KINDS) as SegmentKind[]

/**
 * Maps several logs to cells on one scale. A cell is null where its log has no record. The scale is proportional,
 * except that even the smallest difference gets a cell. A log that ends before another never reaches the last cell.
 */
export function barCells(logs: readonly (readonly Segment[])[], columns: number): (SegmentKind | null)[][] {
  const cuts = [...new Set(logs.flat().flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  const [first = 0, last = 0] = [cuts[0], cuts.at(-1)]
  // Each offset at which a segment begins or ends gets a column. That is at `least` one past the column `before` it, if
  // all fit, and at most `room`, which leaves a column for each later offset.
  const least = cuts.length - 1 <= columns ? 1 : 0
  const columnOf = new Map<number, number>()
  let before = -1
  cuts.forEach((cut, index) => {
    const room = columns - (cut === last ? 0 : Math.max(1, least * (cuts.length - 1 - index)))
    before = Math.min(Math.max(Math.round(((cut - first) / (last - first)) * columns), before + least), room)
    columnOf.set(cut, before)
  })
  return logs.map((segments) => {
    const cells = new Array<SegmentKind | null>(columns).fill(null)
    for (const { kind, from, to } of segments.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind))) {
      const end = Math.max(1, columnOf.get(to) ?? 0)
      cells.fill(kind, Math.min(columnOf.get(from) ?? 0, end - 1), end)
    }
    return cells
  })
}

function segmentsOf({ comparison: { replicas }, leader }: BarRow, log: ReplicaLog | null): Segment[] {
  const logs = replicas.flatMap((replica) => replica.log ?? [])
  return log === null ? [] : logSegments(log, logs, logs.find(({ broker }) => broker === leader) ?? null)
}

const CAUSES: Readonly<Record<NotReadCause, string>> = {
  down: 'down',
  fenced: 'fenced',
  offlineLogDir: 'disk failed',
  late: 'no answer',
  moving: 'changing',
  permission: 'no permission',
  wrongBroker: 'wrong address',
  connection: 'no connection',
  error: 'read failed',
}

/** Why a replica cannot be elected, in a word or two. Null if its log was read from its running broker. */
export function notReadWords(read: ReplicaRead): string | null {
  return read.kind === 'read' ? null : CAUSES[read.cause]
}

function logCell(row: BarRow, room: CellRoom | null): Cell {
  const { comparison, replica } = row
  if (replica.log === null) {
    const why = notReadWords(replica.read) ?? ''
    const whole = `${why}, not read`
    return span('unknown', whole.length <= (room?.width ?? whole.length) ? whole : why)
  }
  if (isEmptyLog(replica.log)) return span('offline', 'EMPTY')
  if (room === null) {
    const segments = segmentsOf(row, replica.log)
    return segments.map(({ kind, from, to }) => `${count(to - from)} ${KINDS[kind].words}`).join('; ')
  }
  const logs = comparison.replicas.map(({ log }) => segmentsOf(row, log))
  const cells = barCells(logs, room.width)[comparison.replicas.indexOf(replica)] ?? []
  return cells.flatMap((kind, start): Span[] => {
    if (start > 0 && cells[start - 1] === kind) return []
    const end = cells.findIndex((other, at) => at > start && other !== kind)
    const length = (end === -1 ? cells.length : end) - start
    return [kind === null ? ' '.repeat(length) : span(KINDS[kind].token, KINDS[kind].sign(room.glyphs).repeat(length))]
  })
}

function brokerCell({ comparison, replica: { broker, rank, onDisk } }: BarRow): Span {
  const { state, chosen, isByHand, candidates } = comparison
  if (state.leader !== null) return state.leader === broker ? `${broker} (leader)` : String(broker)
  if (isByHand && broker === chosen) return span('marked', `${broker} (chosen)`)
  // An empty log can rank first because no other runs, which does not make it a good choice.
  const wipesAll = candidates.some((candidate) => candidate.broker === broker && candidate.loss.all === true)
  if ((isByHand ? rank === 1 : broker === chosen) && !wipesAll) return `${broker} (best)`
  return onDisk === null ? String(broker) : `${broker} (disk)`
}

function ifElectedCell({ comparison: { state, candidates, replicas, seemsUnwritten }, replica }: BarRow): Span {
  if (state.leader !== null) return span('muted', '-')
  const candidate = candidates.find(({ broker }) => broker === replica.broker)
  if (candidate === undefined)
    return replica.isAwaited ? span('warning', 'cannot; may hold more') : span('muted', 'cannot be elected')
  const { known, atLeast, all } = candidate.loss
  const offsets = lossText({ known, atLeast })
  // No replica was seen with a record, so the partition may never have been written to.
  if (all === true && atLeast === 0 && seemsUnwritten)
    return replicas.some(({ log }) => log === null)
      ? span('danger', 'may wipe all')
      : span('warning', 'leaves it EMPTY')
  if (all === true) return span('danger', atLeast === 0 ? 'WIPES ALL' : `WIPES ALL ${offsets}`)
  if (candidate.empty) return span('warning', 'leaves it EMPTY')
  return known === 0 ? span('ok', 'truncates nothing') : span('warning', `truncates ${offsets}`)
}

function epochCell({ replica: { epoch } }: BarRow): string {
  return epoch?.kind === 'epoch' ? String(epoch.epoch) : epoch?.kind === 'none' ? '-' : '?'
}

const endCell = ({ replica: { log } }: BarRow): string => (log === null ? '?' : count(log.logEndOffset))

export const BAR_COLUMNS: readonly Column<BarRow>[] = [
  { title: 'BROKER', cell: brokerCell },
  { title: 'LOG', min: 14, want: 'rest', cell: logCell },
  { title: 'END', align: 'right', cell: endCell },
  { title: 'EPOCH', align: 'right', drop: 2, cell: epochCell },
  { title: 'IF ELECTED', cell: ifElectedCell },
]

/** A row as words, for screen readers. */
export function spokenRow(row: BarRow): string {
  const { state } = row.comparison
  const end = row.replica.log === null ? '' : ` It ends at ${endCell(row)}, epoch ${epochCell(row)}.`
  const ifElected = state.leader === null ? ` If elected: ${textOf(ifElectedCell(row))}.` : ''
  return `Broker ${textOf(brokerCell(row))} of ${partitionName(state)}: ${plainText(spansOf(logCell(row, null)))}.${end}${ifElected}`
}

/** The signs that these rows use, each with its meaning. */
export function barLegend(rows: readonly BarRow[], glyphs: Glyphs): Span[] {
  const segments = rows.flatMap((row) => segmentsOf(row, row.replica.log))
  return ORDER.flatMap((kind) => {
    const starts = segments.flatMap((segment) => (segment.kind === kind ? segment.from : []))
    if (starts.length === 0) return []
    const { token, sign, words } = KINDS[kind]
    const point = kind === 'branch' ? `: the logs diverge at ${count(Math.min(...starts))}` : ''
    return [span(token, sign(glyphs)), span('muted', ` ${words}${point}  `)]
  })
}

import { historyOn, replacedDiskText } from '../../assessment/comparison/replica-history.js'
import type { PartitionHistory, ReplicaHistory } from '../../kafka/cluster/controllers/facts.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { diskLog, knownLog, type ReplicaRead } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { NOT_WHOLE } from '../../kafka/replication/loss.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'
import { partialEpochsText } from '../../kafka/replication/truncation.js'
import { countUp } from '../../lib/groups.js'
import { count, offsetsText, utcText } from '../../lib/text/wording.js'
import { type RecordTimeRead, recordTimeKey } from '../../recovery/read/last-record-time.js'
import type { SeenPartition, SeenReplica } from '../../salvage/compare/diverging-records.js'
import { type Column, columns } from './columns.js'
import { byTopic, EXAMPLES, examplesOf, listsEach } from './grouping.js'
import type { PlanTextOptions } from './plan-text.js'
import { recordsText } from './records-text.js'
import { bytesText, counted, numberText } from './words.js'

/** Up to so many partitions every replica is a row. */
const LISTED_PARTITIONS = 50

/** When last records were written, by `recordTimeKey`; null: it was not asked for. */
type Times = ReadonlyMap<string, RecordTimeRead> | null

/** The partitions whose replicas are rows: all, or of very many some. */
export function listedPartitions<T extends Compared>(partitions: readonly T[], all: boolean): readonly T[] {
  if (listsEach(partitions.length, all, LISTED_PARTITIONS)) return partitions
  return examplesOf(partitions.map((one) => ({ ...one, ...one.evidence.state })))
}

/** Every replica's log, one row each, partitions one below the other; of very many a summary by topic, and some of them. */
export function replicasText(
  partitions: readonly Compared[],
  { width, all }: PlanTextOptions,
  times: Times = null,
): string[] {
  if (partitions.length === 0) return []
  const listed = listedPartitions(partitions, all)
  const shown = [...rows(listed, width, times), ...notes(partitions), ...timeNotes(times)]
  if (listed === partitions) return shown
  const named = partitions.map((one) => ({ ...one, ...one.evidence.state }))
  return [
    ...shown,
    `these are ${EXAMPLES} of ${counted(partitions.length, 'partition')} (--all lists every one); by topic:`,
    ...columns(
      [
        { title: 'TOPIC', mayCut: true },
        { title: 'PARTITIONS', align: 'right' },
        { title: 'NO LEADER', align: 'right' },
        { title: 'ALL READ', align: 'right' },
        { title: 'SOME READ', align: 'right' },
        { title: 'NONE READ', align: 'right' },
      ],
      byTopic(named).map(([topic, same]) => topicRow(topic, same)),
      width,
    ),
  ]
}

function topicRow(topic: string, partitions: readonly Compared[]): string[] {
  const read = partitions.map(({ evidence }) => {
    const number = evidence.replicas.filter((replica) => replica.kind === 'read' || replica.onDisk !== undefined).length
    return number === 0 ? 'none' : number === evidence.replicas.length ? 'all' : 'some'
  })
  const number = (which: 'all' | 'some' | 'none') => numberText(read.filter((one) => one === which).length)
  const leaderless = partitions.filter(({ evidence }) => evidence.state.leader === null).length
  return [topic, numberText(partitions.length), numberText(leaderless), number('all'), number('some'), number('none')]
}

const HISTORY_COLUMNS: readonly Column[] = [
  { title: 'LEFT ISR (UTC)', drop: 5 },
  { title: 'DIRECTORY ID', drop: 0.5 },
]

function rows(partitions: readonly Compared[], width: number | null, times: Times): string[] {
  const hasHistory = partitions.some(({ history }) => history !== undefined)
  return columns(
    [
      { title: 'PARTITION', mayCut: true },
      { title: 'LEADER', align: 'right', drop: 3 },
      { title: 'REPLICA', align: 'right' },
      { title: 'RANK', align: 'right' },
      { title: 'LAST EPOCH', short: 'EPOCH', align: 'right' },
      { title: 'LOG START', short: 'START', align: 'right', drop: 4 },
      { title: 'LOG END', short: 'END', align: 'right' },
      ...(times === null ? [] : [{ title: 'LAST RECORD (UTC)', short: 'LAST (UTC)' }]),
      { title: 'HIGH WATERMARK', short: 'HWM', align: 'right', drop: 2 },
      { title: 'SIZE', align: 'right', drop: 1 },
      { title: 'ROLE' },
      ...(hasHistory ? HISTORY_COLUMNS : []),
      { title: 'NOTE', mayCut: true },
    ],
    partitions.flatMap((compared) =>
      compared.evidence.replicas.map((replica) => replicaRow(compared, replica, times, hasHistory)),
    ),
    width,
  )
}

function replicaRow(compared: Compared, replica: ReplicaRead, times: Times, hasHistory: boolean): string[] {
  const { state } = compared.evidence
  const ranked = compared.ranking.find(({ broker }) => broker === replica.broker)
  const past = historyOn(replica.broker, compared.history)
  const log = knownLog(replica)
  const marks = [
    noteOf(replica, ranked) ?? remarkOf(replica) ?? [],
    sourceNotes(replica, past).map(({ mark }) => mark),
  ].flat()
  const lastEpoch = log?.lastWrittenEpoch
  return [
    partitionName(state),
    state.leader === null ? 'none' : state.leader === 'notOnListener' ? '?' : String(state.leader),
    String(replica.broker),
    ranked?.rank === null || ranked === undefined ? '-' : String(ranked.rank),
    lastEpoch === undefined
      ? '?'
      : lastEpoch.kind === 'epoch'
        ? String(lastEpoch.epoch)
        : lastEpoch.kind === 'none'
          ? 'none'
          : '?',
    numberText(log?.logStartOffset ?? null),
    numberText(log?.logEndOffset ?? null),
    ...(times === null ? [] : [timeCell(times.get(recordTimeKey(state, replica.broker)))]),
    numberText(log?.highWatermark ?? null),
    bytesText(log?.sizeBytes ?? null),
    roleText(compared, replica.broker),
    ...(hasHistory ? [past?.leftIsrAt == null ? '-' : utcCell(past.leftIsrAt), past?.directory ?? '-'] : []),
    marks.length > 0 ? marks.join(', ') : (log?.logDir ?? ''),
  ]
}

function timeCell(time: RecordTimeRead | undefined): string {
  if (time?.kind === 'none') return 'none'
  return time?.kind === 'time' ? utcCell(time.at) : '?'
}

function utcCell(at: Date): string {
  return utcText(at).replace(' UTC', '')
}

/** Why a time is unknown, each reason once. */
function timeNotes(times: Times): string[] {
  const reasons = [...(times?.values() ?? [])].flatMap((time) => (time.kind === 'refused' ? [time.reason] : []))
  const each = [...new Set(reasons)].sort()
  const shown = each.slice(0, EXAMPLES).map((reason) => `time of the last record unknown: ${reason}`)
  return each.length === shown.length ? shown : [...shown, `and ${counted(each.length - shown.length, 'other reason')}`]
}

/** Why it is no candidate, in a word; the whole text stands once below. Null: it is one. */
function noteOf(replica: ReplicaRead, ranked: RankedReplica | undefined): string | null {
  if (replica.kind === 'read') return ranked?.eligible === false ? 'NOT ELIGIBLE' : null
  switch (replica.cause) {
    case 'down':
    case 'fenced':
    case 'late':
      return replica.cause.toUpperCase()
    case 'offlineLogDir':
      return 'DIR OFFLINE'
    default:
      return 'NOT READ'
  }
}

/** In a word, what else is to be known of a log that is a candidate. */
function remarkOf(replica: ReplicaRead): string | null {
  return replica.kind === 'read' && replica.epochCoverage === 'partial' ? 'EPOCHS PARTIAL' : null
}

/** What a stopped broker's disk and the controllers' metadata log add: a mark for the row, and what it means. */
function sourceNotes(replica: ReplicaRead, past: ReplicaHistory | undefined): { mark: string; reason: string }[] {
  const disk = diskLog(replica)
  const replaced = past === undefined ? null : replacedDiskText(past)
  const read = `the log of broker ${replica.broker} was read from its disk, and cannot be elected`
  return [
    ...(disk === undefined ? [] : [{ mark: 'ON DISK', reason: read }]),
    ...(disk?.isWhole === false
      ? [{ mark: 'NOT WHOLE', reason: `broker ${replica.broker} may have held more: ${NOT_WHOLE}` }]
      : []),
    ...(replaced === null ? [] : [{ mark: 'DISK REPLACED', reason: replaced }]),
  ]
}

/** Each reason once, with the brokers and how many replicas it is reported of. */
function notes(partitions: readonly Compared[]): string[] {
  const found = new Map<string, number>()
  for (const { evidence, ranking, history } of partitions) {
    for (const replica of evidence.replicas) {
      for (const { mark, reason } of sourceNotes(replica, historyOn(replica.broker, history)))
        countUp(found, `${mark}: ${reason}`)
      const ranked = ranking.find(({ broker }) => broker === replica.broker)
      const note = noteOf(replica, ranked) ?? remarkOf(replica)
      if (note === null) continue
      const reason =
        ranked?.reason ?? (replica.kind === 'notRead' ? replica.reason : (partialEpochsText(replica) ?? ''))
      // Every reason names its broker, and "broker 3 is down: ..." says the word itself.
      countUp(found, replica.kind === 'notRead' && replica.cause === 'down' ? reason : `${note}: ${reason}`)
    }
  }
  const lines = [...found].sort(([a], [b]) => (a < b ? -1 : 1))
  const shown = lines.slice(0, EXAMPLES)
  return [
    ...shown.map(([line, number]) => (partitions.length === 1 ? line : `${line} (${counted(number, 'replica')})`)),
    ...(lines.length > shown.length ? [`and ${counted(lines.length - shown.length, 'other reason')}`] : []),
  ]
}

function roleText({ evidence: { state }, history }: Compared, broker: number): string {
  const ledLast = state.leader === null && history?.lastLeader?.broker === broker
  const roles = [
    ...(state.isr.includes(broker) ? ['ISR'] : []),
    ...(state.elr?.includes(broker) ? ['ELR'] : []),
    ...(ledLast ? ['led last'] : state.lastKnownElr?.includes(broker) ? ['last known'] : []),
  ]
  return roles.length === 0 ? '-' : roles.join(', ')
}

export interface Compared {
  readonly evidence: PartitionEvidence
  readonly ranking: readonly RankedReplica[]
  readonly history?: PartitionHistory | undefined
}

/** The records of each replica from where the logs part. */
export function seenText(partitions: readonly SeenPartition[], width: number | null): string[] {
  return partitions.flatMap((partition) => {
    const name = partitionName(partition)
    const { from, parts, replicas } = partition
    if (from === null) return ['', `${name}: no two logs can be compared`]
    if (!parts) {
      const notRead = replicas.filter(({ kind }) => kind === 'notRead')
      return [
        '',
        `${name}: no difference between the logs that can be compared, up to their end at offset ${count(from)}`,
        ...notRead.flatMap(linesOf),
      ]
    }
    return ['', `${name}: records from offset ${count(from)} on, where the logs part`, ...replicas.flatMap(linesOf)]
    function linesOf(replica: SeenReplica): string[] {
      if (replica.kind === 'notRead') return [`broker ${replica.broker}: not read: ${replica.reason}`]
      const { broker, first, last, between } = replica
      if (first.length === 0) return [`broker ${broker}: no record from there on`]
      return [
        `broker ${broker}:`,
        ...recordsText(first, width),
        ...(between === 0 ? [] : [`... ${offsetsText(between)} not shown ...`]),
        ...(last.length === 0 ? [] : recordsText(last, width)),
      ]
    }
  })
}

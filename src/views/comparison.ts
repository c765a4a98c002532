import type { Assessment } from '../assessment/assessment.js'
import type { Candidate, ComparedReplica, Comparison } from '../assessment/comparison/comparison.js'
import { replacedDiskText } from '../assessment/comparison/replica-history.js'
import type { StartCheck } from '../assessment/comparison/starts.js'
import { brokersKeptStopped } from '../assessment/left-brokers.js'
import { isPlanned } from '../assessment/plan/plan.js'
import { NOT_WHOLE, unknownLossText } from '../assessment/plan/unknown-loss-text.js'
import { emptiedBrokersUnsafeToStart } from '../incident/detectors/seen-empty.js'
import { byTopicPartition, leaderText, partitionName } from '../kafka/cluster/snapshot.js'
import { distinctOffsets, holderText, unknownLossesOf } from '../kafka/replication/loss.js'
import type { OffsetRange } from '../kafka/replication/ranges.js'
import { partialEpochsText } from '../kafka/replication/truncation.js'
import { bytesText } from '../lib/text/bytes.js'
import { capitalized, count, counted, utcText } from '../lib/text/wording.js'
import { type RecordTimeRead, recordTimeKey } from '../recovery/read/last-record-time.js'
import { type Document, type Fact, facts, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { glyphsFor } from './layout/glyphs.js'
import { BAR_COLUMNS, type BarRow, barLegend, barRows, spokenRow } from './log-bars.js'
import { verdictSentences } from './partitions.js'

/** The timestamp of each replica's last record, keyed by `recordTimeKey`. */
export type RecordTimes = ReadonlyMap<string, RecordTimeRead>

/** "orders-0: no leader" */
export function comparisonTitle({ state }: Pick<Comparison, 'state'>): string {
  return `${partitionName(state)}: ${state.leader === null ? 'no leader' : `led by ${leaderText(state.leader)}`}`
}

/** The table of log bars with its legend, in ASCII. `before` adds columns to their left. */
export function barsView(rows: readonly BarRow[], isSpoken: boolean, before: readonly Column<BarRow>[] = []): Document {
  if (isSpoken) return sentences(rows.map(spokenRow))
  const legend = barLegend(rows, glyphsFor({ unicode: false }))
  const words = legend.map((part) => (typeof part === 'string' ? part : part.text)).join('')
  return [...table([...before, ...BAR_COLUMNS], rows), ...sentences([words.trimEnd().replaceAll('  ', '; ')], 'muted')]
}

/** The full comparison of one partition, for `replicas` and the clipboard. `notes` comes from `comparisonNotes`. */
export function comparisonView(
  comparison: Comparison,
  notes: Document,
  times: RecordTimes,
  isSpoken = false,
): Document {
  return [
    { heading: comparisonTitle(comparison) },
    ...barsView(barRows(comparison), isSpoken),
    { line: '' },
    ...notes,
    { line: '' },
    ...replicaFacts(comparison, times),
  ]
}

export interface NoteOptions {
  /** The leader whose election is explained. Defaults to the chosen one. */
  readonly leader?: number | null
  readonly starts: readonly StartCheck[]
}

/** The notes on what the bars do not show, most important first. */
export function comparisonNotes(
  comparison: Comparison,
  assessment: Assessment,
  { leader = comparison.chosen, starts }: NoteOptions,
): Document {
  const keptStopped = brokersKeptStopped(assessment)
  const { state, candidates, parting, whyFirst } = comparison
  const warnings = [
    ...sentences(seenEmptyTexts(comparison, assessment), 'danger'),
    ...sentences(comparison.replicas.flatMap(replicaWarnings), 'warning'),
  ]
  if (state.leader !== null) return [...warnings, ...stateFacts(comparison)]
  const candidate = candidates.find(({ broker }) => broker === leader)
  const isAgreed = parting?.sameFrom != null && parting.compared.length > 1
  // If the bars show that another leader would truncate less, the reason for the ranking must come right below them.
  const truncates = (broker: number | null) => candidates.find((one) => one.broker === broker)?.loss.atLeast ?? 0
  const isSurprising = candidates.some(({ broker }) => truncates(broker) < truncates(comparison.chosen))
  return [
    ...sentences([isSurprising ? whyFirst : null]),
    ...sentences(verdictSentences(assessment, state)),
    ...kafkaSentences(comparison),
    ...(candidate === undefined
      ? sentences(['No replica can be elected now: none is running, online and read.'], 'warning')
      : electionSentences(candidate, comparison)),
    ...warnings,
    ...[...Map.groupBy(starts, ({ broker }) => broker)].map(([broker, checks]) =>
      startSentence(broker, checks, keptStopped),
    ),
    ...sentences(
      [isAgreed ? `The logs are the same up to offset ${count(parting.at)}.` : null, isSurprising ? null : whyFirst],
      'muted',
    ),
    ...stateFacts(comparison),
  ]
}

function seenEmptyTexts({ state }: Comparison, { incident, reading }: Assessment): string[] {
  return emptiedBrokersUnsafeToStart(incident.remembered.seenEmpty, reading.snapshot)
    .filter(({ partitions }) => partitions.some((one) => byTopicPartition(one, state) === 0))
    .map(({ broker, seenAt }) => `Broker ${broker} was up with an EMPTY log of this partition at ${utcText(seenAt)}.`)
}

/** Explains why a replica is not a candidate, unless its row already does, and why its log is in doubt. */
export function replicaWarnings({ broker, read, reason, log, onDisk, history }: ComparedReplica): string[] {
  const isDown = read.kind === 'notRead' && read.cause === 'down'
  return [
    isDown ? null : reason,
    onDisk === null ? null : `the log of broker ${broker} was read from its disk, and cannot be elected`,
    onDisk?.settledOffsets
      ? `the last ${counted(onDisk.settledOffsets, 'offset')} on that disk belong to an earlier incident, and are left out`
      : null,
    onDisk?.isWhole === false ? `broker ${broker} may have held more: ${NOT_WHOLE}` : null,
    history === null ? null : replacedDiskText(history),
    log === null ? null : partialEpochsText(log),
  ].flatMap((text) => (text === null ? [] : `${capitalized(text)}.`))
}

const KAFKA_REASONS = {
  isr: 'it is in the ISR',
  elr: 'it is in the ELR',
  lastKnownLeader: 'it led last',
  order: 'it is the first live replica',
} as const

function kafkaSentences({ kafkaTakes: takes, chosen }: Comparison): Document {
  if (takes.kind === 'none') return sentences(['Left to itself, Kafka would elect no replica.'])
  if (takes.kind === 'unknown') {
    const among = takes.among.join(', ')
    return sentences([
      `Left to itself, Kafka would elect one of brokers ${among}. Which one is unknown: the ELR was not reported.`,
    ])
  }
  const text = `Left to itself, Kafka would elect broker ${takes.broker} (${KAFKA_REASONS[takes.by]})`
  const isOther = chosen !== null && chosen !== takes.broker
  return isOther ? sentences([`${text}, not broker ${chosen}.`], 'warning') : sentences([`${text}.`])
}

function electionSentences({ broker, loss, decided }: Candidate, { evidence }: Comparison): Document {
  const parts = loss.perReplica
    .filter(({ ranges }) => ranges.length > 0)
    .map(({ broker: holder, ranges }) => `${rangeText(ranges)} on ${holderText(holder, evidence)}`)
  const committed = isPlanned(decided) ? decided.committedAtLeast : 0
  const text = [
    parts.length === 0 ? [] : `Electing broker ${broker} truncates offsets ${parts.join('; ')}.`,
    committed === 0 ? [] : `At least ${count(committed)} of these were committed.`,
    loss.known === null ? `The ${unknownLossText(unknownLossesOf({ evidence, designatedLeader: broker }))}.` : [],
  ]
  const refusal = isPlanned(decided)
    ? null
    : `Broker ${broker} cannot be elected${decided.blockedBy === null ? `: ${decided.reason}` : ` while broker ${decided.blockedBy} runs`}.`
  return [...sentences([text.flat().join(' ')], 'warning'), ...sentences([refusal], 'danger')]
}

/** "11,900-12,649 (750)". A log is truncated from one offset to its end, so its ranges are adjacent. */
function rangeText(ranges: readonly OffsetRange[]): string {
  return `${count(ranges[0]?.from ?? 0)}-${count(ranges.at(-1)?.to ?? 0)} (${count(distinctOffsets(ranges))})`
}

/**
 * Says whether a broker may start with its old disk or a new one. One sentence covers both, so that "Do NOT start"
 * never appears while a start with the old disk is allowed. `checks` has the old disk first.
 */
function startSentence(
  broker: number,
  checks: readonly StartCheck[],
  keptStopped: readonly number[],
): Document[number] {
  const disks = (some: readonly StartCheck[]): string =>
    `${some.map(({ disk }) => (disk === 'old' ? 'its old' : 'a new')).join(' or ')} disk`
  const [first, second] = checks
  const objected = first?.objections ?? []
  const more = second?.objections.filter((objection) => !objected.includes(objection)) ?? []
  const withNew = more.length === 0 ? '' : ` With a new disk, ${more.join('; ')}.`
  if (objected.length > 0) {
    const refused = disks(checks.filter(({ objections }) => objections.length > 0))
    const sentence = `Do NOT start broker ${broker} yet, with ${refused}: ${objected.join('; ')}.${withNew}`
    return { sentence, token: 'danger' }
  }
  const allowed = disks(more.length === 0 ? checks : checks.slice(0, 1))
  const later = keptStopped.includes(broker) ? ' Still, leave it stopped until the steps start it.' : ''
  const sentence = `Starting broker ${broker} with ${allowed} does not endanger this partition.${withNew}${later}`
  return { sentence, token: more.length === 0 ? 'plain' : 'warning' }
}

function stateFacts({ state, config }: Comparison): Document {
  const ids = (brokers: readonly number[] | null): string => brokers?.join(' ').padEnd(1, '-') ?? 'unknown'
  const parts = [
    `Leader epoch ${state.leaderEpoch}`,
    `ISR ${ids(state.isr)}`,
    `ELR ${ids(state.elr)}`,
    `last known ELR ${ids(state.lastKnownElr)}`,
    `min ISR ${config?.minInsyncReplicas ?? '?'}`,
    `cleanup ${config?.cleanupPolicy ?? '?'}`,
  ]
  return sentences([`${parts.join(', ')}.`], 'muted')
}

/** How many of a log's latest leader epochs are shown. */
const NAMED_EPOCHS = 4

/** Each replica's host, roles, offsets, epochs, size and directory. */
export function replicaFacts({ replicas, state }: Comparison, times: RecordTimes): Document {
  return facts(
    ...replicas.map(({ broker, host, rack, rank, roles, ledLast, log, history, reason }): Fact => {
      const held = [roles.isr && 'ISR', roles.elr && 'ELR', roles.lastKnownElr && 'last known ELR'].filter(Boolean)
      const epochs = log?.epochs
        .slice(-NAMED_EPOCHS)
        .map(({ epoch, startOffset }) => `${epoch} from ${count(startOffset)}`)
      const parts = [
        host,
        rack !== null && `rack ${rack}`,
        rank === null ? reason : `rank ${rank}`,
        held.length > 0 && `in ${held.join(', ')}`,
        ledLast && state.leader === null && 'led last',
        history?.leftIsrAt != null && `left the ISR at ${utcText(history.leftIsrAt)}`,
        log !== null && `starts at ${count(log.logStartOffset)}`,
        log !== null && `high watermark ${log.highWatermark === null ? 'unknown' : count(log.highWatermark)}`,
        epochs?.length && `epoch ${epochs.join(', ')}`,
        log !== null && (log.sizeBytes === null ? 'size unknown' : bytesText(log.sizeBytes)),
        log?.logDir,
        history?.directory != null && `directory id ${history.directory}`,
        timeText(times.get(recordTimeKey(state, broker))),
      ]
      return [`Broker ${broker}`, parts.filter(Boolean).join('; ')]
    }),
  )
}

function timeText(time: RecordTimeRead | undefined): string | null {
  if (time === undefined) return null
  if (time.kind === 'refused') return `time of the last record unknown: ${time.reason}`
  return time.kind === 'none'
    ? 'no record with a time'
    : `last record ${utcText(time.at)} at offset ${count(time.offset)}`
}

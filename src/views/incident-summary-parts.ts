import { partitionsText } from '../assessment/steps/text.js'
import type { Outcome } from '../incident/outcome.js'
import type { StepResult } from '../incident/record.js'
import { type IncidentTotals, lostWithoutConsent, type PartitionTotals, type TotalLoss } from '../incident/totals.js'
import { INTERNAL_TOPICS, partitionName, someNames, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { lossEffects, REMOTE_METADATA } from '../kafka/cluster/system-topics.js'
import { groupBy } from '../lib/groups.js'
import { brokerList, count, counted, durationText, offsetsText, utcText } from '../lib/text/wording.js'
import { consumerFacts, consumerSection } from './consumers.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import type { IncidentSummary, TimelineRow } from './incident-summary.js'
import type { Cell } from './layout/columns.js'
import { span } from './layout/line.js'

const RESULT_REMARKS: Readonly<Record<StepResult, string>> = {
  begun: ' (begun; no result was recorded)',
  done: '',
  failed: ' (failed)',
  skipped: '',
}

const LOST_ENTIRELY = 'LOST ENTIRELY'

/** "audit-0 (began again at offset 0; the data of brokers 1 and 2 is lost)". Null: there is no total loss. */
function totalLossText(losses: readonly TotalLoss[]): string | null {
  const groups = [...groupBy(losses, ({ isOffline }) => isOffline)].map(([isOffline, some]) => {
    const brokers = [...new Set(some.flatMap((loss) => loss.brokers))].sort((a, b) => a - b)
    const cause = brokers.length === 0 ? '' : `; the data of ${brokerList(brokers)} is lost`
    return `${someNames(some)} (${isOffline ? 'no replica has any records left' : 'began again at offset 0'}${cause})`
  })
  return groups.length === 0 ? null : groups.join('; ')
}

/** The sentence that stands above every summary. Null: there is no total loss. */
export function totalLossLine(losses: readonly TotalLoss[]): string | null {
  const text = totalLossText(losses)
  return text === null ? null : `${LOST_ENTIRELY}: ${text}.`
}

/** What the incident has cost, total losses first. */
export function lossSummary({ totals }: IncidentSummary): Document {
  const lost = totalLossText(totals.lostEntirely)
  return facts(lost === null ? null : [LOST_ENTIRELY, lost, 'danger'], ...costFacts(totals))
}

/** The same as sentences, without the total losses and with the place of the saved records. */
export function summaryLines(summary: IncidentSummary): string[] {
  const { totals, folders } = summary
  const [folder] = folders
  const where = folders.length === 1 ? folder : `${count(folders.length)} folders; incident show lists them`
  const [truncated, replayed, ...others] = costFacts(totals).map(([label, text]) => `${label}: ${text}.`)
  const saved = folder === undefined ? [] : [`Saved in ${where}`, precautionText(summary)]
  return [`${truncated} ${replayed}`, ...others, ...saved.filter((line) => line !== null)]
}

/** Null: nothing was saved, or some of it was truncated or still may be. */
function precautionText({ totals, folders, finishedAt }: IncidentSummary): string | null {
  const isUnused = folders.length > 0 && finishedAt !== null && totals.partitions.length === 0
  return isUnused ? 'These records were saved as a precaution. The leaders have them, so they need no replay.' : null
}

/** The incident summary: what was lost, in which partitions, where records are saved, and what happened when. */
export function summaryDocument(clusterId: string, summary: IncidentSummary): Document {
  const { startedAt, finishedAt, timeline, totals, folders } = summary
  const heading = { heading: `Incident of cluster ${clusterId}` }
  if (startedAt === null) return [heading, { sentence: 'No incident is recorded.' }]
  const finished = (at: Date): string => `${utcText(at)}, after ${durationText(at.getTime() - startedAt.getTime())}`
  return [
    heading,
    ...lossSummary(summary),
    ...section('Partitions', partitionTable(totals)),
    ...consumerSection(totals.consumers),
    ...section('Earlier incidents', sentences(summary.earlier.map(earlierIncidentLine))),
    ...section('Saved records', sentences([...folders, precautionText(summary)])),
    ...section(
      'Timeline (UTC)',
      facts(
        ['Began', utcText(startedAt)],
        ['Finished', finishedAt === null ? 'not yet, as of the last reading' : finished(finishedAt)],
      ),
      timeline.length === 0 ? [] : [{ facts: timeline.map(timelineFact) }],
    ),
  ]
}

function timelineFact({ at, text, result, remark }: TimelineRow): Fact {
  const time = at.toISOString().slice(0, 19).replace('T', ' ')
  const after = remark ? ` (${remark})` : result === null ? '' : RESULT_REMARKS[result]
  return [time, `${text}${after}`, result === 'failed' ? 'warning' : 'plain']
}

function partitionTable({ partitions, lostEntirely }: IncidentTotals): Document {
  const lost = new Set(lostEntirely.map(partitionName))
  const isLost = (entry: TopicPartition): boolean => lost.has(partitionName(entry))
  const truncated = (entry: PartitionTotals): Cell => {
    const { cut, unknownOn } = entry
    if (isLost(entry)) return span('danger', `ALL${cut === 0 ? '' : ` (${count(cut)} seen)`}`)
    return unknownOn.length === 0 ? count(cut) : span('unknown', cut === 0 ? 'unknown' : `at least ${count(cut)}`)
  }
  const cause = (entry: PartitionTotals): string =>
    [
      ...(entry.lostOn === undefined ? [] : [`${brokerList(entry.lostOn)}: disk lost`]),
      ...(unreadOn(entry).length === 0 ? [] : [`${brokerList(unreadOn(entry))}: not read`]),
    ].join('; ') || '-'
  return table(
    [
      { title: 'PARTITION', cut: 'middle', cell: partitionName },
      { title: 'TRUNCATED', align: 'right', cell: truncated },
      { title: 'SAVED', align: 'right', cell: ({ saved }) => count(saved) },
      { title: 'REPLAYED', align: 'right', drop: 1, cell: ({ produced }) => count(produced) },
      { title: 'WHY UNKNOWN', cut: 'end', drop: 2, cell: cause },
    ],
    partitions.toSorted((a, b) => Number(isLost(b)) - Number(isLost(a))),
  )
}

function unreadOn({ unknownOn, lostOn = [] }: PartitionTotals): number[] {
  return unknownOn.filter((broker) => !lostOn.includes(broker))
}

/** What an outcome leaves wrong or in doubt, one sentence each. While steps are left, those are only the records that are gone. */
export function outcomeLines({ totals, finishedAt }: Outcome): string[] {
  const doubts = unknownPartitionTexts(totals).map(unknownFact)
  const wrong =
    finishedAt === null
      ? notSavedFacts(totals).filter(([, , token]) => token === 'danger')
      : [...lossFacts(totals), ...doubts]
  const lost = totalLossLine(totals.lostEntirely)
  const owing = finishedAt === null ? [] : totals.partitions.filter(({ unreplayed }) => unreplayed !== undefined)
  const folders = [...new Set(owing.flatMap((entry) => entry.folders))]
  return [
    ...(lost === null ? [] : [lost]),
    ...wrong.map(([label, text]) => `${label}: ${text}.`),
    ...(folders.length === 0 ? [] : [`Saved in ${folders.join(' and ')}`]),
  ]
}

export function earlierIncidentLine(outcome: Outcome): string {
  const end = outcome.finishedAt === null ? '' : ` that ended at ${utcText(outcome.finishedAt)}`
  return `From the earlier incident${end}: ${outcomeLines(outcome).join(' ')}`
}

function unknownFact(text: string): Fact {
  return ['Unknown', text, 'unknown']
}

/** The truncated records that are not in their topics again, and the values that a replay has replaced. */
function lossFacts(totals: IncidentTotals): Fact[] {
  const left = unreplayedText(totals)
  return [
    ...notSavedFacts(totals),
    ...overwrittenTexts(totals).map((text): Fact => ['Overwritten', text, 'danger']),
    ...(left === null ? [] : [['Not replayed', left, 'warning'] as const]),
  ]
}

function costFacts(totals: IncidentTotals): Fact[] {
  const losing = [...totals.lostEntirely, ...totals.partitions.filter(({ cut }) => cut > 0), ...uncertainOf(totals)]
  return [
    ['Truncated', truncatedText(totals)],
    ['Replayed', replayedText(totals)],
    ...lossFacts(totals),
    ...lossEffects(losing).map((text): Fact => ['Tiered storage', text.replace(/\.$/, ''), 'danger']),
    ...[...unknownPartitionTexts(totals), ...unknownExtentTexts(totals)].map(unknownFact),
    ...consumerFacts(totals.consumers),
  ]
}

function truncatedText({ cut, saved, unknown, lostEntirely, partitions, unreadBrokers }: IncidentTotals): string {
  const isExact = unknown + lostEntirely.length === 0
  if (cut === 0 && !isExact) return 'unknown'
  if (cut === 0) return unreadBrokers.length === 0 ? 'nothing' : 'nothing in the logs that were read'
  const where = counted(partitions.filter((entry) => entry.cut > 0).length, 'partition')
  const kept = saved === cut ? 'all' : saved === 0 ? 'none' : count(saved)
  return `${isExact ? '' : 'at least '}${offsetsText(cut)} in ${where}, ${kept} of them saved`
}

/** The offsets that the leader lacks, and that are neither saved nor left to be saved from an offline replica. */
export function goneOffsets({ cut, saved, stillHeld }: PartitionTotals): number {
  return cut - saved - (stillHeld?.offsets ?? 0)
}

/** The records that no salvage holds, by whether they can still be saved, and whether the operator has given them up. */
function notSavedFacts(totals: IncidentTotals): Fact[] {
  const fact = (
    among: readonly PartitionTotals[],
    offsetsOf: typeof goneOffsets,
    [label, why, token]: Fact,
  ): Fact[] => {
    const some = among.filter((entry) => offsetsOf(entry) > 0)
    const offsets = some.reduce((sum, entry) => sum + offsetsOf(entry), 0)
    return some.length === 0 ? [] : [[label, `${offsetsText(offsets)} of ${someNames(some)}${why}`, token ?? 'plain']]
  }
  const { partitions } = totals
  const unconsented = lostWithoutConsent(totals)
  const holders = [...new Set(partitions.flatMap(({ stillHeld }) => stillHeld?.brokers ?? []))].sort((a, b) => a - b)
  const where = `, last seen in offline replicas on ${brokerList(holders)}`
  return [
    ...fact(unconsented, (entry) => goneOffsets(entry) - (entry.givenUp ?? 0) - inMissingSalvage(entry), [
      'NOT SAVED',
      ', which no one has given up',
      'danger',
    ]),
    ...fact(partitions, inMissingSalvage, ['SALVAGE MISSING', missingFoldersText(partitions), 'danger']),
    ...fact(partitions, ({ stillHeld }) => stillHeld?.offsets ?? 0, ['Not saved yet', where, 'warning']),
    ...fact(partitions, ({ givenUp = 0 }) => givenUp, ['Given up', '', 'warning']),
  ]
}

function inMissingSalvage({ salvageMissing }: PartitionTotals): number {
  return salvageMissing?.offsets ?? 0
}

function missingFoldersText(partitions: readonly PartitionTotals[]): string {
  const folders = [...new Set(partitions.flatMap(({ salvageMissing }) => salvageMissing?.folders ?? []))]
  const copy = folders.length === 1 ? 'Copy the folder back to that path' : 'Copy the folders back to those paths'
  return `, saved in ${folders.join(' and ')}, which this machine cannot open. ${copy}, and run recover again`
}

function replayedText({ produced, partitions }: IncidentTotals): string {
  const needless = partitions.reduce(
    (sum, { saved, produced: sent, unreplayed = 0 }) => sum + Math.max(0, saved - sent - unreplayed),
    0,
  )
  const rest = `; ${counted(needless, 'saved offset')} needed no replay (sent again by a producer, superseded, or without data)`
  return `${counted(produced, 'record')}${needless === 0 ? '' : rest}`
}

const OVERWRITTEN = {
  overwritten: (keys: number, names: string) =>
    `the replay has left an older value on ${counted(keys, 'key')} of ${names}; run "salvage produce FOLDER", which writes the newest values again`,
  maybeOverwritten: (keys: number, names: string) =>
    `the replay may have replaced the newer values of up to ${counted(keys, 'key')} of ${names}, and Kafka cleaned the log before that could be checked; "salvage produce FOLDER --dry-run" lists the offsets`,
}

function overwrittenTexts({ partitions }: IncidentTotals): string[] {
  return (['overwritten', 'maybeOverwritten'] as const).flatMap((kind) => {
    const some = partitions.filter((partition) => (partition[kind] ?? 0) > 0)
    const keys = some.reduce((sum, partition) => sum + (partition[kind] ?? 0), 0)
    return some.length === 0 ? [] : OVERWRITTEN[kind](keys, someNames(some))
  })
}

/** Null: no saved offset is still to be replayed. */
function unreplayedText({ partitions }: IncidentTotals): string | null {
  const left = partitions.filter(({ unreplayed = 0 }) => unreplayed > 0)
  const savedOf = (isInternal: boolean): number =>
    left.reduce(
      (sum, { topic, unreplayed = 0 }) => sum + (INTERNAL_TOPICS.has(topic) === isInternal ? unreplayed : 0),
      0,
    )
  const [ordinary, internal] = [savedOf(false), savedOf(true)]
  const names = someNames(left.filter(({ topic }) => !INTERNAL_TOPICS.has(topic)))
  const isOfGroups = left.some(({ topic }) => INTERNAL_TOPICS.has(topic) && topic !== REMOTE_METADATA)
  const effect = isOfGroups ? ', so consumers may read records again' : ''
  const parts = [
    ...(ordinary === 0
      ? []
      : [`${counted(ordinary, 'saved offset')} of ${names} ("salvage produce FOLDER" replays them, or says why not)`]),
    ...(internal === 0 ? [] : [`${offsetsText(internal)} of internal topics${effect}`]),
  ]
  return parts.length === 0 ? null : parts.join('; ')
}

/** The partitions that may have lost records with an unread replica, without those that are known to have lost all. */
export function uncertainOf({ partitions, lostEntirely }: IncidentTotals): PartitionTotals[] {
  const lost = new Set(lostEntirely.map(partitionName))
  return partitions.filter((entry) => entry.unknownOn.length > 0 && !lost.has(partitionName(entry)))
}

/** Each partition that may have lost records, or whose replicas may differ, with the cause. */
function unknownPartitionTexts(totals: IncidentTotals): string[] {
  const { mayDiffer = [] } = totals
  const uncertain = uncertainOf(totals)
  const mayHaveLost = (brokersOf: (entry: PartitionTotals) => readonly number[], one: string, many: string) => {
    const some = uncertain.filter((entry) => brokersOf(entry).length > 0)
    const brokers = [...new Set(some.flatMap(brokersOf))].sort((a, b) => a - b)
    const cause = (brokers.length === 1 ? one : many).replace('%', brokerList(brokers))
    const whose = some.length === 1 ? 'its' : 'their'
    const named = some.length > 2 ? ` (${someNames(some)})` : ''
    return some.length === 0 ? [] : [`${partitionsText(some)} may have lost ${whose} newest records${cause}${named}`]
  }
  const differ = `the replicas of ${someNames(mayDiffer)} may hold different records at their oldest offsets, where leader epochs are missing. Kafka does not repair that, so a change of leader can change what consumers read there`
  return [
    ...mayHaveLost(({ lostOn = [] }) => lostOn, ' when % lost its disk', ' when % lost their disks'),
    ...mayHaveLost(
      (entry) => (entry.lostOn === undefined ? entry.unknownOn : []),
      ': the log on % was not read, or is damaged',
      ': the logs on % were not read, or are damaged',
    ),
    ...(mayDiffer.length === 0 ? [] : [differ]),
  ]
}

/** What else the totals leave out: the size of a total loss, and the brokers whose logs were not compared. */
function unknownExtentTexts(totals: IncidentTotals): string[] {
  const { lostEntirely, unreadBrokers } = totals
  const named = new Set([
    ...uncertainOf(totals).flatMap(({ unknownOn }) => unknownOn),
    ...lostEntirely.flatMap(({ brokers }) => brokers),
  ])
  // A broker that is named for one partition may have truncated others too, so it stays in this list.
  const logs = unreadBrokers.some((broker) => named.has(broker)) ? 'any other logs' : 'the logs'
  const caveat = unreadBrokers.every((broker) => named.has(broker))
    ? ''
    : '. Nothing shows a loss there, but an earlier unclean election or a killed leader can have caused one'
  const unread = `${logs} on ${brokerList(unreadBrokers)} were not compared with the leaders${caveat}`
  return [
    ...(lostEntirely.length === 0 ? [] : [`nothing shows how many records ${partitionsText(lostEntirely)} held`]),
    ...(unreadBrokers.length === 0 ? [] : [unread]),
  ]
}

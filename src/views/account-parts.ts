import { partitionsText } from '../assessment/steps/text.js'
import type { Reading } from '../incident/reading.js'
import type { Incident, StepResult } from '../incident/record.js'
import { type IncidentTotals, recentTotalLosses, type TotalLoss } from '../incident/totals.js'
import { INTERNAL_TOPICS, partitionName, someNames, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { groupBy } from '../lib/groups.js'
import { brokerList, count, counted, durationText, offsetsText, utcText } from '../lib/text/wording.js'
import type { Account, AccountEntry } from './account.js'
import type { RunPart } from './run-parts.js'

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

/** The same above the state of a cluster. */
export function recentLossLine({
  incident,
  view,
}: {
  readonly incident: Incident
  readonly view: Reading
}): string | null {
  return totalLossLine(recentTotalLosses(incident.progress, view.snapshot.readAt))
}

/** The rest of an incident's cost, in at most four lines. */
export function accountSummary({ totals, folders }: Account): string[] {
  const unknown = unknownText(totals)
  const left = unproducedText(totals)
  const [folder] = folders

  const where = folders.length === 1 ? folder : `${count(folders.length)} folders; incident show lists them`
  const sums = `Cut: ${cutText(totals)}${totals.cut === 0 ? '' : `, ${count(totals.saved)} of them saved`}.`
  return [
    `${sums} Produced again: ${counted(totals.produced, 'record')}.`,
    ...(left === null ? [] : [`Not produced again: ${left}.`]),
    ...(unknown === null ? [] : [`Unknown: ${unknown}.`]),

    ...(folder === undefined ? [] : [`Saved in ${where}`]),
  ]
}

/** The account as tables, for text and Markdown. Parts without rows are left out. */
export function accountParts(clusterId: string, account: Account): RunPart[] {
  const { timeline, totals, folders } = account
  const lost = new Set(totals.lostEntirely.map(partitionName))
  const isLost = (entry: TopicPartition): boolean => lost.has(partitionName(entry))
  return [
    { title: `Incident of cluster ${clusterId}`, heads: ['', ''], rows: factRows(account) },
    { title: 'Timeline (UTC)', isTimeline: true, heads: ['time', 'event'], rows: timeline.map(timelineRow) },
    {
      title: 'Partitions',
      heads: ['partition', 'offsets cut', 'saved', 'produced again', 'unknown on'],
      rows: totals.partitions
        .toSorted((a, b) => Number(isLost(b)) - Number(isLost(a)))
        .map((entry) => [
          partitionName(entry),
          isLost(entry)
            ? `ALL${entry.cut === 0 ? '' : ` (${count(entry.cut)} seen)`}`
            : `${count(entry.cut)}${entry.unknownOn.length === 0 ? '' : ' + ?'}`,
          count(entry.saved),
          count(entry.produced),
          entry.unknownOn.length === 0 ? '-' : brokerList(entry.unknownOn),
        ]),
    },
    { title: 'Salvages', heads: ['folder'], rows: folders.map((folder) => [folder]) },
  ].filter(({ rows }) => rows.length > 0)
}

function factRows({ startedAt, finishedAt, totals }: Account): string[][] {
  if (startedAt === null) return [['Began', 'no incident is recorded']]
  const finished = (at: Date): string => `${utcText(at)}, after ${durationText(at.getTime() - startedAt.getTime())}`
  const lost = totalLossText(totals.lostEntirely)
  return [
    ...(lost === null ? [] : [[LOST_ENTIRELY, lost]]),
    ['Began', utcText(startedAt)],
    ['Finished', finishedAt === null ? 'not yet, as of the last reading' : finished(finishedAt)],
    ['Cut', cutText(totals)],
    ['Saved', `${count(totals.saved)} of them`],
    ['Produced again', counted(totals.produced, 'record')],
    ['Unknown', unknownText(totals) ?? 'nothing'],
  ]
}

function timelineRow({ at, text, result }: AccountEntry): string[] {
  return [at.toISOString().slice(0, 19).replace('T', ' '), `${text}${result === null ? '' : RESULT_REMARKS[result]}`]
}

function cutText(totals: IncidentTotals): string {
  if (totals.unknown + totals.lostEntirely.length === 0) return offsetsText(totals.cut)
  return totals.cut === 0 ? 'unknown' : `at least ${offsetsText(totals.cut)}`
}

/** The saved offsets of partitions to which nothing was produced. Null: there are none. */
function unproducedText({ partitions }: IncidentTotals): string | null {
  const left = partitions.filter(({ produced }) => produced === 0)
  const savedOf = (isInternal: boolean): number =>
    left.reduce((sum, { topic, saved }) => sum + (INTERNAL_TOPICS.has(topic) === isInternal ? saved : 0), 0)
  const [ordinary, internal] = [savedOf(false), savedOf(true)]
  const parts = [
    ...(ordinary === 0 ? [] : [`${counted(ordinary, 'saved offset')} ("salvage produce FOLDER" produces them)`]),
    ...(internal === 0 ? [] : [`${offsetsText(internal)} of internal topics`]),
  ]
  return parts.length === 0 ? null : parts.join('; ')
}

/** The partitions that may have lost records with an unread replica, without those that are known to have lost all. */
export function uncertainOf({ partitions, lostEntirely }: IncidentTotals): TopicPartition[] {
  const lost = new Set(lostEntirely.map(partitionName))
  return partitions.filter((entry) => entry.unknownOn.length > 0 && !lost.has(partitionName(entry)))
}

function unknownText(totals: IncidentTotals): string | null {
  const { lostEntirely, unreadBrokers } = totals
  const unknown = uncertainOf(totals).length
  const parts = [
    ...(lostEntirely.length === 0 ? [] : [`how many records ${partitionsText(lostEntirely)} held`]),
    ...(unknown === 0 ? [] : [`what ${counted(unknown, 'partition')} lost with replicas that were not read`]),
    ...(unreadBrokers.length === 0
      ? []
      : [
          `whether ${brokerList(unreadBrokers)}, never read, held records that the leaders lack, even acknowledged ones`,
        ]),
  ]
  return parts.length === 0 ? null : parts.join('; ')
}

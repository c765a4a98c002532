import { INTERNAL_TOPICS, partitionName } from '../cluster/snapshot.js'
import type { StepResult } from '../recovery/incident/record.js'
import type { IncidentTotals } from '../recovery/incident/totals.js'
import { brokerList, count, counted, durationText, offsetsText, utcText } from '../text/wording.js'
import type { Account, AccountEntry } from './account.js'
import type { RunPart } from './run-parts.js'

const RESULT_REMARKS: Readonly<Record<StepResult, string>> = {
  begun: ' (begun; no result was recorded)',
  done: '',
  failed: ' (failed)',
  skipped: '',
}

/** The cost of an incident in at most four lines. */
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
  return [
    { title: `Incident of cluster ${clusterId}`, heads: ['', ''], rows: factRows(account) },
    { title: 'Timeline (UTC)', heads: ['time', 'event'], rows: timeline.map(timelineRow) },
    {
      title: 'Partitions',
      heads: ['partition', 'offsets cut', 'saved', 'produced again', 'unknown on'],
      rows: totals.partitions.map((entry) => [
        partitionName(entry),
        `${count(entry.cut)}${entry.unknownOn.length === 0 ? '' : ' + ?'}`,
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
  return [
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
  if (totals.unknown === 0) return offsetsText(totals.cut)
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

function unknownText({ unknown, unreadBrokers }: IncidentTotals): string | null {
  const parts = [
    ...(unknown === 0 ? [] : [`what ${counted(unknown, 'partition')} lost with replicas that were not read`]),
    ...(unreadBrokers.length === 0 ? [] : [`whether ${brokerList(unreadBrokers)} held unreplicated records`]),
  ]
  return parts.length === 0 ? null : parts.join('; ')
}

import { servedLosses } from '../assessment/plan/loss-summary.js'
import { countsInWords } from '../election/apply/report.js'
import { electedOf } from '../election/note-election.js'
import { newlyWatched } from '../incident/observe-partitions.js'
import type { Progress, StepResult, TimelineEntry, WatchedPartition } from '../incident/record.js'
import { type IncidentTotals, totalsOf } from '../incident/totals.js'
import { byTopicPartition, partitionName, someNames, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { mergeRanges, offsetsIn } from '../kafka/replication/ranges.js'
import { count } from '../lib/text/wording.js'
import type { KeptReport } from '../recovery/history/list-runs.js'

export interface TimelineRow {
  readonly at: Date
  /** observed: a change in the cluster. step: of the guided recovery. election: a kept report. repair: a command. */
  readonly source: 'observed' | 'step' | 'election' | 'repair'
  readonly text: string
  /** Of a step. begun: no result was recorded, so it still runs or was interrupted. */
  readonly result: StepResult | null
  /** The path of an election's report. */
  readonly report: string | null
  /** Follows the text where people read it. The JSON keeps its released text. */
  readonly remark?: string
}

/** What happened in one incident, and what it cost. */
export interface IncidentSummary {
  /** Null: no incident is recorded. */
  readonly startedAt: Date | null
  /** Null: steps were left when the cluster was last read. */
  readonly finishedAt: Date | null
  /** Oldest first. */
  readonly timeline: readonly TimelineRow[]
  readonly totals: IncidentTotals
  /** The salvage folders, ascending. */
  readonly folders: readonly string[]
}

/** What other commands and the console have kept of the same cluster. What lies outside the incident is ignored. */
export interface KeptElsewhere {
  readonly reports?: readonly KeptReport[]
  readonly repairs?: readonly { readonly at: Date; readonly text: string }[]
}

export function incidentSummaryOf(
  progress: Progress,
  { reports = [], repairs = [] }: KeptElsewhere = {},
): IncidentSummary {
  const elections = reports.filter(({ run }) => isDuring(progress, run.endedAt))
  const partitions = withElections(progress, elections)
  const mayDiffer = possiblyDiverged(elections)
  const timeline = [
    ...recordedEntries(progress.timeline),
    ...elections.map(electionEntry),
    ...repairs
      .filter(({ at }) => isDuring(progress, at))
      .map(({ at, text }): TimelineRow => ({ at, source: 'repair', text, result: null, report: null })),
  ]
  return {
    startedAt: progress.id === null ? null : new Date(progress.id),
    finishedAt: progress.finishedAt,
    timeline: timeline.sort((a, b) => a.at.getTime() - b.at.getTime()),
    totals: { ...totalsOf({ ...progress, partitions }), ...(mayDiffer.length > 0 && { mayDiffer }) },
    folders: [...new Set(partitions.flatMap(({ saved }) => saved.map(({ folder }) => folder)))].sort(),
  }
}

export function isDuring({ id, finishedAt }: Progress, at: Date): boolean {
  return id !== null && at >= new Date(id) && (finishedAt === null || at <= finishedAt)
}

/** The beginning of a step is shown only if its next entry is not its result. */
function recordedEntries(timeline: readonly TimelineEntry[]): TimelineRow[] {
  const nextResult = new Map<string, StepResult>()
  const entries: TimelineRow[] = []
  for (const { at, text, step } of timeline.toReversed()) {
    const hasEnded = step?.result === 'begun' && (nextResult.get(step.id) ?? 'begun') !== 'begun'
    if (step !== null) nextResult.set(step.id, step.result)
    if (hasEnded) continue
    // A stop or a start is recorded by its title, which is an order.
    const isOrder = step?.result === 'done' && (step.kind === 'stop' || step.kind === 'start')
    const source = step === null ? 'observed' : 'step'
    entries.push({ at, source, text, result: step?.result ?? null, report: null, ...(isOrder && { remark: 'done' }) })
  }
  return entries.reverse()
}

function electionEntry({ path, run: { endedAt, by, report, plan } }: KeptReport): TimelineRow {
  const who = by === null ? '' : ` by ${by.user ?? 'an unknown user'} on ${by.host}`
  const elected = report.outcome.filter(({ result }) => result === 'elected')
  const text = `Election ${plan.planId.slice(0, 8)}${who}: ${countsInWords(report.summary, count).join(', ')}.`
  return { at: endedAt, source: 'election', text, result: null, report: path, remark: someNames(elected) }
}

/** The partitions that were elected with a `divergence` warning. Later readings cannot show it, because the replicas look in sync. */
function possiblyDiverged(elections: readonly KeptReport[]): TopicPartition[] {
  const warned = elections
    .flatMap(({ run }) => electedOf(run.plan.partitions, run.report))
    .filter(({ warnings }) => warnings.some(({ code }) => code === 'divergence'))
    .map(({ topic, partition }) => ({ topic, partition }))
  return [...new Map(warned.map((one) => [partitionName(one), one])).values()].sort(byTopicPartition)
}

/** Adds what the elections cut and saved. Ranges are united, so offsets that the record has too count once. */
function withElections(
  { partitions: recorded, timeline, unreadBrokers }: Progress,
  elections: readonly KeptReport[],
): WatchedPartition[] {
  const byName = new Map(recorded.map((watched) => [partitionName(watched), watched]))
  // The record takes up each offline partition of a disk that it reads, and drops it only once nothing is lost or unknown.
  const readBrokers = new Set(
    timeline.flatMap(({ step }) => (step?.kind === 'inspect' && step.result === 'done' ? (step.broker ?? []) : [])),
  )
  for (const broker of unreadBrokers) readBrokers.delete(broker)
  for (const { plan, report, salvage, endedAt } of elections.map(({ run }) => run)) {
    const salvaged = new Map((salvage?.partitions ?? []).map((entry) => [partitionName(entry), entry]))
    const asPlanned = new Set(
      report.outcome
        .filter(({ result, leader, designatedLeader }) => result === 'elected' && leader === designatedLeader)
        .map(partitionName),
    )
    for (const { topic, partition, evidence, loss, designatedLeader } of electedOf(plan.partitions, report)) {
      const { state, replicas } = evidence
      const name = partitionName(state)
      const watched = byName.get(name) ?? { ...newlyWatched({ topic, partition }), state }
      // The plan's loss holds only for the planned leader. With another result, any replica may have lost records.
      const cut = asPlanned.has(name) ? mergeRanges(loss.perReplica.flatMap(({ ranges }) => ranges)) : []
      const counted = loss.perReplica.flatMap(({ broker, offsets }) => (offsets === null ? [] : [broker]))
      const isKnown = (broker: number): boolean =>
        broker === designatedLeader ||
        readBrokers.has(broker) ||
        (asPlanned.has(name) && (loss.known !== null || counted.includes(broker)))
      // A record that has seen the new leader also knows which disks were read since.
      const isRecorded = (watched.state?.leaderEpoch ?? -1) > state.leaderEpoch
      const unknownOn = isRecorded ? [] : replicas.map(({ broker }) => broker).filter((broker) => !isKnown(broker))
      // A report does not say which offsets an incomplete salvage holds, so none of them counts as saved.
      const taken = salvaged.get(name)
      const served = mergeRanges(servedLosses({ loss, evidence }).flatMap(({ ranges }) => ranges))
      const isWhole = asPlanned.has(name) && taken !== undefined && taken.saved >= offsetsIn(served)
      const isNew = salvage !== null && !watched.saved.some(({ folder }) => folder === salvage.folder)
      const saved =
        isNew && taken !== undefined && taken.saved > 0
          ? [{ folder: salvage.folder, leaderEpoch: state.leaderEpoch, ranges: isWhole ? served : [] }]
          : []
      const isEmptied = !isRecorded && asPlanned.has(name) && loss.all === true && loss.atLeast > 0
      byName.set(name, {
        ...(isEmptied && { lost: { at: endedAt, leaderEpoch: state.leaderEpoch, brokers: [] } }),
        ...watched,
        cut: mergeRanges([...watched.cut, ...cut]),
        // The operator has confirmed that the election truncates the running replicas.
        writtenOff: [...(watched.writtenOff ?? []), ...served],
        saved: [...watched.saved, ...saved],
        unknownOn: [...new Set([...watched.unknownOn, ...unknownOn])].sort((a, b) => a - b),
      })
    }
  }
  return [...byName.values()].sort(byTopicPartition)
}

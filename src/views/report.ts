import { summedLoss, totalLossLines } from '../assessment/plan/loss-summary.js'
import { type DecidedPartition, isPlanned } from '../assessment/plan/plan.js'
import { choiceReason } from '../assessment/plan/rank-reason.js'
import type { PartitionOutcome, RecoveryReport } from '../election/apply/outcome.js'
import { PHASES } from '../election/apply/progress.js'
import { countsInWords, electedIn, isDone, RESULT_WORDS } from '../election/apply/report.js'
import { restoredByToolText } from '../election/apply/restore-guard.js'
import { electedOf } from '../election/note-election.js'
import type { UnreadDisk } from '../incident/detectors/unread-disks.js'
import { adviceToSaveUnreadDisks } from '../incident/detectors/unread-disks-advice.js'
import { knownLog, type ReplicaRead } from '../kafka/cluster/replica-log.js'
import { byTopicPartition, type PartitionState, partitionName } from '../kafka/cluster/snapshot.js'
import {
  count,
  counted,
  durationText,
  lossText,
  lostOffsetsText,
  type ShownLoss,
  secondsText,
  utcText,
} from '../lib/text/wording.js'
import { foldersOf, type KeptRun } from '../recovery/history/kept-run.js'
import { salvageTotals, savedText } from '../salvage/report.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import { byTopic, codesText, type Remark, reasonLines } from './grouping.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'
import { listed, unknownFact } from './plan.js'

type Run = Pick<KeptRun, 'report' | 'plan' | 'salvage'>

/**
 * Shows an election's losses, total losses first, and the result for each partition.
 * @param failures the failures whose reasons are shown
 */
export function reportView(run: Run, all: boolean, failures: readonly Remark[]): Document {
  return [...reportTotals(run), ...outcomesView(run, all, failures), ...sentences([resultText(run.report)], 'title')]
}

function reportTotals({ report, plan, salvage }: Run): Document {
  const elected = electedIn(plan, report)
  const committed = elected.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
  const totals = salvage === null ? null : salvageTotals(salvage)
  return [
    ...sentences(totalLossLines(elected), 'danger'),
    ...facts(
      elected.length === 0 ? null : truncatedFact(summedLoss(elected)),
      committed === 0 ? null : ['Committed', `at least ${count(committed)} of them`, 'danger'],
      salvage === null || totals === null
        ? null
        : [
            'Saved',
            `${savedText(totals)}, in ${foldersOf(salvage).join(', ')}`,
            totals.saved < totals.lost ? 'warning' : 'ok',
          ],
      unknownFact(electedOf(plan.partitions, report), 'may have lost'),
    ),
  ]
}

function truncatedFact(loss: ShownLoss): Fact {
  const isUncounted = loss.known === null && loss.atLeast === 0 && loss.allIn === undefined
  if (isUncounted) return ['Truncated', 'nothing in the logs that were read']
  return ['Truncated', `${lostOffsetsText(loss)}, by the plan`, loss.known === 0 ? 'ok' : 'warning']
}

/** Such as "37 elected, 2 failed in 0.3 s". Scripts read this line, so its format must not change. */
function resultText({ summary, durationMs }: RecoveryReport): string {
  const took = durationMs < 60_000 ? secondsText(durationMs) : durationText(durationMs)
  return `${countsInWords(summary, count).join(', ') || 'nothing to do'} in ${took}`
}

/** The order of the table's rows, with the failures first. */
const RESULTS: readonly PartitionOutcome['result'][] = [
  'unknown',
  'failed',
  'stale',
  'notAttempted',
  'elected',
  'alreadyHasLeader',
  'skipped',
]

function outcomesView({ report, plan, salvage }: Run, all: boolean, failures: readonly Remark[]): Document {
  const elected = new Map(electedIn(plan, report).map((planned) => [partitionName(planned), planned]))
  const saved = new Map(salvage?.partitions.map((partition) => [partitionName(partition), count(partition.records)]))
  const truncated = (some: readonly PartitionOutcome[]): string => {
    const planned = some.flatMap((outcome) => elected.get(partitionName(outcome)) ?? [])
    const [first, second] = planned
    return first === undefined ? '-' : lossText(second === undefined ? first.loss : summedLoss(planned))
  }
  const columns: Column<PartitionOutcome>[] = [
    { title: 'PARTITION', cut: 'middle', cell: partitionName },
    { title: 'RESULT', cell: (outcome) => span(isDone(outcome) ? 'ok' : 'danger', RESULT_WORDS[outcome.result]) },
    { title: 'LEADER', align: 'right', cell: ({ leader }) => String(leader ?? '-') },
    { title: 'TRUNCATED', align: 'right', cell: (outcome) => truncated([outcome]) },
  ]
  if (salvage !== null) {
    columns.push({
      title: 'RECORDS SAVED',
      align: 'right',
      drop: 1,
      cell: (outcome) => saved.get(partitionName(outcome)) ?? '-',
    })
  }
  const topics: Column<readonly [string, PartitionOutcome[]]>[] = [
    { title: 'TOPIC', cut: 'middle', cell: ([topic]) => topic },
    { title: 'RESULTS', cell: ([, some]) => codesText(some.map(({ result }) => ({ code: RESULT_WORDS[result] }))) },
    { title: 'TRUNCATED', align: 'right', cell: ([, some]) => truncated(some) },
  ]
  // A row would only repeat the name of a skipped partition.
  const rows = report.outcome
    .filter(({ result }) => all || result !== 'skipped')
    .sort((a, b) => RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result))
  return [
    ...table(columns, rows, () => [
      ...table(topics, byTopic(rows)),
      ...sentences(['--all lists every partition'], 'muted'),
    ]),
    ...listed(reasonLines(failures, all), 'warning'),
  ]
}

/** Lists the partitions that were not finished, or whose assignment was not restored. */
export function failuresOf({ outcome }: RecoveryReport): Remark[] {
  return outcome
    .filter((partition) => !isDone(partition) || partition.error !== null)
    .map(({ topic, partition, result, error, code }) => ({
      topic,
      partition,
      code: result,
      text: error ?? code ?? 'no reason was reported',
    }))
}

/** The program name and the connection options for the commands that a report suggests. */
interface CommandPlace {
  readonly program: readonly string[]
  readonly connectionOptions: readonly string[]
}

/** Placeholders for a report that may be read on another machine, or while connected to another cluster. */
const ANYWHERE: CommandPlace = {
  program: ['kafka-recovery'],
  connectionOptions: ['--bootstrap-server', 'SERVERS'],
}

interface Replayed {
  /** Whether the saved records have been replayed since the election. Absent if that is unknown. */
  readonly isReplayed?: boolean
}

/**
 * Shows a stored election report in full: what can still be done, who elected, and on which evidence.
 * @param unread the disks that this election left unread, and that are not saved yet
 */
export function keptReportView(
  run: KeptRun & Replayed,
  unread: readonly UnreadDisk[],
  place = ANYWHERE,
  all = true,
): Document {
  const { report, plan, by, clusterName, endedAt } = run
  const choices = electedIn(plan, report).map((one) => ({
    ...one,
    code: 'leader',
    text: choiceReason(one, plan.strategy),
  }))
  return [
    { heading: `Election of ${utcText(endedAt)}: ${resultText(report)}` },
    ...reportTotals(run),
    ...section('Partitions', outcomesView(run, all, failuresOf(report))),
    ...section('What can be done now', remediesView(run, unread, place)),
    ...section('Why these leaders', listed(reasonLines(choices, all))),
    ...section(
      'Origin',
      facts(
        ['Cluster', clusterName === null ? plan.clusterId : `${clusterName} (${plan.clusterId})`],
        ['Elected by', by === null ? 'unknown' : `${by.user ?? 'unknown user'} on ${by.host}, version ${by.version}`],
        ['Plan', `${plan.planId}, made ${utcText(plan.createdAt)}`],
      ),
    ),
    ...section('Timeline (UTC)', timelineView(report)),
    ...section('Logs that were compared', table(LOG_COLUMNS, comparedLogs(run))),
  ]
}

function remediesView(
  { report, salvage, isReplayed = false }: Run & Replayed,
  unread: readonly UnreadDisk[],
  place: CommandPlace,
): Document {
  const run = (why: string, ...words: readonly string[]): Document => [
    { sentence: why },
    ...(words.length === 0 ? [] : [{ command: [...place.program, ...words] }]),
  ]
  const folders = salvage === null || salvageTotals(salvage).records === 0 ? [] : foldersOf(salvage)
  const reordered = report.ordersLeft.map(({ reason, reassignmentJson: json, ...partition }) => {
    return `${partitionName(partition)} is left re-ordered: ${reason}${json === null ? '' : `; ${restoredByToolText(json)}`}`
  })
  const open = `Some assignments were not known to be as before (${report.openJournal}). Restore them:`
  return [
    ...listed(reordered, 'danger'),
    ...(report.openJournal === null ? [] : run(open, 'restore', ...place.connectionOptions)),
    ...adviceToSaveUnreadDisks(unread).flatMap(({ text, words }) => run(text, ...words)),
    ...folders.flatMap((folder) => run('Look at the saved records:', 'salvage', 'show', folder)),
    ...(folders.length === 0 || isReplayed
      ? []
      : run('Replay them (it asks first):', 'salvage', 'produce', ...folders, ...place.connectionOptions)),
  ]
}

/** When each batch began each phase. */
function timelineView({ phases = [] }: RecoveryReport): Document {
  const begun = new Map(phases.map(({ batch, phase, at }) => [`${batch} ${phase}`, at.toISOString().slice(11, 19)]))
  const columns = PHASES.map(
    (phase): Column<number> => ({ title: phase.toUpperCase(), cell: (batch) => begun.get(`${batch} ${phase}`) ?? '-' }),
  )
  return table(
    [{ title: 'BATCH', cell: (batch) => count(batch) }, ...columns],
    [...new Set(phases.map(({ batch }) => batch))],
  )
}

interface ComparedLog {
  readonly decided: DecidedPartition
  readonly state: PartitionState
  readonly replica: ReplicaRead
  /** Whether the partition already had a leader at the election, and so lost nothing by it. */
  readonly wasLed: boolean
}

function comparedLogs({ plan, report }: Run): ComparedLog[] {
  const led = new Set(report.outcome.filter(({ result }) => result === 'alreadyHasLeader').map(partitionName))
  return [...plan.partitions, ...plan.skipped].sort(byTopicPartition).flatMap((decided) => {
    const { evidence } = decided
    const wasLed = led.has(partitionName(decided))
    return evidence?.replicas.map((replica) => ({ decided, state: evidence.state, replica, wasLed })) ?? []
  })
}

const offset =
  (which: 'logStartOffset' | 'logEndOffset') =>
  ({ replica }: ComparedLog) => {
    const log = knownLog(replica)
    return log === undefined ? '?' : count(log[which])
  }

const LOG_COLUMNS: readonly Column<ComparedLog>[] = [
  { title: 'PARTITION', cut: 'middle', cell: ({ decided }) => partitionName(decided) },
  { title: 'BROKER', align: 'right', cell: ({ replica }) => String(replica.broker) },
  { title: 'START', align: 'right', drop: 1, cell: offset('logStartOffset') },
  { title: 'END', align: 'right', cell: offset('logEndOffset') },
  {
    title: 'EPOCH',
    align: 'right',
    cell: ({ replica }) => {
      const epoch = knownLog(replica)?.lastWrittenEpoch
      return epoch?.kind === 'epoch' ? String(epoch.epoch) : epoch?.kind === 'none' ? '-' : '?'
    },
  },
  {
    title: 'ROLE',
    drop: 2,
    cell: ({ replica: { broker }, state: { isr, elr, lastKnownElr } }) =>
      isr.includes(broker)
        ? 'ISR'
        : elr?.includes(broker)
          ? 'ELR'
          : lastKnownElr?.includes(broker)
            ? 'last known ELR'
            : '-',
  },
  { title: 'REMARK', cut: 'end', cell: remarkOf },
]

function remarkOf({ replica, decided, wasLed }: ComparedLog): string {
  if (replica.kind !== 'read' && replica.onDisk === undefined) return `not read: ${replica.reason}`
  const remarks = replica.kind === 'read' ? [] : ['read from its disk']
  if (isPlanned(decided) && !wasLed) {
    const lost = decided.loss.perReplica.find(({ broker }) => broker === replica.broker)?.offsets
    if (replica.broker === decided.designatedLeader) remarks.push('designated leader')
    else if (lost !== undefined)
      remarks.push(lost === null ? 'its loss is unknown' : `loses ${counted(lost, 'offset')}`)
  }
  return remarks.join('; ') || '-'
}

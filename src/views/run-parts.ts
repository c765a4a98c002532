import type { PlannedPartition, SkippedPartition } from '../assessment/plan/plan.js'
import { isPlanned } from '../assessment/plan/plan.js'
import { choiceReason } from '../assessment/plan/rank-reason.js'
import type { PartitionOutcome, RecoveryPhase, RecoveryReport } from '../election/apply/outcome.js'
import {
  countsInWords,
  incompleteIn,
  lossSums,
  lossVerdict,
  outcomeLossText,
  RESULT_WORDS,
} from '../election/apply/report.js'
import { electedOf } from '../election/note-election.js'
import type { UnreadDisk } from '../incident/detectors/unread-disks.js'
import { saveDisksSteps } from '../incident/detectors/unread-disks-advice.js'
import { knownLog, type ReplicaRead } from '../kafka/cluster/replica-log.js'
import { byTopicPartition, type PartitionState, partitionName } from '../kafka/cluster/snapshot.js'
import { unknownLossText } from '../kafka/replication/loss.js'
import { commandText } from '../lib/text/command-text.js'
import {
  capitalized,
  count,
  counted,
  durationText,
  lostOffsetsText,
  secondsText,
  utcText,
} from '../lib/text/wording.js'
import { foldersOf, type KeptRun } from '../recovery/history/kept-run.js'
import { salvageTotals, savedText } from '../salvage/report.js'
import { markdownText } from './render.js'

/** One table of what is said about an election; text and Markdown are made of the same. Cells are not escaped. */
export interface RunPart {
  readonly title: string
  /** The events of an incident, which can be many. */
  readonly isTimeline?: boolean
  readonly heads: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/**
 * Who elected what, when, on which evidence, what it cost, and what can still be saved. Parts without rows are left out.
 * @param unread disks that this election left unread, and that are not saved yet
 */
export function runParts(run: KeptRun, unread: readonly UnreadDisk[]): RunPart[] {
  const { report, plan } = run
  const led = new Set(report.outcome.filter(({ result }) => result === 'alreadyHasLeader').map(partitionName))
  return [
    { title: runTitle(run), heads: ['', ''], rows: factRows(run) },
    { title: 'What can be done now', heads: ['step', 'command'], rows: [...diskRows(unread), ...salvageRows(run)] },
    { title: 'Timeline (UTC)', heads: ['batch', ...PHASES], rows: timeline(report) },
    {
      title: 'Partitions',
      heads: ['partition', 'result', 'leader', 'lost: predicted', 'measured', 'saved records', 'reason'],
      rows: partitionRows(run),
    },
    {
      title: 'Logs that were compared',
      heads: ['partition', 'broker', 'start', 'end', 'last epoch', 'role', 'remark'],
      rows: [...plan.partitions, ...plan.skipped].sort(byTopicPartition).flatMap((one) => logRows(one, led)),
    },
    {
      title: 'Assignments left reordered',
      heads: ['partition', 'reason'],
      rows: report.ordersLeft.map((left) => [partitionName(left), left.reason]),
    },
  ].filter(({ rows }) => rows.length > 0)
}

export function runTitle({ endedAt }: Pick<KeptRun, 'endedAt'>): string {
  return `Election of ${utcText(endedAt)}`
}

function factRows({ by, clusterName, report, plan, salvage }: KeptRun): string[][] {
  const lost = lossSums(report.outcome, incompleteIn(plan))
  const uncounted = lost.committed === 0 && lost.predicted.allIn !== undefined
  const committed = uncounted ? 'unknown' : `at least ${count(lost.committed)}`
  const open = electedOf(plan.partitions, report).filter(({ loss }) => loss.known === null)
  return [
    ['Cluster', clusterName === null ? plan.clusterId : `${clusterName} (${plan.clusterId})`],
    ['Elected by', by === null ? 'unknown' : `${by.user ?? 'unknown user'} on ${by.host}, version ${by.version}`],
    ['Planned at', utcText(plan.createdAt)],
    ['Took', tookText(report.durationMs)],
    ['Result', countsInWords(report.summary, count).join(', ')],
    ...lossVerdict(report, plan).total.map((line) => ['Total loss', line]),
    ['Lost, predicted', `${lostOffsetsText(lost.predicted)}, committed: ${committed}`],
    [
      'Lost, measured',
      lost.measured === null
        ? 'not measured'
        : `${lostOffsetsText(lost.measured)}${lost.measured.allIn === undefined ? '' : '; measured'} in ${count(lost.measuredIn)} of ${counted(lost.elected, 'partition')}`,
    ],
    ...(open.length === 0 ? [] : [['Unknown', unknownLossText(open.map(({ evidence }) => evidence))]]),
    [
      'Saved before',
      salvage === null ? 'nothing' : `${savedText(salvageTotals(salvage))}, in ${foldersOf(salvage).join(', ')}`,
    ],
    ['Plan', plan.planId],
  ]
}

function diskRows(unread: readonly UnreadDisk[]): string[][] {
  return saveDisksSteps(unread).map(({ why, words }) => [
    `${capitalized(why)}.`,
    words.length === 0 ? '-' : commandOf(words),
  ])
}

function salvageRows({ salvage }: KeptRun): string[][] {
  if (salvage === null || salvageTotals(salvage).records === 0) return []
  return [
    ...foldersOf(salvage).map((folder) => [
      'Look at the records that were saved.',
      commandOf(['salvage', 'show', folder]),
    ]),
    [
      'Produce them again (it asks first).',
      commandOf(['salvage', 'produce', ...foldersOf(salvage), '--bootstrap-server', 'SERVERS']),
    ],
  ]
}

/** By the program's name alone: who reads this may have it elsewhere. */
function commandOf(words: readonly string[]): string {
  return commandText(['kafka-recovery', ...words])
}

/** "0.3 s", "3 min 20 s". */
function tookText(milliseconds: number): string {
  return milliseconds < 60_000 ? secondsText(milliseconds) : durationText(milliseconds)
}

/** In the order in which a batch goes through them. */
const PHASES: readonly RecoveryPhase[] = ['read logs', 'journal', 're-order', 'elect', 'restore', 'verify']

/** A row for each batch: when it began each phase; `-` for those that it did without. */
function timeline({ phases = [] }: RecoveryReport): string[][] {
  return [...new Set(phases.map(({ batch }) => batch))].map((batch) => [
    String(batch),
    ...PHASES.map((phase) => {
      const begun = phases.find((one) => one.batch === batch && one.phase === phase)
      return begun === undefined ? '-' : begun.at.toISOString().slice(11, 19)
    }),
  ])
}

function partitionRows({ report, plan, salvage }: KeptRun): string[][] {
  const planned = new Map(plan.partitions.map((one) => [partitionName(one), one]))
  const saved = new Map((salvage?.partitions ?? []).map((one) => [partitionName(one), one]))
  return report.outcome.map((outcome) => {
    const name = partitionName(outcome)
    const choice = planned.get(name)
    const incomplete = choice?.loss.known === null
    const salvaged = saved.get(name)
    return [
      name,
      RESULT_WORDS[outcome.result],
      outcome.leader === null ? '-' : String(outcome.leader),
      outcomeLossText(outcome, 'predicted', incomplete),
      outcomeLossText(outcome, 'measured', incomplete),
      salvaged === undefined ? '-' : count(salvaged.records),
      reasonOf(outcome, choice, plan.strategy),
    ]
  })
}

/** Why it has no leader by this election, or why it has this one. */
function reasonOf(
  { result, error, code }: PartitionOutcome,
  choice: PlannedPartition | undefined,
  strategy: KeptRun['plan']['strategy'],
): string {
  return error ?? code ?? (choice === undefined || result !== 'elected' ? '-' : choiceReason(choice, strategy))
}

type Decided = PlannedPartition | SkippedPartition

/** `led`: partitionName of those that had a leader, and lost nothing. */
function logRows(decided: Decided, led: ReadonlySet<string>): string[][] {
  const { evidence } = decided
  if (evidence === null) return []
  return evidence.replicas.map((replica) => {
    const log = knownLog(replica)
    const epoch = log?.lastWrittenEpoch
    return [
      partitionName(decided),
      String(replica.broker),
      log === undefined ? '?' : count(log.logStartOffset),
      log === undefined ? '?' : count(log.logEndOffset),
      epoch === undefined || epoch.kind === 'unknown' ? '?' : epoch.kind === 'none' ? '-' : String(epoch.epoch),
      roleOf(replica.broker, evidence.state),
      remarkOf(replica, decided, led.has(partitionName(decided))),
    ]
  })
}

function roleOf(broker: number, { isr, elr, lastKnownElr }: PartitionState): string {
  if (isr.includes(broker)) return 'ISR'
  if (elr?.includes(broker)) return 'ELR'
  return lastKnownElr?.includes(broker) ? 'last known ELR' : '-'
}

function remarkOf(replica: ReplicaRead, decided: Decided, hadLeader: boolean): string {
  if (replica.kind === 'read') return lossRemark(replica, decided, hadLeader) ?? '-'
  if (replica.onDisk === undefined) return `not read: ${replica.reason}`
  const loss = lossRemark(replica, decided, hadLeader)
  return `read from its disk${loss === null ? '' : `; ${loss}`}`
}

function lossRemark(replica: ReplicaRead, decided: Decided, hadLeader: boolean): string | null {
  if (!isPlanned(decided) || hadLeader) return null
  if (replica.broker === decided.designatedLeader) return 'designated leader'
  const lost = decided.loss.perReplica.find(({ broker }) => broker === replica.broker)
  if (lost === undefined) return null
  return lost.offsets === null ? 'its loss is unknown' : `loses ${counted(lost.offsets, 'offset')}`
}

/** The parts as GitHub Flavored Markdown: the first is the document's title. */
export function runMarkdown(parts: readonly RunPart[]): string[] {
  return parts.flatMap(({ title, heads, rows }, index) => [
    ...(index === 0 ? [] : ['']),
    `${index === 0 ? '#' : '##'} ${markdownText(title)}`,
    '',
    tableRow(heads),
    tableRow(
      heads.map(() => '---'),
      String,
    ),
    ...rows.map((row) => tableRow(row)),
  ])
}

function tableRow(cells: readonly string[], cellText = markdownText): string {
  return `| ${cells.map(cellText).join(' | ')} |`
}

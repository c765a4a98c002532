import type { Assessment } from '../assessment/assessment.js'
import { codeWords } from '../assessment/plan/code-words.js'
import { isPlanned, type SkipCode } from '../assessment/plan/plan.js'
import type { Step } from '../assessment/steps/step.js'
import type { Verdict } from '../assessment/steps/verdicts.js'
import type { ClusterSnapshot, PartitionState, TopicPartition } from '../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../kafka/replication/planning-context.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { count, counted, type ShownLoss } from '../lib/text/wording.js'
import { assessedLogsOf, type OfflinePartition } from '../recovery/watch/outage.js'
import { type Span, span } from './layout/line.js'
import { notReadWords } from './log-bars.js'
import { stepNumbers } from './step-numbers.js'

// The cells and sentences about one partition, which `status`, `replicas` and the console share. A verdict is what the
// recovery steps do with an offline partition.

export type OfflineRow = TopicPartition & Pick<OfflinePartition, 'state'>

/** An online partition's row is just its state, which saves memory in a list of 200,000. */
export type PartitionRow = OfflineRow | PartitionState

export const isOffline = (row: PartitionRow): row is OfflineRow => 'state' in row
export const stateOf = (row: PartitionRow): PartitionState => (isOffline(row) ? row.state : row)

function asksAboutDisks({ action }: Step): boolean {
  return action.kind === 'declare' && ['down', 'directory', 'mount'].includes(action.question)
}

/** What the steps do for an offline partition: "elect broker 4", "start broker 3", "your decision", "no copy". */
export function verdictCell(row: OfflineRow, assessment: Assessment): Span {
  const verdict = assessedLogsOf(row.state, assessment) && assessment.verdicts.of(row)
  if (verdict === undefined) return span('muted', 'being read')
  const { kind, step, choice, leader } = verdict
  if (choice?.kind === 'leader') return span('marked', `elect ${choice.broker}, by hand`)
  if (choice?.kind === 'takenOut') return span('marked', 'left offline by hand')
  if (step?.kind === 'recreate') return span('danger', 'no copy')
  if (step?.kind === 'stop') return span('danger', `stop broker ${step.broker} first`)
  if (step?.kind === 'copy') return span('warning', 'copy from a disk')
  if (kind === 'ready') return span('ok', leader === null ? 'elect' : `elect broker ${leader}`)
  // A start before its turn can delete records, so only a ready one reads as an instruction.
  if (kind === 'waiting') return `${step?.state === 'ready' ? 'start' : 'waits for'} broker ${step?.broker}`
  const doubt = doubtOf(verdict)
  if (kind === 'held') return span('warning', doubt === undefined ? 'no step elects it' : codeWords(doubt))
  return span('warning', doubt === undefined ? 'your decision' : `your decision: ${codeWords(doubt)}`)
}

/** Why no election can be planned, or the doubt that the operator has to overrule. */
function doubtOf({ plan, kind, accept }: Verdict): SkipCode | undefined {
  if (plan !== null && !isPlanned(plan)) return plan.code
  return kind === 'undecided' ? ACCEPTABLE_CODES.find((code) => accept.includes(code)) : undefined
}

/** The step that decides an offline partition, and its reason. An open question about its broker comes first. */
export function verdictSentences(assessment: Assessment, partition: TopicPartition): string[] {
  const { verdicts, steps, reading } = assessment
  const { step = null, waitsFor = null } = verdicts.of(partition) ?? {}
  const number = stepNumbers(assessment)
  const isEarly = step?.kind === 'start' && step.state !== 'ready'
  const question = steps.find((one) => asksAboutDisks(one) && one.broker === waitsFor)
  // The alarm stands above every view, and gives this reason already.
  const isAlarmed = step?.isUrgent === true && reading.alarms.some(({ broker }) => broker === step.broker)
  return [
    question === undefined ? [] : `Your answer about broker ${waitsFor} is needed first (step ${number(question)}).`,
    step === null
      ? []
      : `Step ${number(step)}${isEarly ? ' (NOT YET)' : ''} decides this partition: ${step.title}${isAlarmed ? '' : ` ${step.reason}`}`,
  ].flat()
}

/** Such as "nothing", "at least 61" or "ALL records". `loss` is null if no step gives the partition a leader. */
export function truncationCell(loss: ShownLoss | null): Span {
  if (loss === null) return span('unknown', 'not known yet')
  if (loss.all === true) return span('danger', 'ALL records')
  if (loss.allIn !== undefined) return span('danger', `ALL records of ${counted(loss.allIn, 'partition')}`)
  if (loss.known === null) return span('unknown', loss.atLeast === 0 ? 'unknown' : `at least ${count(loss.atLeast)}`)
  return loss.known === 0 ? span('ok', 'nothing') : span('warning', count(loss.known))
}

/** Such as "7 down, 2, 4 empty". A replica that has records and was read, or is in sync, gets no remark. */
export function replicasText(
  row: PartitionRow,
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
  assessment: Assessment | null,
): string {
  const logs = isOffline(row) ? assessedLogsOf(row.state, assessment) : undefined
  const { replicas, isr, offlineReplicas } = stateOf(row)
  const wordsFor = (broker: number): string | null => {
    const read = logs?.replicas.find((one) => one.broker === broker)
    if (read !== undefined) return read.kind === 'read' && isEmptyLog(read) ? 'empty' : notReadWords(read)
    const state = brokers.find(({ id }) => id === broker)?.state ?? 'down'
    if (state !== 'up') return state
    if (offlineReplicas.includes(broker)) return 'disk failed'
    return isOffline(row) || isr.includes(broker) ? null : 'catching up'
  }
  return replicas.map((broker) => `${broker} ${wordsFor(broker) ?? ''}`.trimEnd()).join(', ')
}

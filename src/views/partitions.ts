import type { Assessment } from '../assessment/assessment.js'
import { codeWords } from '../assessment/plan/code-words.js'
import { type DraftChoice, plannedByHand } from '../assessment/plan/draft.js'
import type { Step } from '../assessment/steps/step.js'
import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../kafka/cluster/snapshot.js'
import { type LedStanding, ledStanding } from '../kafka/replication/in-sync.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { count, lossText, type ShownLoss } from '../lib/text/wording.js'
import type { OfflinePartition, VerdictSummary } from '../recovery/watch/outage.js'
import type { Column } from './layout/columns.js'
import { type Span, span, type Token } from './layout/line.js'
import { notReadWords } from './log-bars.js'
import { stepNumbers } from './step-numbers.js'

export type OfflineRow = TopicPartition & VerdictSummary & Pick<OfflinePartition, 'state' | 'evidence'>

/** A partition with a leader is its state alone: a list may have 200,000. */
export type PartitionRow = OfflineRow | PartitionState

export const isOffline = (row: PartitionRow): row is OfflineRow => 'group' in row
export const stateOf = (row: PartitionRow): PartitionState => (isOffline(row) ? row.state : row)

/** What the cells need beside the rows. */
export interface RowContext {
  readonly snapshot: Pick<ClusterSnapshot, 'brokers' | 'topicConfigs'>
  /** The brokers that may start now. */
  readonly starts: readonly number[]
  /** The names of the partitions whose leader does not serve them. Absent: none. */
  readonly unserved?: ReadonlySet<string>
  choiceOf(row: TopicPartition): DraftChoice | undefined
}

/** What an offline partition needs, the worst first. `words` follow a count of partitions. */
const VERDICTS = {
  noCopy: { words: 'with no copy', token: 'danger' },
  stop: { words: 'waiting for a broker to stop', token: 'danger' },
  decision: { words: 'waiting for your decision', token: 'warning' },
  blocked: { words: 'blocked', token: 'warning' },
  copy: { words: 'waiting for a copy', token: 'warning' },
  start: { words: 'waiting for a broker to start', token: 'plain' },
  elect: { words: 'ready to elect', token: 'ok' },
  reading: { words: 'being read', token: 'muted' },
} as const satisfies Record<string, { words: string; token: Token }>

type VerdictClass = keyof typeof VERDICTS

function verdictClass({ group, stepKind }: VerdictSummary): VerdictClass {
  if (stepKind === 'recreate') return 'noCopy'
  if (stepKind === 'stop' || stepKind === 'copy') return stepKind
  return ({ A: 'elect', B: 'start', C: 'decision', D: 'blocked', reading: 'reading' } as const)[group]
}

const STANDING_WORDS: Readonly<Record<LedStanding, string>> = {
  underMinIsr: 'under min ISR',
  outOfSync: 'out of sync',
  inSync: 'in sync',
}

function asksAboutDisks({ action }: Step): boolean {
  return action.kind === 'declare' && ['down', 'directory', 'mount'].includes(action.question)
}

export function startsOf(assessment: Assessment | null): number[] {
  return (assessment?.steps ?? []).flatMap(({ kind, state, broker }) =>
    kind === 'start' && state === 'ready' ? (broker ?? []) : [],
  )
}

/** "elect broker 4", "start broker 3", "your decision", "no copy". */
export function verdictCell(row: PartitionRow, { snapshot, starts, unserved, choiceOf }: RowContext): Span {
  if (!isOffline(row)) {
    if (unserved?.size && unserved.has(partitionName(row))) return span('danger', 'not served')
    const standing = ledStanding(row, snapshot) ?? 'inSync'
    return span(standing === 'inSync' ? 'muted' : 'warning', STANDING_WORDS[standing])
  }
  const choice = choiceOf(row)
  if (choice?.kind === 'takenOut') return span('marked', 'taken out')
  if (choice !== undefined) {
    return span(
      'marked',
      `elect ${choice.planned.designatedLeader}, ${choice.kind === 'leader' ? 'by hand' : 'accepted'}`,
    )
  }
  const kind = verdictClass(row)
  return span(VERDICTS[kind].token, verdictWords(kind, row, starts))
}

function verdictWords(kind: VerdictClass, { stepBroker, code, best }: OfflineRow, starts: readonly number[]): string {
  switch (kind) {
    case 'noCopy':
      return 'no copy'
    case 'stop':
      return `stop broker ${stepBroker} first`
    case 'decision':
      return code === null ? 'your decision' : `your decision: ${codeWords(code)}`
    case 'blocked':
      return code === null ? 'no step elects it' : codeWords(code)
    case 'copy':
      return 'copy from a disk'
    case 'start':
      // A start before its turn can delete records, so only a ready one reads as an instruction.
      return `${starts.some((broker) => broker === stepBroker) ? 'start' : 'waits for'} broker ${stepBroker}`
    case 'elect':
      return best === null ? 'elect' : `elect broker ${best.broker}`
    case 'reading':
      return 'being read'
  }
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

function lossCell(loss: ShownLoss | null): Span {
  if (loss === null) return span('muted', '-')
  const isTotal = loss.all === true || loss.allIn !== undefined
  return span(isTotal ? 'danger' : loss.known === null ? 'unknown' : 'plain', lossText(loss, 'cell'))
}

/** "7 down, 2, 4 empty": a replica that was read, or is in sync, stands alone. */
export function replicasText(row: PartitionRow, { brokers }: RowContext['snapshot']): string {
  const { replicas, isr, offlineReplicas } = stateOf(row)
  const wordsFor = (broker: number): string | null => {
    const read = isOffline(row) ? row.evidence?.replicas.find((one) => one.broker === broker) : undefined
    if (read !== undefined) return read.kind === 'read' && isEmptyLog(read) ? 'empty' : notReadWords(read)
    const state = brokers.find(({ id }) => id === broker)?.state ?? 'down'
    if (state !== 'up') return state
    if (offlineReplicas.includes(broker)) return 'disk failed'
    return isOffline(row) || isr.includes(broker) ? null : 'catching up'
  }
  return replicas.map((broker) => `${broker} ${wordsFor(broker) ?? ''}`.trimEnd()).join(', ')
}

/** The columns that Partitions and `status --all` share. */
export function partitionColumns(
  context: RowContext,
): Record<'name' | 'verdict' | 'loss' | 'replicas' | 'best', Column<PartitionRow>> {
  // A leader that was just chosen by hand counts before the next assessment does.
  const loss = (row: OfflineRow): Span =>
    row.evidence === null ? '?' : lossCell(plannedByHand(context.choiceOf(row))?.loss ?? row.loss)
  const best = ({ best: log, evidence }: OfflineRow): string =>
    evidence === null ? '?' : log === null ? 'none' : `${log.broker}, ends at ${count(log.logEndOffset)}`
  return {
    name: { title: 'PARTITION', cut: 'middle', cell: partitionName },
    verdict: { title: 'VERDICT', cut: 'end', cell: (row) => verdictCell(row, context) },
    loss: { title: 'LOSS', align: 'right', cell: (row) => (isOffline(row) ? loss(row) : '') },
    replicas: { title: 'REPLICAS', cut: 'end', drop: 1, cell: (row) => replicasText(row, context.snapshot) },
    best: { title: 'BEST KNOWN REPLICA', drop: 3, cell: (row) => (isOffline(row) ? best(row) : '') },
  }
}

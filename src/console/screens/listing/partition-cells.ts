import { codeWords } from '../../../assessment/plan/code-words.js'
import { type DraftChoice, plannedByHand } from '../../../assessment/plan/draft.js'
import type { PlannedPartition } from '../../../assessment/plan/plan.js'
import { isPlanned, type SkippedPartition } from '../../../assessment/plan/plan.js'
import { wordedBy } from '../../../assessment/plan-of.js'
import { diskLog, type ReplicaRead } from '../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../../../kafka/replication/planning-context.js'
import { isEmptyLog } from '../../../kafka/replication/rank.js'
import { capitalized, lossText } from '../../../lib/text/wording.js'
import type { OfflinePartition, OfflineSince } from '../../../recovery/watch/outage.js'
import { electionOf } from '../../../recovery/watch/selection-plan.js'
import { clockText, wholeNumber } from '../../../views/layout/amounts.js'
import { levelCell } from '../../components/levels.js'
import type { Look } from '../../components/look.js'
import type { ConsoleData } from '../../model/console-data.js'
import { stepNumber } from '../../steps/step-lines.js'
import { codeExplanation, type ToldIn } from '../plan/draft/group-words.js'

/** The texts of one row of a list of partitions. */
export interface PartitionCells {
  readonly name: string
  /** Why it is not ready. */
  readonly why: string
  /** "7 down, 2, 4": those that were read stand alone. */
  readonly replicas: string
  readonly best: string
  /** "88,120 (12)" */
  readonly end: string
  /** "361 + ?"; "-": no replica can be elected. */
  readonly loss: string

  readonly since: string
}

/** What is known of a replica, in a word or two. */
export function replicaWords(replica: ReplicaRead | undefined): string {
  if (replica === undefined) return 'not read yet'
  if (replica.kind === 'read') return isEmptyLog(replica) ? 'empty' : 'read'
  if (replica.cause === 'offlineLogDir') return 'disk failed'
  return replica.cause === 'down' || replica.cause === 'fenced' ? replica.cause : 'not read'
}

/** Made for each frame, and only for the rows in sight. */
export function partitionCells(partition: OfflinePartition): PartitionCells {
  const { state, evidence, best, loss } = partition
  const replicas = state.replicas.map((broker) => {
    const words = replicaWords(evidence?.replicas.find((replica) => replica.broker === broker))
    return words === 'read' ? broker : `${broker} ${words}`
  })
  const epoch = best?.lastWrittenEpoch
  const lastEpoch = epoch?.kind === 'epoch' ? epoch.epoch : epoch?.kind === 'none' ? 'empty' : '?'
  return {
    name: partitionName(partition),
    why: whyText(partition),
    replicas: replicas.join(', '),
    best: evidence === null ? '?' : best === null ? 'none' : String(best.broker),
    end: best === null ? '-' : `${wholeNumber(best.logEndOffset)} (${lastEpoch})`,
    loss: evidence === null ? '?' : loss === null ? '-' : lossText(loss, 'cell'),
    since: sinceText(partition.since),
  }
}

const knownWords = new WeakMap<OfflinePartition, string>()

/** Every word of a row, in lower case. Kept from the first filter on, since each key of it asks for all rows. */
export function partitionWords(partition: OfflinePartition): string {
  const words = knownWords.get(partition) ?? Object.values(partitionCells(partition)).join('  ').toLowerCase()
  knownWords.set(partition, words)
  return words
}

/** The step that decides a partition, in a few words. Empty: it is an election that overrules no doubt. */
export function whyText({ group, stepKind, stepBroker, code }: OfflinePartition): string {
  switch (stepKind) {
    case 'start':
      return `wait for broker ${stepBroker}`
    case 'stop':
      return `stop broker ${stepBroker} first`
    case 'declare':
      return `question on broker ${stepBroker}`
    case 'copy':
      return 'copy of a disk'
    case 'recreate':
      return 'no copy is left'
    default:
      if (group === 'reading') return 'being read'
      return code !== null ? codeWords(code) : group === 'A' ? '' : 'no step elects it'
  }
}

/** What electing it loses. A leader that was just chosen by hand counts before the next assessment does. */
export function lossCell(partition: OfflinePartition, choice: DraftChoice | undefined): string {
  const chosen = plannedByHand(choice)
  return chosen === null ? partitionCells(partition).loss : lossText(chosen.loss)
}

/** "before 03:07": it was offline already when the console opened. */
export function sinceText({ kind, at }: OfflineSince): string {
  return kind === 'before' ? `before ${clockText(at)}` : clockText(at)
}

function committedText({ committedAtLeast }: PlannedPartition): string {
  return committedAtLeast === 0 ? '' : `, loses ${wholeNumber(committedAtLeast)} committed`
}

/** What was decided by hand, as a list shows it. */
export function choiceText(choice: DraftChoice | undefined): string | null {
  switch (choice?.kind) {
    case undefined:
      return null
    case 'leader':
      return `by hand: broker ${choice.planned.designatedLeader}${committedText(choice.planned)}`
    case 'accepted':
      return `accepted: broker ${choice.planned.designatedLeader}`
    case 'takenOut':
      return 'taken out'
  }
}

/** What the cells mean; beside the list that has them. */
export const LOGS_LEGEND = 'logs: a bar for each replica, full: as long as the longest'

/** Columns of the screen from which on the lists show them. */
const WIDE = 110

/** A picture beside numbers: only where no column gives way to it, and where it is looked at. */
export function showsLogLengths(width: number, { profile }: Pick<Look, 'profile'>): boolean {
  return width >= WIDE && !profile.screenReader
}

/** How long each replica's log is, in the order of the assignment; `?`: not read. */
export function logLengths({ state, evidence }: OfflinePartition, { glyphs }: Pick<Look, 'glyphs'>): string {
  const read = new Map<number, number>()
  for (const replica of evidence?.replicas ?? []) {
    const log = replica.kind === 'read' ? replica : diskLog(replica)?.log
    if (log !== undefined) read.set(log.broker, log.logEndOffset - log.logStartOffset)
  }
  const longest = Math.max(1, ...read.values())
  return state.replicas
    .map((broker) => {
      const length = read.get(broker)
      return length === undefined ? glyphs.unknown : levelCell(length / longest, glyphs)
    })
    .join('')
}

/** The step that decides a partition, what its election is warned of, and the next key: sentences, the weightiest first. */
export function partitionNotes(partition: OfflinePartition, data: ConsoleData, where: ToldIn): string[] {
  const { draft, outage, steps } = data
  if (partition.evidence === null) return ['Its logs are being read.']
  const choice = draft?.entries.get(partitionName(partition))?.choice
  const chosen = choiceText(choice)
  const step = steps.isCurrent ? steps.assessment?.verdicts.of(partition)?.step : null
  const decided = outage === null ? null : electionOf(partition, choice, outage)
  const word = outage?.assessment == null ? null : wordedBy(outage.assessment)
  return [
    ...(chosen === null ? [] : [sentence(chosen)]),
    ...(partition.outdated ? ['The partition has changed, and its logs are being read again.'] : []),
    ...(step == null ? [] : [`Step ${stepNumber(steps, step)} decides this partition: ${step.title}`]),
    ...(decided === null || word === null
      ? []
      : isPlanned(decided)
        ? warningNotes(word(decided), step == null || step.kind === 'elect')
        : skippedNotes(decided, where)),
  ]
}

/** The warnings are about an election, and must not read as the cost of another step. */
function warningNotes({ warnings }: PlannedPartition, isElected: boolean): string[] {
  const notes = warnings.map(({ text }) => sentence(text))
  return isElected || notes.length === 0
    ? notes
    : [`If you elected now, these would apply. ${notes[0]}`, ...notes.slice(1)]
}

function skippedNotes({ code, reason }: SkippedPartition, where: ToldIn): string[] {
  const acceptable = ACCEPTABLE_CODES.find((one) => one === code)
  // What no one can overrule says its own next step.
  if (acceptable === undefined) return [`${capitalized(codeWords(code))}: ${reason}.`]
  const { what, next } = codeExplanation(acceptable, where)
  return [`${capitalized(codeWords(code))}: ${what}`, sentence(reason), next]
}

function sentence(text: string): string {
  const first = capitalized(text)
  return /[.!?]$/.test(first) ? first : `${first}.`
}

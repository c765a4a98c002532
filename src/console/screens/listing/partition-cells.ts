import type { DraftChoice } from '../../../assessment/drafts/draft.js'
import { plannedByHand } from '../../../assessment/drafts/loss-with-choices.js'
import { betterMissingBrokers } from '../../../assessment/plan/better-missing.js'
import { codeWords } from '../../../assessment/plan/code-words.js'
import type { PlannedPartition } from '../../../assessment/plan/plan.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { brokerList, lossText as shownLossText } from '../../../lib/text/wording.js'
import type { LossSum } from '../../../recovery/diagnosis/decision-groups.js'
import { decisionRow, type ReplicaStanding } from '../../../recovery/diagnosis/decision-row.js'
import {
  type DiagnosedPartition,
  type OfflineSince,
  waitsFor,
} from '../../../recovery/diagnosis/diagnosed-partition.js'
import { clockText, wholeNumber } from '../../engine/layout/amounts.js'

/** The texts of one row of a list of partitions. */
export interface PartitionCells {
  readonly name: string
  /** Why it needs a decision, which broker it waits for, or which broker blocks it. */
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

/** What is known of a replica, in words. */
export const STANDING_WORDS: Readonly<Record<ReplicaStanding, string>> = {
  read: 'read',
  empty: 'empty',
  down: 'down',
  fenced: 'fenced',
  offlineLogDir: 'disk failed',
  late: 'not read',
  unread: 'not read',
  notYet: 'not read yet',
}

const NO_TOPICS: ReadonlySet<string> = new Set()
const known = new WeakMap<DiagnosedPartition, PartitionCells>()

/** Worked out once for each partition object. */
export function partitionCells(partition: DiagnosedPartition): PartitionCells {
  let cells = known.get(partition)
  if (cells === undefined) {
    cells = makeCells(partition)
    known.set(partition, cells)
  }
  return cells
}

const knownWords = new WeakMap<DiagnosedPartition, string>()

/** Every word of a row, in lower case, for a filter that looks at all of them. Only the text is kept, not the cells of what no one sees. */
export function partitionWords(partition: DiagnosedPartition): string {
  let words = knownWords.get(partition)
  if (words === undefined) {
    const { name, why, replicas, best, end, loss, since } = known.get(partition) ?? makeCells(partition)
    words = `${name}  ${why}  ${replicas}  ${best}  ${end}  ${loss}  ${since}`.toLowerCase()
    knownWords.set(partition, words)
  }
  return words
}

/**
 * Works the words out ahead, in slices: the first key of a filter over a hundred thousand rows would else wait half a second for them. The
 * newest list takes the place of one that is in progress.
 */
export function prefetchFilterText(): (partitions: readonly DiagnosedPartition[]) => void {
  let wanted: readonly DiagnosedPartition[] | null = null
  let underWay = false
  const work = async () => {
    while (wanted !== null) {
      const partitions = wanted
      wanted = null
      for (const [index, partition] of partitions.entries()) {
        if (partition.decided !== null) partitionWords(partition)
        if (index % SLICE === SLICE - 1) await new Promise<void>((resolve) => setImmediate(resolve))
        if (wanted !== null) break
      }
    }
    underWay = false
  }
  let last: readonly DiagnosedPartition[] | null = null
  return (partitions) => {
    if (partitions === last) return
    last = partitions
    wanted = partitions
    if (underWay) return
    underWay = true
    // Without it the filter works the words out when it is typed.
    work().catch(() => {})
  }
}

/** Rows between two looks at keys: about a millisecond. */
const SLICE = 200

/** What electing the best read would lose at least; null: no replica can be elected, or it is not known. */
export function lostAtLeast(partition: DiagnosedPartition): number | null {
  const { decided } = partition
  if (decided !== null && isPlanned(decided)) return decided.loss.atLeast
  return decided === null ? null : (decisionRow(partition, NO_TOPICS).loss?.atLeast ?? null)
}

function makeCells(partition: DiagnosedPartition): PartitionCells {
  const { best, loss, replicas } = decisionRow(partition, NO_TOPICS)
  return {
    name: partitionName(partition),
    why: whyText(partition),
    replicas: replicas
      .map(({ broker, standing }) => (standing === 'read' ? broker : `${broker} ${STANDING_WORDS[standing]}`))
      .join(', '),
    best: partition.decided === null ? '?' : best === null ? 'none' : String(best.broker),
    end:
      best === null
        ? '-'
        : `${wholeNumber(best.end)} (${best.epoch.kind === 'epoch' ? best.epoch.epoch : best.epoch.kind === 'none' ? 'empty' : '?'})`,
    loss: partition.decided === null ? '?' : loss === null ? '-' : lossText(loss),

    since: sinceText(partition.since),
  }
}

function whyText(partition: DiagnosedPartition): string {
  const { decided, group } = partition
  if (decided === null) return 'being read'
  const awaited = waitsFor(group)
  if (awaited !== null) return `back with broker ${awaited}`
  if (isPlanned(decided)) {
    if (group === 'D') return codeWords('alarmedLeader')
    return group === 'B' ? `wait for ${brokerList(betterMissingBrokers(decided))}` : ''
  }
  return decided.code === 'blocked' && decided.blockedBy !== null
    ? `Kafka picks broker ${decided.blockedBy}`
    : codeWords(decided.code)
}

/** "361", or "361 + ?" while some replica is unread: never a bare number then. */
export function lossText(loss: LossSum): string {
  return shownLossText({ ...loss, known: loss.open ? null : loss.atLeast }, 'cell')
}

/** What electing it loses: with the leader that was chosen by hand, else as ranked. */
export function lossCell(partition: DiagnosedPartition, choice: DraftChoice | undefined): string {
  const chosen = plannedByHand(choice)
  return chosen === null ? partitionCells(partition).loss : shownLossText(chosen.loss)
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

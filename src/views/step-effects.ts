import type { PartitionEffect, Totals } from '../assessment/dry-run.js'
import { unknownLossText } from '../assessment/plan/unknown-loss-text.js'
import { notComparedText } from '../assessment/steps/start-text.js'
import { partitionsText } from '../assessment/steps/words.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { brokersOf, canReadingSettle, isDiskLost } from '../kafka/replication/unknown-losses.js'
import { count, LOWER_BOUND, offsetsText } from '../lib/text/wording.js'
import { type Document, sentences, table } from './document.js'
import { consumedUnseenText, factSentence, type RecordFacts, recordFacts } from './figures.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'

// Shows what steps do to the records, for the dry run and for the preview of one step: the totals, the notes that
// explain them, and a table by partition. "+ ?" marks a number that is only a lower bound.

interface TotalWords {
  /** When the steps save what is not saved yet. Omit it if the table shows that. */
  readonly savedLater?: string
  readonly isUndecided?: boolean
}

/** Truncated means removed from a log. Lost means truncated and not saved, or on no disk any more. */
export function totalFacts(totals: Totals, { savedLater, isUndecided = false }: TotalWords = {}): RecordFacts {
  const { truncated, saved, savedBySteps, lost, lostEntirely, unknowable, unsettled, unknownOn, unread, unreadOn } =
    totals
  const later = savedLater === undefined ? 0 : savedBySteps
  return recordFacts({
    truncated,
    saved: saved - later,
    ...(later > 0 && { savedLater: `${offsetsText(later)} will be saved ${savedLater}` }),
    lost,
    hasConsumedUnseen: totals.shownByCommits.length > 0,
    lostEntirely,
    unknown: unknowable,
    unread: {
      brokers: [...new Set([...brokersOf(unknownOn.filter(canReadingSettle)), ...unreadOn])].sort((a, b) => a - b),
      partitions: unsettled.length + unread.length,
      mayHoldMore: unsettled.length > 0,
    },
    lostOn: brokersOf(unknownOn.filter(isDiskLost)),
    isUndecided,
  })
}

/** The same figures as one paragraph, for a single step, and what explains them. */
export function totalSentences(totals: Totals, words?: TotalWords): Document {
  const { truncated, lost, lostEntirely, unsettled, unreadOn } = totals
  const facts = totalFacts(totals, words)
  const said = [
    facts.truncated,
    ...(truncated > 0 ? [facts.saved] : []),
    facts.lost,
    ...(unsettled.length + unreadOn.length > 0 ? [facts.unread] : []),
  ]
  return [
    ...sentences([said.map(factSentence).join(' ')], lost + lostEntirely.length > 0 ? 'danger' : 'plain'),
    ...sentences([consumedUnseenText(totals.shownByCommits)], 'danger'),
    ...truncationNotes(totals),
    ...doubtNotes(totals),
  ]
}

export function truncationNotes({ truncated, committed, countedBefore }: Totals): Document {
  const share = (offsets: number): string => (offsets === truncated ? 'all' : count(offsets))
  const ofAll = committed === truncated ? 'All' : `At least ${count(committed)}`
  return sentences([
    committed === 0 ? null : `${ofAll} of the truncated offsets are committed.`,
    countedBefore === 0
      ? null
      : `The present leaders already lack ${share(countedBefore)} of the truncated offsets, so the incident's total includes them.`,
  ])
}

/** Why a loss is unknown, and how to read the logs that a start would truncate unread. */
export function doubtNotes(totals: Totals): Document {
  const { unknowable, unknownOn, unread, unreadOn, servesDeleted } = totals
  const causes = unknownLossText(
    unknownOn.filter((loss) => !canReadingSettle(loss)),
    'why',
  )
  return sentences(
    [
      unknowable.length === 0 ? null : `The loss in ${partitionsText(unknowable)} is unknown: ${causes}.`,
      unread.length === 0 ? null : notComparedText(unreadOn, unread),
      servesDeleted.length === 0
        ? null
        : `Records of ${partitionsText(servesDeleted)} that seem to have been deleted are served again, because the new leader still has them. A later step deletes them, as far as the replicas show that deletion.`,
    ],
    'unknown',
  )
}

/** One row for what a step does to each partition. `before` adds columns on the left. */
export function effectsTable(
  effects: readonly PartitionEffect[],
  before: readonly Column<PartitionEffect>[] = [],
): Document {
  const causes = [
    effects.some(({ truncated, unknownOn }) => truncated > 0 && unknownOn.length > 0) && 'a log is unread or lost',
    effects.some(({ committed, truncated }) => committed < truncated) && 'more may be committed than the replicas show',
  ].filter(Boolean)
  const legend = causes.length === 0 ? null : `${LOWER_BOUND.legend}: ${causes.join(', and ')}.`
  return [...table([...before, ...EFFECT_COLUMNS], effects), ...sentences([legend], 'muted')]
}

const EFFECT_COLUMNS: readonly Column<PartitionEffect>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'LEADER',
    align: 'right',
    cell: ({ leader }) => String(leader ?? 'best'),
  },
  {
    title: 'TRUNCATED',
    align: 'right',
    cell: ({ truncated, isLostEntirely, isExact }) => {
      if (isLostEntirely) return span('danger', 'ALL')
      if (isExact) return count(truncated)
      return span('unknown', truncated === 0 ? 'unknown' : `${count(truncated)} + ?`)
    },
  },
  {
    title: 'COMMITTED',
    align: 'right',
    drop: 1,
    cell: (effect) => {
      const { committed, truncated, unknownOn } = effect
      // A high watermark lags, so the other truncated offsets may be committed too, and so may those that are unknown.
      const isExact = truncated === 0 || (committed === truncated && unknownOn.length === 0)
      return `${part(committed, effect)}${isExact ? '' : ' + ?'}`
    },
  },
  { title: 'SAVED', align: 'right', cell: (effect) => part(effect.saved, effect) },
  {
    title: 'LOST',
    align: 'right',
    cell: (effect) => {
      const { lost, saved, isLostEntirely, unknownOn } = effect
      if (isLostEntirely && saved === 0) return span('danger', 'ALL')
      if (lost > 0) return span('danger', `${count(lost)}${unknownOn.length === 0 ? '' : ' + ?'}`)
      return unknownOn.length === 0 ? part(0, effect) : span('unknown', '?')
    },
  },
]

function part(offsets: number, { truncated, unknownOn }: PartitionEffect): string {
  return truncated === 0 ? '-' : offsets === truncated && unknownOn.length === 0 ? 'all' : count(offsets)
}

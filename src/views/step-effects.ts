import type { PartitionEffect, Totals } from '../assessment/dry-run.js'
import { notComparedText, partitionsText } from '../assessment/steps/text.js'
import { partitionName, someNames } from '../kafka/cluster/snapshot.js'
import { brokerList, count, LOWER_BOUND, offsetsText } from '../lib/text/wording.js'
import { type Document, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'

interface TotalWords {
  /** When the steps save what is not saved yet. Absent: the table shows it. */
  readonly savedLater?: string
  /** Stands for "nothing" where no offset is known to be truncated. */
  readonly noAmount?: string | null
}

/** Truncated means removed from a log. Lost means truncated and not saved, or on no disk any more. Total losses come first. */
export function totalSentences(totals: Totals, { savedLater, noAmount = null }: TotalWords = {}): Document {
  const { truncated, committed, countedBefore, savedBySteps, lost, lostEntirely, unknown, unread } = totals
  const isOpen = unknown.length + unread.length + lostEntirely.length > 0
  const share = (offsets: number): string => (offsets === truncated ? 'all' : count(offsets))
  const ofThese = committed === 0 ? '' : ` (${committed < truncated ? 'at least ' : ''}${share(committed)} committed)`
  const amount = `${isOpen ? 'At least ' : ''}${offsetsText(truncated)} ${truncated === 1 ? 'is' : 'are'} truncated${ofThese}`
  const saved =
    lost > 0 ? '' : savedBySteps === 0 ? ', and all are saved already' : savedLater ? '' : ', and all are saved'
  const nothing = `Nothing is truncated${isOpen ? ' in the logs that were read' : ''}.`
  const later = savedBySteps > 0 && savedLater ? ` Of these, ${share(savedBySteps)} will be saved ${savedLater}.` : ''
  const earlier = `The present leaders already lack ${share(countedBefore)} of these, so the incident's total includes them.`
  return [
    ...sentences([lostEntirely.length === 0 ? null : `ALL records of ${someNames(lostEntirely)} are LOST.`], 'danger'),
    ...(truncated === 0 && noAmount !== null
      ? sentences([`How much is truncated is ${noAmount}.`], 'unknown')
      : sentences([truncated === 0 ? nothing : `${amount}${saved}.${later}`, countedBefore === 0 ? null : earlier])),
    ...sentences(
      [
        lost === 0
          ? null
          : `No step saves ${lost === truncated ? 'them' : `${count(lost)} of them`}, so they are LOST.`,
      ],
      'danger',
    ),
    ...sentences(
      [
        unknown.length === 0 ? null : `The loss in ${partitionsText(unknown)} is unknown: ${unknownCause(totals)}.`,
        unread.length === 0 ? null : notComparedText(totals.unreadOn, unread),
      ],
      'unknown',
    ),
  ]
}

function unknownCause({ unknownOn, lostOn, tornOn, uncomparedOn }: Totals): string {
  const explained = [...lostOn, ...tornOn, ...uncomparedOn]
  const unread = unknownOn.filter((broker) => !explained.includes(broker))
  const causes = [
    lostOn.length > 0 && `the data of ${brokerList(lostOn)} is lost`,
    tornOn.length > 0 && `logs of ${brokerList(tornOn)} are damaged`,
    uncomparedOn.length > 0 &&
      `logs of ${brokerList(uncomparedOn)} cannot be compared with the leader's, because leader epochs are missing`,
    unread.length > 0 && `the logs of ${brokerList(unread)} have not been read`,
  ]
  return causes.filter(Boolean).join(', and ')
}

/** One row for what a step does to each partition. `before`: columns that stand before the others. */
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
    cell: ({ truncated, isLostEntirely, unknownOn }) => {
      if (isLostEntirely) return span('danger', 'ALL')
      if (unknownOn.length === 0) return count(truncated)
      return span('unknown', truncated === 0 ? 'unknown' : `${count(truncated)} + ?`)
    },
  },
  {
    title: 'COMMITTED',
    align: 'right',
    drop: 1,
    // A high watermark lags, so the other truncated offsets may be committed too.
    cell: (effect) => `${part(effect.committed, effect)}${effect.committed < effect.truncated ? ' + ?' : ''}`,
  },
  { title: 'SAVED', align: 'right', cell: (effect) => part(effect.truncated - effect.lost, effect) },
  {
    title: 'LOST',
    align: 'right',
    cell: (effect) => {
      const { lost, isLostEntirely, unknownOn } = effect
      if (isLostEntirely) return span('danger', 'ALL')
      if (lost > 0) return span('danger', `${count(lost)}${unknownOn.length === 0 ? '' : ' + ?'}`)
      return unknownOn.length === 0 ? part(0, effect) : span('unknown', '?')
    },
  },
]

function part(offsets: number, { truncated, unknownOn }: PartitionEffect): string {
  return truncated === 0 ? '-' : offsets === truncated && unknownOn.length === 0 ? 'all' : count(offsets)
}

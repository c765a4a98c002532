import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { alternativeText } from '../../assessment/steps/text.js'
import { costOfStopping } from '../../incident/detectors/stopping-cost.js'
import { disksIn } from '../../incident/disks.js'
import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { bytesText } from '../../lib/text/bytes.js'
import { brokerList, count, lossText } from '../../lib/text/wording.js'
import type { Preview } from '../../recovery/drive/operator.js'
import { skipCost } from '../../recovery/drive/perform.js'
import { planOfStep } from '../../recovery/drive/perform-elect.js'
import { riskText } from '../risks.js'
import { columns } from './columns.js'
import { listsEach, namesText } from './grouping.js'
import { plannedText } from './produce-text.js'
import { labelled, nodeAdvice } from './steps-text.js'
import { counted, ids } from './words.js'

/** Rows of a preview without --all. */
const ROWS = 8

interface PreviewOptions {
  readonly width: number
  readonly all: boolean
}

/** What a step changes, and what each of its codes means. */
export function previewLines({ step, assessment, replay, copying }: Preview, options: PreviewOptions): string[] {
  const indent = Math.max(...step.accept.map(({ length }) => length)) + 4
  const indented = (text: string): string[] => labelled('', text, 2, options.width)
  return [
    ...(replay === undefined ? [] : plannedText(replay, options).flatMap(indented)),
    ...detailLines(step, assessment, options),
    ...laterLines(step, assessment),
    ...indented(keepingText(step, assessment)).filter((line) => line.trim() !== ''),
    ...step.accept.flatMap((code) => labelled(`  ${code}`, riskText(code), indent, options.width)),
    ...(step.kind === 'save' && step.isOptional ? indented(skipCost(step) ?? '') : []),
    ...copying.flatMap(indented),
  ]
}

/** A write that cuts records reads as their loss, unless the steps that bring them back are named. */
function laterLines({ kind, partitions }: Step, { steps, incident }: Assessment): string[] {
  if (kind !== 'elect' && kind !== 'recreate') return []
  const names = new Set(partitions.map(partitionName))
  const isAffected = (partition: TopicPartition): boolean => names.has(partitionName(partition))
  const disks = steps.flatMap(({ action, partitions: saved }) =>
    action.kind === 'save' && action.disk !== null && saved.some(isAffected) ? [action.disk.broker] : [],
  )
  if (disks.length > 0) return [`  A later step saves what only ${brokerList([...new Set(disks)])} held.`]
  const isSaved = incident.progress.partitions.some((watched) => watched.saved.length > 0 && isAffected(watched))
  return kind === 'recreate' && isSaved ? ['  A later step produces their saved records again.'] : []
}

/** How to keep what this step, or one that follows from it, gives up. Empty: it gives up no disk. */
function keepingText(step: Step, { steps, incident }: Assessment): string {
  const names = new Set(step.kind === 'elect' ? step.partitions.map(partitionName) : [])
  const { action } =
    steps.find(
      (other) =>
        other.kind === 'giveUp' &&
        (other.id === step.id || other.partitions.some((at) => names.has(partitionName(at)))),
    ) ?? {}
  if (action?.kind !== 'giveUp') return ''
  const state = disksIn(incident)(action.broker).pending.at(-1)?.disks ?? 'intact'
  if (state !== 'readable' && state !== 'intact') return ''
  const later =
    step.kind === 'elect' ? `A later step gives up what only the disk of broker ${action.broker} holds. ` : ''
  return `${later}To keep that instead, stop here, mount the disk, and run declare --broker ${action.broker} --disks ${state} --log-dir PATH.`
}

function detailLines({ action, partitions, state }: Step, assessment: Assessment, options: PreviewOptions): string[] {
  switch (action.kind) {
    case 'elect': {
      const planned = state === 'ready' ? [...planOfStep(assessment.view, action).partitions] : []
      planned.sort((a, b) => b.loss.atLeast - a.loss.atLeast)
      const lines = table(
        planned,
        ['LEADER', 'CUT (OFFSETS)'],
        ({ designatedLeader, loss }) => [`broker ${designatedLeader}`, lossText(loss, 'cell')],
        options,
      )
      const alternative = alternativeText(action)
      return [
        ...lines,
        ...(planned.some(({ loss }) => loss.known === null && loss.all !== true)
          ? ['  ? is what unavailable replicas may hold.']
          : []),
        ...(alternative === null ? [] : labelled('', alternative, 2, options.width)),
      ]
    }
    case 'recreate':
    case 'reassign':
      return [
        ...table(action.moves, ['REPLICAS NOW', 'NEW REPLICAS'], ({ from, to }) => [ids(from), ids(to)], options),
        ...(action.moves.some((move) => assessment.view.moveTargets.has(partitionName(move)))
          ? ['  Their pending reassignments are replaced.']
          : []),
      ]
    case 'stop':
      return [
        ...(action.cause === 'copy' ? [stopCostText(action.broker, assessment)] : []),
        ...nodeAdvice(action, assessment.view),
      ].flatMap((text) => labelled('', text, 2, options.width))
    case 'copy':
      return [
        ...table(
          action.logs,
          ['ENDS NOW', 'ENDS AFTER', 'CUT (SAVED)', 'SIZE'],
          ({ source, displaced }) => [
            count(displaced.logEndOffset),
            count(source.logEndOffset),
            count(offsetsIn(missingFrom(source, rangesOf(displaced)))),

            source.sizeBytes === null ? '?' : bytesText(source.sizeBytes),
          ],
          options,
        ),
        ...labelled(
          '',
          `Replaces these logs in ${action.dirs.join(', ')}. The old ones are kept for an undo.`,
          2,
          options.width,
        ),
      ]
    case 'disableUnclean':
      return [
        `  Sets unclean.leader.election.enable=false on ${topicNames(action.topics, options)}. A later step restores it.`,
      ]
    case 'restoreUnclean':
      return [true, false, null].flatMap((value) => {
        const topics = action.settings.filter(({ before }) => before === value).map(({ topic }) => topic)
        const change = value === null ? 'Removes the override from' : `Sets unclean.leader.election.enable=${value} on`
        return topics.length === 0 ? [] : [`  ${change} ${topicNames(topics, options)}.`]
      })
    case 'restoreAssignments':
    case 'giveUp':
    case 'acknowledgeWiped':
      return partitions.length > 2 ? [`  ${namesText(partitions, options.all)}`] : []
    default:
      return []
  }
}

/** What the other partitions of a running broker lose while it is stopped. */
function stopCostText(broker: number, { view: { snapshot } }: Assessment): string {
  const { partitions, topicConfigs } = snapshot
  const { offline, underMinIsr, minIsrUnknown } = costOfStopping(new Set([broker]), partitions, topicConfigs)
  const moved = partitions.filter(({ leader }) => leader === broker).length - offline
  const rejecting = `${minIsrUnknown ? 'at least ' : ''}${count(underMinIsr)} more will be under min ISR`
  return `${offline === 0 ? 'No other partition goes offline. ' : ''}${counted(moved, 'partition')} will change leader, and ${rejecting}.`
}

function topicNames(topics: readonly string[], { all }: PreviewOptions): string {
  if (listsEach(topics.length, all, ROWS)) return topics.join(', ')
  return `${topics.slice(0, ROWS).join(', ')} and ${counted(topics.length - ROWS, 'more topic')}`
}

function table<Row extends TopicPartition>(
  rows: readonly Row[],
  titles: readonly string[],
  cells: (row: Row) => string[],
  { width, all }: PreviewOptions,
): string[] {
  if (rows.length === 0) return []
  const shown = listsEach(rows.length, all, ROWS) ? rows : rows.slice(0, ROWS)
  const lines = columns(
    [{ title: 'PARTITION', mayCut: true }, ...titles.map((title) => ({ title }))],
    shown.map((row) => [partitionName(row), ...cells(row)]),
    width - 2,
  )
  const rest = rows.length - shown.length
  return [...lines, ...(rest === 0 ? [] : [`and ${counted(rest, 'more partition')} (--all lists them)`])].map(
    (line) => `  ${line}`,
  )
}

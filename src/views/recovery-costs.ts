import type { DryRun, ForecastStep, TopicToReplay } from '../assessment/dry-run.js'
import { stopOutageText } from '../assessment/steps/stop-outage.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { isReplayedOnRequest } from '../kafka/cluster/system-topics.js'
import { mayYieldRecords } from '../kafka/replication/unknown-losses.js'
import { bytesText } from '../lib/text/bytes.js'
import { count, counted, offsetsText } from '../lib/text/wording.js'
import { transactionalTopicsToReplay } from '../recovery/drive/approval/preflight.js'
import type { DryRunPreview, Preflight } from '../recovery/drive/ports/operator.js'
import { type Document, type Fact, section, sentences, table } from './document.js'

// The parts of a dry run about its costs other than truncation: the partitions that its stops take offline, the disk
// space for its saves, and the duplicates that a replay of saved records can cause.

/**
 * How many partitions the stops among these steps take offline or may make unwritable, or null if none.
 * `outageSentences` names them.
 */
export function outageFact(steps: readonly ForecastStep[]): Fact | null {
  const outages = steps.flatMap(({ step: { action } }) => (action.kind === 'stop' ? action.outage : []))
  const distinct = (partitions: readonly TopicPartition[]): number => new Set(partitions.map(partitionName)).size
  const offline = distinct(outages.flatMap((outage) => outage.offline))
  const refusing = distinct(outages.flatMap(({ unwritable, minIsrUnknown }) => [...unwritable, ...minIsrUnknown]))
  const text = `${offline === 0 ? 'no partition' : counted(offline, 'partition')}${refusing === 0 ? '' : `; ${count(refusing)} may refuse writes`}`
  return offline + refusing === 0 ? null : ['Goes offline', text, 'warning']
}

/** What each stop among these steps costs the clients. */
export function outageSentences(steps: readonly ForecastStep[]): Document {
  const texts = steps.map(({ step: { action } }) =>
    action.kind === 'stop' ? stopOutageText(action.broker, action.outage) : null,
  )
  return sentences([...new Set(texts)], 'warning')
}

/** Every partition that `outageSentences` counts. */
export function outageSection(steps: readonly ForecastStep[]): Document {
  const rows = steps.flatMap(({ step: { action } }) => {
    if (action.kind !== 'stop') return []
    const { broker, outage } = action
    const named = (partitions: readonly TopicPartition[], effect: string) =>
      partitions.map((partition) => ({ broker, partition, effect }))
    return [
      ...named(outage.offline, 'is offline'),
      ...named(outage.unwritable, 'refuses acks=all writes'),
      ...named(outage.minIsrUnknown, 'min.insync.replicas was not read'),
    ]
  })
  return section(
    'While a broker is stopped',
    table(
      [
        { title: 'BROKER', align: 'right', cell: ({ broker }) => String(broker) },
        { title: 'PARTITION', cut: 'middle', cell: ({ partition }) => partitionName(partition) },
        { title: 'EFFECT', cut: 'end', cell: ({ effect }) => effect },
      ],
      rows,
    ),
  )
}

/** How much the saves write, where, and how much is free. Null if nothing is saved, or an obstacle says it already. */
export function saveRoomText({ preflight, dryRun }: DryRunPreview): string | null {
  const room = preflight?.room
  if (room?.freeBytes == null || preflight?.obstacles.some(({ code }) => code === 'noRoom')) return null
  const { unknownOn } = dryRun.totals
  const amounts = [
    ...(room.bytes === 0 ? [] : [`about ${bytesText(room.bytes)}`]),
    ...(room.unsizedOffsets === 0 ? [] : [`${offsetsText(room.unsizedOffsets)} of unknown size`]),
  ]
  const more = unknownOn.some(mayYieldRecords) ? ' Unread logs can add to that.' : ''
  return `The saves write ${amounts.join(' and ')} to ${room.folder} (${bytesText(room.freeBytes)} free).${more}`
}

/** Which topics the replay can duplicate, and which it leaves out. */
export function replayChoiceSentences(preview: DryRunPreview): Document {
  const warning = duplicateOutputText(transactionalTopicsToReplay(preview))
  return [...sentences([warning], 'warning'), ...sentences(leftOutTexts(preview.dryRun))]
}

/** The warning before a replay of topics that transactions wrote. Null if there is none. */
export function duplicateOutputText(topics: readonly string[], how = 'recover --skip-replay TOPIC'): string | null {
  if (topics.length === 0) return null
  return `A replay can duplicate the transactional output in ${topics.join(', ')}, also under read_committed; a copy of the logs would not. You can leave an output out (${how}). It then lacks the results of any input that was not truncated, until you reset the application to an earlier offset.`
}

function leftOutTexts({ topicsToReplay }: DryRun): (string | null)[] {
  const topics = topicsToReplay.flatMap(({ topic, isSelected }) => (isSelected ? [] : topic))
  const [onRequest, chosen] = [topics.filter(isReplayedOnRequest), topics.filter((one) => !isReplayedOnRequest(one))]
  return [
    chosen.length === 0 ? null : `You left ${chosen.join(', ')} out of the replay. Those records stay saved.`,
    onRequest.length === 0
      ? null
      : `The records of ${onRequest.join(', ')} are saved and not replayed, since they can corrupt an application's state. Afterwards, "salvage produce FOLDER --topic TOPIC" says what to do first, and replays them.`,
  ]
}

export function replaySection({ dryRun, preflight }: DryRunPreview): Document {
  return section(
    'Replay by topic',
    table<TopicToReplay>(
      [
        { title: 'TOPIC', cut: 'middle', cell: ({ topic }) => topic },
        { title: 'OFFSETS', align: 'right', cell: ({ offsets }) => (offsets === null ? '?' : count(offsets)) },
        { title: 'TRANSACTIONS', cell: ({ topic }) => transactionsText(preflight, topic) },
        { title: 'REPLAYED', cell: ({ isSelected }) => (isSelected ? 'yes' : 'no, stays saved') },
      ],
      dryRun.topicsToReplay,
    ),
  )
}

function transactionsText(preflight: Preflight | null, topic: string): string {
  const isTransactional = preflight?.transactional.get(topic)
  if (isTransactional === undefined) return 'not read'
  return isTransactional ? 'yes' : 'none seen'
}

import type { AlarmCode } from '../../incident/detectors/alarm.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type {
  Broker,
  BrokerState,
  ClusterSnapshot,
  LogDir,
  PartitionLeader,
  TopicPartition,
} from '../../kafka/cluster/snapshot.js'

/** Something that was noticed while watching, for the console's timeline. Texts from the cluster are not escaped. */
export type Notice = { readonly at: Date } & (
  | {
      readonly kind: 'leadersCameBack'
      readonly leader: Exclude<PartitionLeader, null>
      readonly partitions: readonly TopicPartition[]
      /** False if this program was electing these partitions at the time. */
      readonly byItself: boolean
    }
  | { readonly kind: 'wentOffline'; readonly partitions: readonly TopicPartition[] }
  /** The partitions were deleted, or this user may no longer describe them. */
  | { readonly kind: 'vanished'; readonly partitions: readonly TopicPartition[] }
  /** A broker has changed its state. A null state means that the cluster does not list it. */
  | {
      readonly kind: 'broker'
      readonly broker: number
      readonly from: BrokerState | null
      readonly to: BrokerState | null
    }
  | { readonly kind: 'logDir'; readonly broker: number; readonly path: string; readonly now: 'failed' | 'returned' }
  | {
      readonly kind: 'alarmRaised' | 'alarmEnded'
      readonly code: AlarmCode
      readonly broker: number | null
      readonly text: string
    }
  /** The danger of an alarm has come true: its broker now leads these partitions, and followers lose what it lacks. */
  | {
      readonly kind: 'alarmCameTrue'
      readonly broker: number
      readonly partitions: readonly TopicPartition[]
      /** The brokers whose replicas are unavailable, and so have not been truncated yet, sorted by id. */
      readonly whole: readonly number[]
      readonly text: string
    }
  | { readonly kind: 'readFailed'; readonly text: string }
  | { readonly kind: 'readWorksAgain' }
)

/** Lists the brokers whose state has changed, with the old and the new state, sorted by id. */
export function changedBrokers(before: readonly Broker[], now: readonly Broker[]) {
  const was = new Map(before.map(({ id, state }) => [id, state]))
  const is = new Map(now.map(({ id, state }) => [id, state]))
  return [...new Set([...was.keys(), ...is.keys()])]
    .sort((a, b) => a - b)
    .map((broker) => ({ broker, from: was.get(broker) ?? null, to: is.get(broker) ?? null }))
    .filter(({ from, to }) => from !== to)
}

/**
 * Builds a notice for each log directory that has failed or returned. `known` keeps each one's last state between
 * calls, so a directory that is not reported while its broker is down counts as unchanged.
 */
export function logDirNotices(known: Map<string, 'failed' | 'good'>, now: readonly LogDir[], at: Date): Notice[] {
  const notices: Notice[] = []
  for (const { broker, path, state } of now) {
    if (state === 'unknown') continue
    const key = `${broker} ${path}`
    const was = known.get(key)
    const is = state === 'offline' ? 'failed' : 'good'
    known.set(key, is)
    if (was !== undefined && was !== is) {
      notices.push({ at, kind: 'logDir', broker, path, now: is === 'failed' ? 'failed' : 'returned' })
    }
  }
  return notices
}

/** Builds the notices for partitions that are no longer offline, grouped by leader and by `byItself`. */
export function leftNotices(
  left: readonly TopicPartition[],
  { partitions, readAt: at }: ClusterSnapshot,
  isElecting: (partition: TopicPartition) => boolean,
): Notice[] {
  const notices = new Map<string, Notice & { readonly partitions: TopicPartition[] }>()
  for (const partition of left) {
    const leader = findPartition(partitions, partition)?.leader ?? null
    const byItself = leader === null || !isElecting(partition)
    const key = `${leader} ${byItself}`
    const what =
      leader === null ? ({ kind: 'vanished' } as const) : ({ kind: 'leadersCameBack', leader, byItself } as const)
    const notice = notices.get(key) ?? { at, ...what, partitions: [] }
    notices.set(key, notice)
    notice.partitions.push(partition)
  }
  return [...notices.values()]
}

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
      /** False: this program had an election in progress for them. */
      readonly byItself: boolean
    }
  | { readonly kind: 'wentOffline'; readonly partitions: readonly TopicPartition[] }
  /** Deleted, or not shown to this user any more. */
  | { readonly kind: 'vanished'; readonly partitions: readonly TopicPartition[] }
  /** Null: in no list of the cluster. */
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
  /** What the alarm warned of has happened: its broker leads these now, and the others lose what it lacks. */
  | {
      readonly kind: 'alarmCameTrue'
      readonly broker: number
      readonly partitions: readonly TopicPartition[]
      /** Brokers whose replicas are unavailable: not cut yet. By id. */
      readonly whole: readonly number[]
      readonly text: string
    }
  | { readonly kind: 'readFailed'; readonly text: string }
  | { readonly kind: 'readWorksAgain' }
)

/** Which brokers are in another state than before, with both; by id. */
export function changedBrokers(before: readonly Broker[], now: readonly Broker[]) {
  const was = new Map(before.map(({ id, state }) => [id, state]))
  const is = new Map(now.map(({ id, state }) => [id, state]))
  return [...new Set([...was.keys(), ...is.keys()])]
    .sort((a, b) => a - b)
    .map((broker) => ({ broker, from: was.get(broker) ?? null, to: is.get(broker) ?? null }))
    .filter(({ from, to }) => from !== to)
}

/**
 * Log directories that failed, or are there again. A directory that is not reported, as its broker is down, has not changed: `known` keeps
 * the last state of each between reads.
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

/** What became of partitions that are offline no more: one notice for each leader, and for whether it came by itself. */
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

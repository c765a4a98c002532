import type { Cluster } from '../../kafka/cluster/cluster.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, reportedLogsOf } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { type CopyingReplica, type ReplicationThrottle, throttlesOn } from '../../kafka/cluster/throttles.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { bytesText } from '../../lib/text/bytes.js'
import type { Measurement } from './wait-meter.js'

export type LagCluster = Pick<Cluster, 'readReplicaLogs' | 'throttles'>

/** Measures the followers of some partitions while they catch up, and names the throttles that slow them. */
export class FollowerLag {
  /** A lag that cannot be read keeps its last value. Otherwise an unanswered request would look like progress. */
  readonly #lags = new Map<string, number>()

  async measure(
    cluster: LagCluster,
    snapshot: ClusterSnapshot,
    partitions: readonly TopicPartition[],
    durationMs: number,
  ): Promise<Measurement> {
    const states = partitions.flatMap((partition) => findPartition(snapshot.partitions, partition) ?? [])
    const followers = (await cluster.readReplicaLogs(states, { durationMs, history: false })).flatMap(nearestFollower)
    if (followers.length === 0) return { text: 'The lag of the followers cannot be read.' }
    for (const follower of followers) this.#lags.set(partitionName(follower), follower.lag)
    const left = states.reduce((sum, state) => sum + (this.#lags.get(partitionName(state)) ?? 0), 0)
    return {
      work: { left, unit: 'offset' },
      ...throttleAdvice(await readThrottlesOn(cluster, followers), snapshot),
    }
  }
}

/** The throttles that slow these followers. Null if the settings cannot be read. */
export async function readThrottlesOn(
  cluster: Pick<Cluster, 'throttles'>,
  replicas: readonly CopyingReplica[],
): Promise<ReplicationThrottle[] | null> {
  const brokers = new Set(replicas.flatMap(({ leader, follower }) => [leader, follower]))
  const { settings, unread } = await cluster.throttles([...brokers], [...new Set(replicas.map(({ topic }) => topic))])
  return unread.length > 0 ? null : throttlesOn(settings, replicas)
}

/** The follower that will join the ISR next. A slower one may not be needed, so its lag must not end the wait. */
function nearestFollower({ state, replicas }: PartitionEvidence): (CopyingReplica & { readonly lag: number })[] {
  const { topic, partition, isr } = state
  const logs = reportedLogsOf({ replicas })
  const leader = logs.find(({ broker }) => broker === state.leader)
  const [nearest] = logs.filter(({ broker }) => !isr.includes(broker)).sort((a, b) => b.logEndOffset - a.logEndOffset)
  if (leader === undefined || nearest === undefined) return []
  const lag = Math.max(0, leader.logEndOffset - Math.max(nearest.logEndOffset, leader.logStartOffset))
  return [{ topic, partition, leader: leader.broker, follower: nearest.broker, lag }]
}

/** Maximum throttles that are named. A reassignment sets two on each broker. */
const NAMED_THROTTLES = 4

/** Names the throttles, with the commands that lift them. */
export function throttleAdvice(
  throttles: readonly ReplicationThrottle[] | null,
  { brokers }: ClusterSnapshot,
): Measurement {
  if (throttles === null)
    return {
      text: 'It is unknown whether replication is throttled, since DescribeConfigs failed for a topic or broker.',
    }
  if (throttles.length === 0) return {}
  const named = throttles.slice(0, NAMED_THROTTLES)
  const limits = named.map(({ broker, setting, bytesPerSecond }) => {
    const rate = bytesPerSecond === null ? 'set' : `${bytesText(bytesPerSecond)}/s`
    return `${setting} is ${rate} ${broker === null ? 'for all brokers' : `on broker ${broker}`}`
  })
  const more = throttles.length > named.length ? `, and ${throttles.length - named.length} more` : ''
  const { host, port } = brokers.find(({ state }) => state === 'up') ?? {}
  const server = host == null || port == null ? 'HOST:PORT' : formatAddress({ host, port })
  return {
    text: `Replication is throttled: ${limits.join(', ')}${more}. If the network has room, lift that (with --command-config for a login):`,
    commands: named.map(({ broker, setting }) => [
      ...['kafka-configs.sh', '--bootstrap-server', server, '--alter', '--entity-type', 'brokers'],
      ...(broker === null ? ['--entity-default'] : ['--entity-name', String(broker)]),
      ...['--delete-config', setting],
    ]),
  }
}

import { hasInternalTopic } from '../../incident/detectors/all-empty.js'
import { type LedReading, NO_LED } from '../../incident/detectors/led-by-emptied.js'
import {
  type Disks,
  isSuspect,
  leaderStart,
  leadersToAsk,
  recordsOnDisks,
  rememberedAndLed,
} from '../../incident/detectors/led-to-read.js'
import type { Remembered } from '../../incident/detectors/remembered.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'

export type LedCluster = Pick<Cluster, 'leaderStarts' | 'readReplicaLogs' | 'directories'>

/** States of partitions whose leader's log was found to have older records: that stays so as long as the state does. */
export type WellLed = WeakSet<PartitionState>

/**
 * Logs of partitions that have a leader, where an emptied log may lead. First where the leaders' logs begin, of all that have unavailable
 * replicas; then all logs of the few that this leaves in doubt, and of those that are remembered. `well` is filled, and what is in it is not
 * asked again.
 */
export async function readLedLogs(
  cluster: LedCluster,
  snapshot: ClusterSnapshot,
  { seenEmpty }: Pick<Remembered, 'seenEmpty'>,
  durationMs: number,
  well: WellLed = new WeakSet(),
): Promise<LedReading> {
  const { brokers } = clusterContext(snapshot)
  const inQuestion = leadersToAsk(snapshot, brokers)
  const unasked = inQuestion.filter((state) => !well.has(state))
  const starts = unasked.length === 0 ? null : await cluster.leaderStarts(unasked, durationMs)
  const suspects = new Map<string, PartitionState>()
  for (const state of unasked) {
    const start = leaderStart(state, starts?.get(state))
    if (start === 'older') well.add(state)
    else if (isSuspect(state, start)) suspects.set(partitionName(state), state)
  }
  const doubtful = suspects.size > 0
  for (const state of rememberedAndLed(snapshot, seenEmpty)) suspects.set(partitionName(state), state)
  if (suspects.size === 0) return NO_LED
  const leaders = new Set([...suspects.values()].flatMap(({ leader }) => (typeof leader === 'number' ? [leader] : [])))
  const [read, disks] = await Promise.all([
    cluster.readReplicaLogs([...suspects.values()], { durationMs, history: true }),
    doubtful ? disksOf(cluster, leaders) : [],
  ])
  return {
    suspects: read,
    records: recordsOnDisks(disks, snapshot, suspects),
    nothingWritten: doubtful && !hasInternalTopic(snapshot) && disks.every(({ logDirs }) => isBlank(logDirs)),
  }
}

async function disksOf(cluster: Pick<Cluster, 'directories'>, brokers: ReadonlySet<number>): Promise<Disks[]> {
  return Promise.all(
    [...brokers].map(async (broker) => {
      const read = await cluster.directories(broker).catch(() => null)
      return { broker, logDirs: read?.kind === 'read' ? read.logDirs : null }
    }),
  )
}

/** All its directories are reported, and no replica in them has a byte. */
function isBlank(logDirs: Disks['logDirs']): boolean {
  return logDirs?.every(({ replicas }) => replicas?.every(({ sizeBytes }) => sizeBytes === 0) === true) === true
}

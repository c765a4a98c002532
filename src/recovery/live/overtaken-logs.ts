import { hasOlderThan, leaderLog } from '../../incident/detectors/held-logs.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../../kafka/cluster/replica-log.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'

export interface Recheck {
  /** Logs whose partition changed its leader or epoch during the read, each with the partition's new state. */
  readonly overtaken: ReadonlyMap<PartitionEvidence, PartitionState>
  /** The brokers that the controller counts on now. Null: it was not asked, or did not answer. */
  readonly brokersUp: ReadonlySet<number> | null
}

/**
 * Checks leaders and epochs again after logs were read, with one Metadata request. Followers truncate as soon as a
 * partition has a leader, so overtaken logs do not describe the state that they were requested for.
 * A failed check finds nothing: the logs are still the best knowledge, and remembered log ends never shrink.
 */
export async function findOvertaken(
  cluster: Pick<Cluster, 'readPartitions'>,
  evidences: readonly PartitionEvidence[],
): Promise<Recheck> {
  const overtaken = new Map<PartitionEvidence, PartitionState>()
  if (evidences.length === 0) return { overtaken, brokersUp: null }
  const asked = evidences.map(({ state }) => state)
  const read = await cluster.readPartitions(asked, { elr: false }).catch(() => null)
  const states = new PartitionMap<PartitionState>()
  await eachInSlices(read?.found ?? [], sharedSlices, 256, (state) => void states.set(state, state))
  await eachInSlices(evidences, sharedSlices, 256, (evidence) => {
    const { state } = evidence
    const now = states.get(state) ?? state
    if (now.leader !== state.leader || now.leaderEpoch !== state.leaderEpoch) overtaken.set(evidence, now)
  })
  return { overtaken, brokersUp: read?.brokersUp ?? null }
}

/**
 * The part of overtaken logs that proves a wipe: the new leader's empty log, and the older records that others still
 * held. No later read can see those records. Undefined: the logs prove no wipe.
 */
export function proofOfWipe(evidence: PartitionEvidence, now: PartitionState): PartitionEvidence | undefined {
  const leader = leaderLog(now, evidence)
  if (leader?.logEndOffset !== 0) return undefined
  const isUncut = (log: ReplicaRead) => log.kind === 'read' && hasOlderThan(now.leaderEpoch, log)
  return evidence.replicas.some(isUncut) ? keepLogs(evidence, (log) => log === leader || isUncut(log)) : undefined
}

/** Marks the logs that `keep` rejects as not read. */
export function keepLogs(evidence: PartitionEvidence, keep: (log: ReplicaLog) => boolean): PartitionEvidence {
  const replicas = evidence.replicas.map((log): ReplicaRead => {
    if (log.kind !== 'read' || keep(log)) return log
    const reason = `the leader epoch changed while broker ${log.broker} was read`
    return { kind: 'notRead', broker: log.broker, cause: 'moving', reason }
  })
  return { ...evidence, replicas }
}

import type { SkippedPartition } from '../../assessment/plan/plan.js'
import type { HeldPartition } from '../../election/wait-for-better.js'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { hasRole } from '../../kafka/cluster/snapshot.js'
import type { ReplicaLoss } from '../../kafka/replication/loss.js'
import { distinctOffsets, lossOf } from '../../kafka/replication/loss.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { offsetsIn, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { agreement } from '../../kafka/replication/truncation.js'
import type { PartitionLoss } from './partition-salvage.js'

/**
 * What the return of the awaited brokers may cut: the planned loss of each waiting partition, and every branch of logs
 * that have diverged. A returning log may continue either branch; `salvage produce` skips the one that survives.
 *
 * @param skipped partitions that stay offline: an awaited broker may become their leader, too
 */
export function cutByReturn(held: readonly HeldPartition[], skipped: readonly SkippedPartition[]): PartitionLoss[] {
  const awaited = [...new Set(held.flatMap(({ brokers }) => brokers))]
  const offline = skipped
    .flatMap(({ evidence }) => evidence ?? [])
    .filter(({ state }) => state.leader === null && awaited.some((broker) => hasRole(broker, state)))
  return [
    ...held.map(({ planned }) => withBranches(planned.evidence, planned.loss.perReplica)),
    ...offline.map((evidence) => withBranches(evidence, [])),
  ].filter(({ loss }) => loss.atLeast > 0)
}

function withBranches(evidence: PartitionEvidence, planned: readonly ReplicaLoss[]): PartitionLoss {
  const logs = evidence.replicas.flatMap((replica) => reportedLog(replica) ?? [])
  const perReplica = logs.map((log): ReplicaLoss => {
    const cut = planned.find(({ broker }) => broker === log.broker)?.ranges ?? []
    const ranges = [...cut, ...withoutRanges(branchOf(log, logs), cut)].sort((a, b) => a.from - b.from)
    return { broker: log.broker, offsets: offsetsIn(ranges), ranges }
  })
  const { topic, topicId, partition } = evidence.state
  const atLeast = distinctOffsets(perReplica.flatMap(({ ranges }) => ranges))
  return { topic, topicId, partition, evidence, loss: { known: null, atLeast, perReplica } }
}

/** The records of `log` from the first offset at which another log holds different ones. A shorter log has not diverged. */
function branchOf(log: ReplicaLog, logs: readonly ReplicaLog[]): readonly LostRange[] {
  const branches = logs.flatMap((other) => {
    const from = agreement(other, log)
    const hasDiverged = from < Math.min(log.logEndOffset, other.logEndOffset)
    return hasDiverged ? [within(lossOf(other, log).ranges, from, log.logEndOffset)] : []
  })
  return branches.reduce((longest, branch) => (offsetsIn(branch) > offsetsIn(longest) ? branch : longest), [])
}

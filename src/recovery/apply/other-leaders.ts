import { knownLeader, type PartitionState, partitionName } from '../../cluster/snapshot.js'
import { errorText } from '../../text/error-text.js'
import type { Candidate } from './candidate.js'
import { measuredLoss } from './measured-loss.js'
import type { Run } from './run.js'

/**
 * A reassignment that removes the elected replica hands the leadership on when it completes, possibly before the first
 * look. The metadata is then the same as after the election of another replica, so the new leader's log decides: the
 * election succeeded if it holds all records of the chosen one. Never rejects.
 */
export async function confirmHandovers(run: Run, candidates: readonly Candidate[]): Promise<void> {
  const successors = candidates.flatMap((candidate) => successorOf(candidate) ?? [])
  if (successors.length === 0) return
  try {
    const options = { durationMs: run.options.recoveryDurationMs, history: true, placements: false }
    const evidences = await run.cluster.readReplicaLogs(successors, options)
    const logs = new Map(evidences.map(({ state, replicas: [log] }) => [partitionName(state), log]))
    for (const candidate of candidates) {
      const log = logs.get(candidate.name)
      if (log?.kind !== 'read') continue
      const { evidence, designatedLeader: leader } = candidate.planned
      const chosen = { ...evidence, replicas: evidence.replicas.filter(({ broker }) => broker === leader) }
      if (measuredLoss(chosen, log) === 0) candidate.verdict = { kind: 'elected', leader }
    }
  } catch (error) {
    run.emit({ type: 'notice', text: `the logs of the new leaders could not be read: ${errorText(error)}` })
  }
}

/** Its state narrowed to the leader, if another broker leads since its reassignment removed the chosen replica. */
function successorOf({ verdict, attempts, target, planned, lastState }: Candidate): PartitionState | null {
  if (verdict?.kind !== 'failed' || verdict.code !== 'otherLeader' || attempts === 0) return null
  if (target === null || target.includes(planned.designatedLeader) || lastState === null) return null
  const leader = knownLeader(lastState.leader)
  return leader === null ? null : { ...lastState, replicas: [leader] }
}

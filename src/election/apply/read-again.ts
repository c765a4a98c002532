import { partitionName } from '../../kafka/cluster/snapshot.js'
import { delayBeforeRetry } from '../../lib/retry.js'
import type { Candidate } from './candidate.js'
import { persistently } from './reading.js'
import { recheckCandidate } from './recheck.js'
import { sameMembers, sameOrder } from './restore-guard.js'
import { enterPhase, type Run, readNow } from './run.js'

/**
 * Reads a batch's states and logs again, and drops each partition that no longer matches the plan. It writes nothing.
 * Reading logs can take the whole recovery duration, so later steps read the states again right before each write.
 * @throws ClusterLostError
 */
export async function readAgain(run: Run, candidates: readonly Candidate[], batch: number): Promise<void> {
  enterPhase(run, 'read logs', batch)
  const reading = await readReported(run, candidates)
  const toRead = candidates.flatMap((candidate) => {
    const state = reading.states.get(candidate.name)
    if (state === undefined || state.leader !== null) return []
    candidate.original = state.replicas
    candidate.target = reading.reassigning.get(candidate.name)?.target ?? null
    return [state]
  })
  if (toRead.length > 0) {
    const evidences = await persistently(run.ports.clock, run.policy, () =>
      run.cluster.readReplicaLogs(toRead, {
        durationMs: run.options.recoveryDurationMs,
        history: false,
        expected: candidates.map(({ planned }) => planned.evidence),
        onProgress: ({ answered, failed, asked }) =>
          run.emit({ type: 'progress', done: answered + failed, total: asked }),
      }),
    )
    const byName = new Map(evidences.map((evidence) => [partitionName(evidence.state), evidence]))
    for (const candidate of candidates) candidate.evidence = byName.get(candidate.name) ?? null
  }
  for (const candidate of candidates) {
    decideIfReordered(candidate)
    const assessment = recheckCandidate(candidate, reading, run, candidate.original)
    if (assessment.kind === 'decided') candidate.decide(assessment.verdict)
    else if (assessment.kind === 'lookAgain') candidate.decide(assessment.ifNever)
    if (!fitsTogether(candidate)) {
      const text =
        'the plan does not fit together: its order for the election is not one of its replicas with the leader first'
      candidate.decide({ kind: 'failed', code: 'malformedPlan', text, leader: null })
    }
  }
}

/**
 * Drops a partition that another client has reordered since it was planned. That may be an election on another machine,
 * which will restore its own original order. Kafka has no compare-and-set for assignments (KIP-455), so it is not safe
 * to build on such an order.
 */
function decideIfReordered(candidate: Candidate): void {
  const { planned, original } = candidate
  const before = planned.evidence.state.replicas
  if (original.length === 0 || sameOrder(original, before) || !sameMembers(original, before)) return
  const text = `its assignment was [${before.join(', ')}] when it was planned and is [${original.join(', ')}] now: someone else has re-ordered it`
  candidate.decide({ kind: 'stale', code: 'replicas', text })
}

/** Reads the states, and retries while some partition is unreported for a reason that may pass. */
async function readReported(run: Run, candidates: readonly Candidate[]) {
  for (let tries = 1; ; tries += 1) {
    const reading = await readNow(run, candidates)
    const reported = candidates.every(
      ({ name }) => reading.states.has(name) || isGoneOrDenied(reading.missing.get(name)?.code),
    )
    if (reported || tries > run.policy.retries) return reading
    await run.ports.clock.sleep(delayBeforeRetry(run.policy, tries))
  }
}

function isGoneOrDenied(code: string | undefined): boolean {
  return code === 'unknownTopic' || code === 'unknownPartition' || code === 'permission'
}

/** Checks that the planned leader and order fit the assignment, because a plan may come from an edited file. */
function fitsTogether({ planned, original, verdict }: Candidate): boolean {
  if (verdict !== null) return true
  const { designatedLeader, method, electionOrder } = planned
  if (!original.includes(designatedLeader)) return false
  return method !== 'reorder' || (electionOrder[0] === designatedLeader && sameMembers(electionOrder, original))
}

import { knownLeader, leaderText, type PartitionState, sameTopic } from '../../kafka/cluster/snapshot.js'
import { delayBeforeRetry, LOOK_AGAIN } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Candidate } from './candidate.js'
import { LEADER_LOST } from './outcome.js'
import { isOlder } from './reading.js'
import { verdictOnState } from './recheck.js'
import { type Run, readStatesNow } from './run.js'

/**
 * Corrects a verdict from a state that was read after the orders were restored. By then the leader may have appeared
 * late, another broker may have returned, or the elected one may have died. A state that is older than the one behind
 * the verdict is ignored.
 */
export function correctByLaterState(candidate: Candidate, state: PartitionState | undefined): void {
  const { verdict, planned, lastState } = candidate
  if (state === undefined || verdict === null || !candidate.touched) return
  if (isOlder(state, lastState)) return
  candidate.lastState = state
  const { designatedLeader } = planned
  if (!sameTopic(planned, state.topicId)) {
    candidate.verdict = verdictOnState(candidate, state)
  } else if (verdict.kind === 'elected') {
    if (state.leader === designatedLeader) return
    // Kafka moves the leadership to the first replica of the restored order once that is in sync, which loses nothing.
    if (state.leader !== null && state.isr.includes(designatedLeader)) return
    const now = state.leader === null ? 'it has no leader again' : `${leaderText(state.leader)} leads now`
    const text = `broker ${designatedLeader} was elected, but ${now}`
    candidate.verdict = {
      kind: 'failed',
      code: state.leader === null ? LEADER_LOST : 'otherLeader',
      text,
      leader: knownLeader(state.leader),
    }
  } else if (verdict.kind !== 'alreadyHasLeader' && state.leader === designatedLeader) {
    candidate.verdict = { kind: 'elected', leader: designatedLeader }
  } else if (verdict.kind === 'failed' && verdict.code === 'otherLeader') {
    // The verdict names a leader, which may have changed again.
    candidate.verdict = verdictOnState(candidate, state) ?? verdict
  } else if (verdict.kind !== 'alreadyHasLeader' && state.leader !== null) {
    const text = `${leaderText(state.leader)} became leader instead of broker ${designatedLeader} (${verdict.text})`
    candidate.verdict = { kind: 'failed', code: 'otherLeader', text, leader: knownLeader(state.leader) }
  } else if (verdict.kind === 'failed' && candidate.mayHaveElected && hasEpochRisen(planned, state)) {
    // A leader that dies before any read shows it leaves only a higher epoch, which does not say who it was.
    const text = `it has no leader, but its leader epoch has risen, so one may have been elected and lost again (${verdict.text})`
    candidate.verdict = { kind: 'unknown', code: LEADER_LOST, text }
  }
}

function hasEpochRisen({ evidence }: Candidate['planned'], { leaderEpoch }: PartitionState): boolean {
  return leaderEpoch > evidence.state.leaderEpoch
}

/** How long to wait for a new leader to appear in the metadata. It takes about 100 ms (measured on 4.4.0). */
const LEADER_SHOWS_WITHIN_MS = 500

/**
 * Checks whether the partitions that were dropped as stale, before any write, have a leader by now. It never rejects.
 *
 * States and logs are read one after the other. A leader that is elected in between first shows only as a change of the
 * logs, so the partition would be reported as stale although it simply has a leader.
 */
export async function findLeadersOfStale(run: Run, candidates: readonly Candidate[]): Promise<void> {
  const { clock } = run.ports
  const deadline = clock.monotonicMs() + LEADER_SHOWS_WITHIN_MS
  let pending = candidates.filter(
    ({ verdict, touched, lastState, planned }) =>
      verdict?.kind === 'stale' && !touched && lastState !== null && sameTopic(planned, lastState.topicId),
  )
  for (let look = 1; pending.length > 0; look += 1) {
    let states: ReadonlyMap<string, PartitionState>
    try {
      states = await readStatesNow(run, pending)
    } catch (error) {
      run.emit({ type: 'notice', text: `the current leaders could not be read again: ${errorText(error)}` })
      return
    }
    pending = pending.filter((candidate) => {
      const state = states.get(candidate.name)
      if (state === undefined) return false
      const settled = verdictOnState(candidate, state)
      if (settled === null) return true
      candidate.lastState = state
      candidate.verdict = settled
      return false
    })
    if (clock.monotonicMs() >= deadline) return
    if (pending.length > 0) await clock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
  }
}

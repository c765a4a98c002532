import type { Election } from '../../kafka/cluster/cluster.js'
import { topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import { delayBeforeRetry, LOOK_AGAIN } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import { type Candidate, undecided, type Verdict } from './candidate.js'
import { recheckCandidate, verdictOnState } from './recheck.js'
import { enterPhase, noteInJournal, pauseBeforeRetry, type Run, readNow, readStatesNow } from './run.js'
import { sendWrite, type WriteResult } from './write.js'

/**
 * Error 84: the controller knows a leader, even if the broker that was asked shows none (measured on 4.4.0, see
 * docs/contributing/kafka.md).
 */
const NOT_NEEDED = 'ELECTION_NOT_NEEDED'
const HAS_A_LEADER: Verdict = {
  kind: 'unknown',
  code: NOT_NEEDED,
  text: 'Kafka answers that it has a leader, and the brokers that were asked do not show which: look with kafka-recovery status, over the listener that brokers use among themselves',
}

/**
 * Elects the designated leaders, and polls until the metadata shows them. Afterwards each candidate has a verdict. A
 * partition is named in at most 1 + electionAttempts requests. Throws ClusterLostError.
 */
export async function electStep(run: Run, candidates: readonly Candidate[], batch: number): Promise<void> {
  if (candidates.length === 0) return
  enterPhase(run, 'elect', batch)
  const results = new Map<string, WriteResult>()
  let pending = undecided(candidates)
  for (let tries = 0; pending.length > 0 && tries <= run.policy.retries; tries += 1) {
    if (tries > 0) await pauseBeforeRetry(run, tries, lastProblem(pending, results))
    if (!(await journalElections(run, pending, batch, tries + 1))) break
    const ready = await untilReady(run, pending)
    for (const [kind, group] of byKind(ready)) await electGroup(run, kind, group, results)
    await untilLeadersShow(run, ready, results, candidates)
    pending = undecided(pending)
  }
  for (const candidate of undecided(candidates)) decideWithoutLeader(run, candidate, results.get(candidate.name))
  const elected = candidates.flatMap(({ topic, partition, verdict }) =>
    verdict?.kind === 'elected' ? [{ topic, partition, leader: verdict.leader }] : [],
  )
  if (elected.length > 0) await noteInJournal(run, { type: 'elected', batch, partitions: elected })
}

async function journalElections(
  run: Run,
  pending: readonly Candidate[],
  batch: number,
  attempt: number,
): Promise<boolean> {
  try {
    for (const [kind, group] of byKind(pending)) {
      await run.journal.append({
        type: 'about-to-elect',
        batch,
        attempt,
        kind,
        partitions: group.map(topicPartitionOf),
      })
    }
    return true
  } catch (error) {
    const text = `the journal could not be written, so no election was sent: ${errorText(error)}`
    for (const candidate of pending) {
      if (candidate.attempts === 0) candidate.decide({ kind: 'failed', code: 'journal', text, leader: null })
    }
    return false
  }
}

/**
 * Polls until the metadata shows the expected replica orders. Returns the candidates that the last read allows to
 * elect, and gives the others a verdict.
 */
async function untilReady(run: Run, candidates: readonly Candidate[]): Promise<Candidate[]> {
  const { clock } = run.ports
  const deadline = clock.monotonicMs() + run.visibleWithinMs
  for (let look = 1; ; look += 1) {
    const reading = await readNow(run, undecided(candidates))
    const late = clock.monotonicMs() >= deadline
    const ready: Candidate[] = []
    let waiting = false
    for (const candidate of undecided(candidates)) {
      const assessment = recheckCandidate(candidate, reading, run, candidate.orderForElection)
      if (assessment.kind === 'ready') ready.push(candidate)
      else if (assessment.kind === 'decided') candidate.decide(afterElections(candidate, assessment.verdict))
      else if (late) candidate.decide(assessment.ifNever)
      else waiting = true
    }
    if (!waiting) return ready
    await clock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
  }
}

/** Turns `stale` into `failed` once an election was sent, because `stale` promises that nothing was elected. */
function afterElections({ attempts }: Candidate, verdict: Verdict): Verdict {
  if (attempts === 0 || verdict.kind !== 'stale') return verdict
  return {
    kind: 'failed',
    code: verdict.code,
    text: `after ${electionCountText(attempts)}: ${verdict.text}`,
    leader: null,
  }
}

function electionCountText(attempts: number): string {
  return attempts === 1 ? '1 election' : `${attempts} elections`
}

function byKind(candidates: readonly Candidate[]): [Election['kind'], Candidate[]][] {
  return [...Map.groupBy(candidates, ({ planned }) => (planned.method === 'designated' ? 'designated' : 'unclean'))]
}

async function electGroup(
  run: Run,
  kind: Election['kind'],
  group: readonly Candidate[],
  results: Map<string, WriteResult>,
): Promise<void> {
  const election: Election =
    kind === 'unclean'
      ? { kind, partitions: group.map(topicPartitionOf) }
      : {
          kind,
          partitions: group.map(({ planned: p }) => ({
            topic: p.topic,
            partition: p.partition,
            leader: p.designatedLeader,
          })),
        }
  run.emit({ type: 'request', purpose: 'elect', partitions: group.length })
  const resultFor = await sendWrite(() => run.cluster.elect(election, run.options.requestTimeoutMs))
  for (const candidate of group) {
    const result = resultFor(candidate)
    results.set(candidate.name, result)
    if (result.kind === 'notSent') continue
    candidate.attempts += 1
    candidate.touched = true
    candidate.mayHaveElected ||= result.kind === 'done' || result.kind === 'unsure'
    candidate.hasLeader = result.code === NOT_NEEDED
    if (result.kind === 'unsure') candidate.lateElectionUntil = run.ports.clock.monotonicMs() + run.lateWriteMs
  }
}

/**
 * Polls until each partition has a leader, or the time is up. A leader may still appear after error 0, error 84
 * (ELECTION_NOT_NEEDED) or a lost response. After any other error the partition is read only once, and a refusal is
 * final if that read shows no leader.
 */
async function untilLeadersShow(
  run: Run,
  sent: readonly Candidate[],
  results: ReadonlyMap<string, WriteResult>,
  all: readonly Candidate[],
): Promise<void> {
  const { clock } = run.ports
  const deadline = clock.monotonicMs() + run.visibleWithinMs
  const waitsForLeader = ({ name }: Candidate) => {
    const result = results.get(name)
    return result?.kind === 'done' || result?.kind === 'unsure' || result?.code === NOT_NEEDED
  }
  let pending = [...sent]
  for (let look = 1; pending.length > 0; look += 1) {
    const states = await readStatesNow(run, pending)
    for (const candidate of pending) {
      const state = states.get(candidate.name)
      if (state === undefined) continue
      candidate.lastState = state
      const settled = verdictOnState(candidate, state)
      if (settled !== null) candidate.decide(settled)
      else if (results.get(candidate.name)?.kind === 'refused' && !waitsForLeader(candidate)) {
        decideWithoutLeader(run, candidate, results.get(candidate.name))
      }
    }
    run.emit({ type: 'progress', done: all.length - undecided(all).length, total: all.length })
    if (clock.monotonicMs() >= deadline) break
    pending = undecided(pending).filter((one) => waitsForLeader(one) || !states.has(one.name))
    if (pending.length > 0) await clock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
  }
  // The controller knows a leader for these, so a retry would only get ELECTION_NOT_NEEDED again.
  for (const candidate of undecided(sent)) if (candidate.hasLeader) candidate.decide(HAS_A_LEADER)
}

/**
 * Gives a verdict to a partition that still has no leader. It is `unknown` while an unanswered election may take
 * effect.
 */
function decideWithoutLeader(run: Run, candidate: Candidate, result: WriteResult | undefined): void {
  const times = electionCountText(candidate.attempts)
  if (run.ports.clock.monotonicMs() < candidate.lateElectionUntil) {
    const last = result?.text ?? 'answered without an error'
    const text = `no leader shows after ${times} (the last: ${last}), and an unanswered request may still take effect`
    candidate.decide({ kind: 'unknown', code: result?.code ?? 'noAnswer', text })
  } else if (result === undefined || result.kind === 'done') {
    const text = `no leader shows after ${times} that were answered without an error`
    candidate.decide({ kind: 'failed', code: 'noLeader', text, leader: null })
  } else {
    const text = `${times}, the last failed: ${result.text ?? ''}`
    candidate.decide({ kind: 'failed', code: result.code ?? 'noLeader', text, leader: null })
  }
}

function lastProblem(pending: readonly Candidate[], results: ReadonlyMap<string, WriteResult>): string {
  for (const { name } of pending) {
    const result = results.get(name)
    if (result?.text) return result.text
  }
  return 'no leader shows yet'
}

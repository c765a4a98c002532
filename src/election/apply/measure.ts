import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { knownLeader, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { chunks } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Candidate } from './candidate.js'
import { measuredLoss } from './measured-loss.js'
import type { PartitionOutcome } from './outcome.js'
import { enterPhase, type Run } from './run.js'

/** A partition that got its leader in this run, with its state as it was seen last. */
export interface Elected {
  readonly planned: PlannedPartition
  readonly leader: number
  readonly state: PartitionState
}

/** By partitionName; of others it was not measured. */
export type Losses = ReadonlyMap<string, number>

/** So many logs wait in memory, some 1 KB each. */
const MEASURED_AT_ONCE = 20_000

export function electedAmong(candidates: readonly Candidate[]): Elected[] {
  return candidates.flatMap(({ planned, verdict, lastState: state }) => {
    if (verdict?.kind !== 'elected' || state === null) return []
    // A reassignment may have removed the elected replica since: its successor holds its log.
    const leader = state.replicas.includes(verdict.leader) ? verdict.leader : knownLeader(state.leader)
    return leader === null ? [] : [{ planned, leader, state }]
  })
}

/**
 * Works the losses out from the new leaders' logs. Once for all batches: a request names the partitions of
 * many. Never rejects: the elections are made, a log that cannot be read now takes nothing from that.
 */
export async function measureLosses(run: Run, elected: readonly Elected[], batch: number): Promise<Losses> {
  const losses = new Map<string, number>()
  if (elected.length === 0) return losses
  enterPhase(run, 'verify', batch)
  try {
    for (const some of chunks(elected, MEASURED_AT_ONCE)) await measureSome(run, some, losses)
  } catch (error) {
    run.emit({ type: 'notice', text: `the losses could not be measured: ${errorText(error)}` })
  }
  return losses
}

export function withLosses(outcomes: readonly PartitionOutcome[], losses: Losses): PartitionOutcome[] {
  return outcomes.map((outcome) => {
    const measured = losses.get(partitionName(outcome))
    return measured === undefined ? outcome : { ...outcome, loss: { ...outcome.loss, measured } }
  })
}

async function measureSome(run: Run, elected: readonly Elected[], losses: Map<string, number>): Promise<void> {
  // Narrowed to the leader: the other logs are being truncated to it now, and prove nothing any more.
  const evidences = await run.cluster.readReplicaLogs(
    elected.map(({ state, leader }) => ({ ...state, replicas: [leader] })),
    {
      durationMs: run.options.recoveryDurationMs,
      history: true,
      placements: false,
      expected: elected.map(({ planned }) => planned.evidence),
      onProgress: ({ answered, failed, asked }) =>
        run.emit({ type: 'progress', done: answered + failed, total: asked }),
    },
  )
  const byName = new Map(evidences.map((evidence) => [partitionName(evidence.state), evidence]))
  for (const { planned, leader } of elected) {
    const name = partitionName(planned)
    const log = byName.get(name)?.replicas.find(({ broker }) => broker === leader)
    const loss = log?.kind === 'read' ? measuredLoss(planned.evidence, log) : null
    if (loss !== null) losses.set(name, loss)
  }
}

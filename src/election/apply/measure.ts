import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import {
  diskLogsOf,
  distinctOffsets,
  lackedElsewhere,
  lossOf,
  lossOnDisk,
  rangesOfDroppedEpochs,
} from '../../kafka/replication/loss.js'
import { type EpochHistory, hasUnknownEpochs } from '../../kafka/replication/truncation.js'
import { chunks } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Candidate } from './candidate.js'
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

/**
 * What the election cost: distinct (epoch, offset) that replicas held before and that the new leader did not have when it took
 * over. `leaderAfter` was read after the election, with its history. Counts over the replicas that were read before, so it is
 * a lower bound, as the plan's `atLeast` is.
 *
 * Null: it cannot be measured, since a log has records without epochs.
 */
export function measuredLoss(before: PartitionEvidence, leaderAfter: ReplicaLog): number | null {
  const logsBefore = before.replicas.flatMap((replica) => reportedLog(replica) ?? [])
  const own = logsBefore.find(({ broker }) => broker === leaderAfter.broker)
  const { leaderEpoch } = before.state
  const reported = asItTookOver(leaderAfter, leaderEpoch, own)
  if (reported === null) return null
  const dropped = own === undefined ? [] : rangesOfDroppedEpochs(own, leaderAfter, leaderEpoch)
  const restored = dropped.flatMap(({ epoch, from }) => (epoch === null ? [] : { epoch, startOffset: from }))
  const takenOver = { ...reported, epochs: reported.epochs.concat(restored) }
  const losses = logsBefore.map((log) => lossOf(takenOver, log))
  if (losses.some(({ offsets }) => offsets === null)) return null
  // A disk that cannot be compared whole adds what it can: the plan's loss marks the sum as a lower bound.
  const onDisks = diskLogsOf(before).map((disk) => lossOnDisk(takenOver, disk))
  return distinctOffsets(
    [...losses, ...onDisks].flatMap(({ ranges }) => ranges).concat(lackedElsewhere(takenOver, before)),
  )
}

/** The leader's log as it was at the election, freed of what it wrote or deleted since. Null: not known any more. */
function asItTookOver(
  after: ReplicaLog,
  leaderEpochBefore: number,
  before: ReplicaLog | undefined,
): EpochHistory | null {
  if (hasUnknownEpochs(after)) return null
  const ownFirst = after.epochs.find(({ epoch }) => epoch > leaderEpochBefore)
  const history = after.epochs.filter(({ epoch }) => epoch <= leaderEpochBefore)
  const logEndOffset = ownFirst?.startOffset ?? after.logEndOffset
  // Retention after the election is no loss by the election: what it had before still counts as had.
  const deletedSince = before !== undefined && before.logStartOffset < after.logStartOffset ? before : undefined
  if (deletedSince === undefined) return { logStartOffset: after.logStartOffset, logEndOffset, epochs: history }
  // Whether it was emptied before it took over, or all of its old records were deleted since, cannot be told apart.
  if (history.length === 0) return null
  const older = deletedSince.epochs.filter(({ epoch }) => !history.some((entry) => entry.epoch === epoch))
  const firstKept = history[0]?.epoch ?? 0
  const rewritten = deletedSince.epochs.find(({ epoch }) => epoch === firstKept)
  return {
    logStartOffset: deletedSince.logStartOffset,
    logEndOffset,
    epochs: [
      ...older.filter(({ epoch }) => epoch < firstKept),
      // Retention moved the first entry to the log start (measured); its old start is in what was read before.
      ...history.map((entry) => (entry.epoch === firstKept && rewritten ? rewritten : entry)),
    ],
  }
}

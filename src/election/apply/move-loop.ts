import {
  type Cluster,
  PARTITIONS_PER_WRITE,
  type PartitionAnswer,
  type PendingMove,
} from '../../kafka/cluster/cluster.js'
import {
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
  topicPartitionOf,
} from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { chunks } from '../../lib/groups.js'
import { delayBeforeRetry, LOOK_AGAIN, STEP_RETRIES } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import { type FreshStates, readStates } from './reading.js'
import { sameMembers, sameOrder } from './restore-guard.js'
import { sendWrite, type WriteResult } from './write.js'

export interface ReplicaMove extends TopicPartition {
  readonly topicId: string | null
  /** All replicas that the partition had when the move was previewed, those of a pending reassignment included. */
  readonly from: readonly number[]
  readonly to: readonly number[]
  /**
   * The target of the reassignment that was pending when the move was planned, or else the assignment. If it is given
   * and the partition has another target by now, the move fails, so that it overwrites no other client's reassignment.
   */
  readonly replaces?: readonly number[]
}

export interface MoveOptions {
  readonly clusterId: string
  /** The time limit for each request, and for its effect to appear in the metadata. */
  readonly timeoutMs: number
  /** Once this is aborted, the current batch is finished and no further one begins. */
  readonly stop: AbortSignal | null
  /** Called with the number of partitions that have their result. */
  readonly onProgress?: (done: number) => void
}

/** `problem` is null if the move has succeeded. */
export type MoveResult = TopicPartition & { readonly problem: string | null }
export type ClusterToMove = Pick<Cluster, 'readPartitions' | 'pendingMoves' | 'reorder' | 'cancelMoves' | 'elect'>

type Write = 'reassignment' | 'cancellation' | 'election' | 'preferred election'
/** The write that a partition needs next, or its result. */
export type NextWrite = Write | { readonly problem: string | null }

/** A move together with the current state of its partition. */
export interface MoveView {
  readonly move: ReplicaMove
  readonly state: PartitionState
  readonly pending: PendingMove | undefined
  readonly brokers: FreshStates['brokers']
  /** Whether the controller has `to` as the target of a reassignment, or as the assignment. */
  readonly taken: boolean
  /** The last write for this partition, if the controller accepted it. */
  readonly accepted: Write | null
}

/** Reads what it needs about a batch, and returns the function that chooses each partition's next write. */
export type MoveRule = (batch: readonly ReplicaMove[]) => Promise<(view: MoveView) => NextWrite>

interface Progress {
  readonly move: ReplicaMove
  last: { readonly write: Write; readonly result: WriteResult; readonly at: number } | null
  writes: number
  failures: number
}

/** The longest path has five writes; more mean that another client is undoing them. */
const MAX_WRITES = 5 + STEP_RETRIES.retries

/**
 * Changes the replicas or leaders of partitions, in batches. It reads a batch's states, asks `rule` for each
 * partition's next write, sends one request, and repeats that until each move has a result. Each write follows from the
 * state that was read right before it, so a killed run can be repeated. Never rejects.
 */
export async function runMoves(
  cluster: ClusterToMove,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
  rule: MoveRule,
): Promise<readonly MoveResult[]> {
  const problems = new Map<ReplicaMove, string | null>()
  let unfinished = 'not attempted: the run was stopped'
  try {
    for (const batch of chunks(moves, PARTITIONS_PER_WRITE)) {
      if (options.stop?.aborted === true) break
      await runBatch(cluster, batch, options, await rule(batch), problems)
    }
  } catch (error) {
    unfinished = `not finished: ${errorText(error)}`
  }
  return moves.map((move) => {
    const problem = problems.get(move)
    return { topic: move.topic, partition: move.partition, problem: problem === undefined ? unfinished : problem }
  })
}

async function runBatch(
  cluster: ClusterToMove,
  batch: readonly ReplicaMove[],
  options: MoveOptions,
  next: (view: MoveView) => NextWrite,
  problems: Map<ReplicaMove, string | null>,
): Promise<void> {
  let open = batch.map((move): Progress => ({ move, last: null, writes: 0, failures: 0 }))
  for (let look = 1; open.length > 0; look += 1) {
    const partitions = open.map(({ move }) => move)
    const reading = await readStates(cluster, partitions, options.clusterId, systemClock, STEP_RETRIES)
    const ready: Progress[] = []
    let write: Write | null = null
    for (const one of open) {
      const view = viewOf(one, reading)
      const step = paced(one, typeof view === 'string' ? { problem: view } : next(view), options.timeoutMs)
      if (typeof step === 'object') problems.set(one.move, step.problem)
      else if (step !== 'wait') write ??= step
      // One request is sent for each read, so partitions that need another kind of write wait for the next read.
      if (step === write) ready.push(one)
    }
    if (partitions.some((move) => problems.has(move))) options.onProgress?.(problems.size)
    open = open.filter(({ move }) => !problems.has(move))
    if (write !== null) await send(cluster, write, ready, options.timeoutMs)
    else if (open.length > 0) await systemClock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
  }
}

/** Returns the view of a move, or the reason why nothing more may be sent for it. */
function viewOf({ move, last }: Progress, reading: FreshStates): MoveView | string {
  const name = partitionName(move)
  const { from, to } = move
  if (to.length === 0 || new Set(to).size < to.length) return `[${to.join(', ')}] is not a valid assignment`
  const state = reading.states.get(name)
  if (state === undefined) return reading.missing.get(name)?.text ?? 'its state was not reported'
  if (!sameTopic(move, state.topicId)) return 'the topic was deleted and created again'
  const pending = reading.reassigning.get(name)
  const taken = sameOrder(pending?.target ?? state.replicas, to)
  const expected =
    last === null && !taken
      ? sameMembers(state.replicas, from)
      : state.replicas.every((id) => from.includes(id) || to.includes(id))
  if (!expected) return `its replicas were [${from.join(', ')}], and are [${state.replicas.join(', ')}] now`
  const target = pending?.target ?? state.replicas
  if (last === null && !taken && move.replaces !== undefined && !sameMembers(target, move.replaces))
    return `someone else is reassigning it to [${target.join(', ')}]`
  const accepted = last !== null && isAccepted(last.result) ? last.write : null
  return { move, state, pending, brokers: reading.brokers, taken, accepted }
}

/** Delays a repeated write until the earlier one has had time to take effect, or the retry backoff has passed. */
function paced({ last, writes, failures }: Progress, step: NextWrite, timeoutMs: number): NextWrite | 'wait' {
  if (typeof step === 'object') return step
  if (last?.write === step) {
    const { result } = last
    const elapsedMs = systemClock.monotonicMs() - last.at
    if (isAccepted(result)) {
      return elapsedMs < timeoutMs ? 'wait' : { problem: `Kafka accepted the ${step}, but it does not show` }
    }
    if (result.kind === 'refused' || failures > STEP_RETRIES.retries) {
      const outcome = result.kind === 'unsure' ? 'had no clear answer, and may still take effect' : 'failed'
      return { problem: `the ${step} ${outcome}: ${result.text}` }
    }
    if (elapsedMs < delayBeforeRetry(STEP_RETRIES, failures)) return 'wait'
  }
  return writes < MAX_WRITES ? step : { problem: 'its assignment keeps changing: another client may be reassigning it' }
}

function isAccepted({ kind, code }: WriteResult): boolean {
  return kind === 'done' || code === 'ELECTION_NOT_NEEDED'
}

async function send(
  cluster: ClusterToMove,
  write: Write,
  ready: readonly Progress[],
  timeoutMs: number,
): Promise<void> {
  const moves = ready.map(({ move }) => move)
  const resultFor = await sendWrite(() => request(cluster, write, moves, timeoutMs))
  for (const one of ready) {
    const result = resultFor(one.move)
    one.last = { write, result, at: systemClock.monotonicMs() }
    one.writes += 1
    if (!isAccepted(result)) one.failures += 1
  }
}

function request(
  cluster: ClusterToMove,
  write: Write,
  moves: readonly ReplicaMove[],
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  if (write === 'election')
    return cluster.elect({ kind: 'unclean', partitions: moves.map(topicPartitionOf) }, timeoutMs)
  if (write === 'preferred election')
    return cluster.elect({ kind: 'preferred', partitions: moves.map(topicPartitionOf) }, timeoutMs)
  if (write === 'cancellation') return cluster.cancelMoves(moves, timeoutMs)
  return cluster.reorder(
    moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to, resizes: true })),
    timeoutMs,
  )
}

import type { PartitionsRead } from '../../kafka/cluster/cluster.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { delayBeforeRetry, LOOK_AGAIN } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { JournalledOrder } from '../journal/entry.js'
import { nextStep, type OrderResult, type OrderToRestore, type Pending, type RestoreDeps } from './order-to-restore.js'
import type { OrdersOfCluster } from './ports.js'
import { ClusterLostError, type FreshStates, readStates } from './reading.js'
import { reassignmentJson, requestFor } from './restore-guard.js'
import { sendWrite, type WriteResult } from './write.js'

export interface RestoreResults {
  /** One result for each order, keyed by partitionName. */
  readonly results: ReadonlyMap<string, OrderResult>
  /** The last state that was read of each partition. */
  readonly states: ReadonlyMap<string, PartitionState>
}

/**
 * Restores the original replica orders of at most 1,000 partitions, and polls until the metadata shows them. Each write
 * is checked against a read right before it. The caller must have journalled the first attempt. A failure of the
 * cluster becomes a result, never a rejection.
 */
export async function restoreAssignments(items: readonly OrderToRestore[], deps: RestoreDeps): Promise<RestoreResults> {
  const { clock, policy } = deps
  const results = new Map<string, OrderResult>()
  const states = new Map<string, PartitionState>()
  let pending: Pending[] = items.map((item) => ({
    name: partitionName(item.order),
    item,
    seen: false,
    sends: 0,
    announced: true,
    mayComeLate: false,
    answered: false,
    waitUntil: clock.monotonicMs() + deps.visibleWithinMs,
    lateRestoreUntil: item.lateRestoreUntil,
    newest: null,
    lastShown: clock.monotonicMs(),
    lastProblem: null,
    othersOrder: item.othersOrder,
  }))
  let failures = 0
  for (let look = 1; pending.length > 0; look += 1) {
    const reading = await readOrLost(pending, deps, states)
    if (reading instanceof ClusterLostError) {
      for (const { name } of pending) results.set(name, { kind: 'open', reason: reading.message })
      break
    }
    const ready: Pending[] = []
    pending = pending.filter((one) => {
      const step = nextStep(one, reading, deps)
      if (step === 'send') ready.push(one)
      if (step === 'send' || step === 'look') return true
      results.set(one.name, step)
      return false
    })
    const announced = ready.filter((one) => one.announced)
    const again = ready.filter((one) => !one.announced)
    if (announced.length > 0) failures = (await send(announced, deps, results)) ? 0 : failures + 1
    if (again.length > 0) {
      // A retry is journalled now and sent in the next round, so that a read comes between the journal and the write.
      await deps.announceAgain(again.map(({ item }) => item.order))
      for (const one of again) one.announced = true
    }
    pending = pending.filter(({ name }) => !results.has(name))
    if (pending.length > again.length) {
      await clock.sleep(
        Math.max(delayBeforeRetry(LOOK_AGAIN, look), failures > 0 ? delayBeforeRetry(policy, failures) : 0),
      )
    }
  }
  return { results, states }
}

/** @param seen collects the partition states, even if listing the reassignments fails afterwards */
async function readOrLost(
  pending: readonly Pending[],
  deps: RestoreDeps,
  seen: Map<string, PartitionState>,
): Promise<FreshStates | ClusterLostError> {
  try {
    const partitions = pending.map(({ item }) => item.order)
    const reads: Pick<OrdersOfCluster, 'readPartitions' | 'pendingMoves'> = {
      async readPartitions(some) {
        const read = await readWithElrIfLeaderless(deps.cluster, some)
        if (read.clusterId === deps.clusterId) for (const state of read.found) seen.set(partitionName(state), state)
        return read
      },
      pendingMoves: (some) => deps.cluster.pendingMoves(some),
    }
    return await readStates(reads, partitions, deps.clusterId, deps.clock, deps.policy)
  } catch (error) {
    if (error instanceof ClusterLostError) return error
    return new ClusterLostError(errorText(error), { cause: error })
  }
}

/**
 * Reads the ELR only if a partition is offline, where it decides which replica a write would elect. A read without the
 * ELR takes one request for any number of topics.
 */
async function readWithElrIfLeaderless(
  cluster: OrdersOfCluster,
  partitions: readonly TopicPartition[],
): Promise<PartitionsRead> {
  const read = await cluster.readPartitions(partitions, { elr: false })
  return read.found.some(({ leader }) => leader === null) ? cluster.readPartitions(partitions) : read
}

/** Sends the original orders, and returns whether no partition had a transient failure. */
async function send(ready: readonly Pending[], deps: RestoreDeps, results: Map<string, OrderResult>): Promise<boolean> {
  const orders = ready.map(({ item }) => requestFor(item.order, 'original'))
  deps.onRequest(orders.length)
  const resultFor = await sendWrite(() => deps.cluster.reorder(orders, deps.requestTimeoutMs))
  let good = true
  for (const one of ready) {
    const result = resultFor(one.item.order)
    if (result.kind === 'refused') {
      results.set(one.name, asRefused(one.item.order, result))
      continue
    }
    // After a retry, an earlier unanswered request may still be applied later. With only one request there is no such
    // doubt: it has been applied once the original order appears.
    if (one.mayComeLate) one.lateRestoreUntil = deps.clock.monotonicMs() + deps.lateWriteMs
    one.mayComeLate ||= result.kind === 'unsure'
    one.sends += 1
    one.announced = false
    one.answered = result.kind === 'done'
    one.waitUntil = deps.clock.monotonicMs() + deps.visibleWithinMs
    if (!one.answered) {
      good = false
      one.lastProblem = `restoring it failed: ${result.text}`
    }
  }
  return good
}

/**
 * A missing permission can be granted, so these errors keep the journal open. Any other refusal is permanent, and an
 * open journal would block every later run.
 */
const PERMISSION_ERRORS = new Set(['CLUSTER_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'])

function asRefused(order: JournalledOrder, { code, text }: WriteResult): OrderResult {
  const reason = `restoring it was refused: ${text ?? ''}`
  if (code !== null && PERMISSION_ERRORS.has(code)) return { kind: 'open', reason }
  return { kind: 'left', reason, stands: true, reassignmentJson: reassignmentJson([order]) }
}

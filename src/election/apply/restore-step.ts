import { topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import type { Candidate } from './candidate.js'
import type { OrderResult, OrderToRestore, Reordering } from './order-to-restore.js'
import { type RestoreResults, restoreAssignments } from './restore-assignments.js'
import { reassignmentJson } from './restore-guard.js'
import { enterPhase, noteInJournal, type Run } from './run.js'

/**
 * Restores the original replica orders of a batch, even where the election failed, and journals each result. Never
 * rejects. It continues if the journal cannot be written, because the original orders are already in it.
 */
export async function restoreStep(run: Run, candidates: readonly Candidate[], batch: number): Promise<RestoreResults> {
  const results = new Map<string, OrderResult>()
  const changed: { readonly candidate: Candidate; readonly reordering: Reordering }[] = []
  for (const candidate of candidates) {
    const { reordering } = candidate
    if (reordering === null) continue
    if (candidate.touched) changed.push({ candidate, reordering })
    else results.set(candidate.name, { kind: 'original', restored: false })
  }
  if (changed.length > 0) enterPhase(run, 'restore', batch)
  const put = changed.length > 0 ? await restoreChanged(run, changed) : { results, states: new Map() }
  for (const [name, result] of put.results) results.set(name, result)
  await noteResults(run, candidates, results)
  return { results, states: put.states }
}

async function restoreChanged(
  run: Run,
  changed: readonly { readonly candidate: Candidate; readonly reordering: Reordering }[],
): Promise<RestoreResults> {
  await noteInJournal(run, {
    type: 'about-to-put-back',
    partitions: changed.map((one) => topicPartitionOf(one.candidate)),
  })
  const items = changed.map(({ candidate, reordering }) => {
    const { journalled: order, reorderings, lateReorderingUntil, lateElectionUntil, hasLeader, othersOrder } = candidate
    return {
      order,
      reordering,
      reorderedOnce: reorderings <= 1,
      lateReorderingUntil,
      lateElectionUntil,
      lateRestoreUntil: 0,
      hasLeader,
      othersOrder,
    }
  })
  reportWait(run, items)
  return restoreAssignments(items, {
    cluster: run.cluster,
    clusterId: run.plan.clusterId,
    clock: run.ports.clock,
    policy: run.policy,
    visibleWithinMs: run.visibleWithinMs,
    requestTimeoutMs: run.options.requestTimeoutMs,
    lateWriteMs: run.lateWriteMs,
    topicConfigs: run.options.context.topicConfigs,
    ifNeverSeen: 'open',
    onRequest: (partitions) => run.emit({ type: 'request', purpose: 'restore', partitions }),
    ifElectionMayCome: 'open',
    ifOthersReordered: 'keep',
    announceAgain: (orders) =>
      noteInJournal(run, { type: 'about-to-put-back', partitions: orders.map(topicPartitionOf) }),
  })
}

/** Announces the wait for a repeated re-ordering, whose earlier request may be applied after the order is restored. */
function reportWait(run: Run, items: readonly OrderToRestore[]): void {
  const until = Math.max(...items.map((item) => (item.reorderedOnce ? 0 : item.lateReorderingUntil)))
  const leftMs = until - run.ports.clock.monotonicMs()
  if (leftMs <= 0) return
  const text = `waiting up to ${Math.ceil(leftMs / 1000)} s: a re-ordering that had no answer may still take effect`
  run.emit({ type: 'notice', text })
}

async function noteResults(
  run: Run,
  candidates: readonly Candidate[],
  results: ReadonlyMap<string, OrderResult>,
): Promise<void> {
  const back: Candidate[] = []
  const left: { topic: string; partition: number; reason: string; stands: boolean }[] = []
  for (const candidate of candidates) {
    const result = results.get(candidate.name)
    const { topic, partition } = candidate
    if (result?.kind === 'original') {
      back.push(candidate)
      const { replaced: replicas } = result
      if (replicas !== undefined) {
        const json = reassignmentJson([{ topic, partition, original: replicas }])
        run.ordersReplaced.push({ topic, partition, replicas, reassignmentJson: json })
      }
    }
    if (result?.kind === 'gone') left.push({ topic, partition, reason: result.reason, stands: false })
    if (result?.kind !== 'left') continue
    const { kind: _, ...order } = result
    left.push({ topic, partition, reason: order.reason, stands: order.stands })
    run.ordersLeft.push({ topic, partition, ...order })
  }
  if (back.length > 0) await noteInJournal(run, { type: 'put-back', partitions: back.map(topicPartitionOf) })
  if (left.length > 0) await noteInJournal(run, { type: 'left', partitions: left })
}

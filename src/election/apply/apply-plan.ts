import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import { refuseOtherCluster } from '../../assessment/saved-plan.js'
import { type PartitionState, partitionName, topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import { chunks } from '../../lib/groups.js'
import { RefusedError } from '../../lib/refused.js'
import { electionRetries, LATE_WRITE_MS } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import { readOnlyText } from '../../lib/text/wording.js'
import { type Journal, startJournal } from '../journal/journal.js'
import { runBatch } from './batch.js'
import type {
  OrderLeft,
  OrderReplaced,
  PartitionOutcome,
  PhaseBegun,
  RecoveryEvent,
  RecoveryReport,
} from './outcome.js'
import { outcomeNotAttempted, outcomeOfSkipped } from './partition-outcome.js'
import {
  type ApplyOptions,
  type ApplyPorts,
  type ClusterToRecover,
  DEFAULT_VISIBLE_WITHIN_MS,
  MAX_BATCH,
} from './ports.js'
import { reportOf } from './report.js'
import type { Run } from './run.js'

/**
 * Applies a plan, and reports one outcome for each of its partitions, planned or skipped. It never rejects once a write
 * has been sent, and it ignores errors that `emit` throws.
 *
 * @throws RefusedError, or RequestFailedError if the cluster does not answer; both only before the first write
 */
export async function runPlan(
  cluster: ClusterToRecover,
  plan: Plan,
  ports: ApplyPorts,
  options: ApplyOptions,
  emit: (event: RecoveryEvent) => void,
): Promise<RecoveryReport> {
  const started = ports.clock.monotonicMs()
  let requests = 0
  const phases: PhaseBegun[] = []
  const publish = (event: RecoveryEvent) => {
    if (event.type === 'request') requests += 1
    if (event.type === 'phase') phases.push({ phase: event.phase, batch: event.batch, at: ports.clock.now() })
    try {
      emit(event)
    } catch {
      // A failing front end must not abort the run and leave assignments re-ordered.
    }
  }
  const outcomes: PartitionOutcome[] = []
  const finishOutcomes = (some: readonly PartitionOutcome[]) => {
    for (const outcome of some) {
      outcomes.push(outcome)
      publish({ type: 'outcome', outcome })
    }
  }
  const batches = batchesOf(plan, options)
  const journal = await openFor(cluster, plan, ports, options)
  const total = plan.partitions.length + plan.skipped.length
  publish({ type: 'started', total, batches: batches.length, batchSize: batches[0]?.length ?? 0 })
  const states = await statesNow(cluster, plan)
  finishOutcomes(plan.skipped.map((skipped) => outcomeOfSkipped(skipped, states.get(partitionName(skipped)))))
  const ordersLeft: OrderLeft[] = []
  const ordersReplaced: OrderReplaced[] = []
  let openJournal: string | null = null
  if (journal !== null) {
    const run: Run = {
      cluster,
      plan,
      ports,
      options,
      policy: electionRetries(options.electionAttempts),
      visibleWithinMs: options.visibleWithinMs ?? DEFAULT_VISIBLE_WITHIN_MS,
      lateWriteMs: options.lateWriteMs ?? LATE_WRITE_MS,
      journal,
      batches: batches.length,
      stopReason: () => stopReasonOf(options, ports.clock.monotonicMs() - started),
      emit: publish,
      ordersLeft,
      ordersReplaced,
    }
    openJournal = await finishJournal(run, await runBatches(run, batches, finishOutcomes))
  }
  const durationMs = Math.round(ports.clock.monotonicMs() - started)
  const { clusterId } = plan
  const report = reportOf(outcomes, {
    clusterId,
    phases,
    durationMs,
    requests,
    ordersLeft,
    ordersReplaced,
    openJournal,
  })
  publish({ type: 'finished', report })
  return report
}

/** Reads the current state of the skipped partitions for the report. If that fails, the plan's states are used. */
async function statesNow(
  cluster: ClusterToRecover,
  { clusterId, skipped }: Plan,
): Promise<ReadonlyMap<string, PartitionState>> {
  if (skipped.length === 0) return new Map()
  const read = await cluster.readPartitions(skipped.map(topicPartitionOf), { elr: false }).catch(() => null)
  return new Map(read?.clusterId === clusterId ? read.found.map((state) => [partitionName(state), state]) : [])
}

function batchesOf({ partitions }: Plan, options: ApplyOptions): (readonly PlannedPartition[])[] {
  const size = Math.max(1, Math.min(options.batchSize ?? MAX_BATCH, MAX_BATCH))
  return [...chunks(partitions, size)]
}

/** Checks that the plan may be applied, and starts its journal. Returns null if the plan has nothing to write. */
async function openFor(
  cluster: ClusterToRecover,
  plan: Plan,
  ports: ApplyPorts,
  options: ApplyOptions,
): Promise<Journal | null> {
  refuseDuplicates(plan)
  const [first] = plan.partitions
  if (first === undefined) return null
  if (options.readOnly) throw new RefusedError('readOnly', readOnlyText('nothing is elected'))
  refuseOtherCluster(plan, await cluster.readPartitions([topicPartitionOf(first)]))
  const place = { ...ports.journals, now: () => ports.clock.now() }
  const bytes = estimatedBytes(plan.partitions)
  return startJournal(place, {
    purpose: 'apply',
    planId: plan.planId,
    clusterId: plan.clusterId,
    salvage: options.salvageFolder ?? null,
    bytes,
  })
}

function refuseDuplicates({ partitions, skipped }: Plan): void {
  const seen = new Set<string>()
  for (const partition of [...partitions, ...skipped]) {
    const name = partitionName(partition)
    if (seen.has(name))
      throw new RefusedError('malformedPlan', `the plan names ${name} twice: name each partition once`)
    seen.add(name)
  }
}

/**
 * An upper bound of the journal's size. A partition appears in up to seven entries, and JSON may need six bytes for
 * each character of its topic name.
 */
function estimatedBytes(partitions: readonly PlannedPartition[]): number {
  return partitions.reduce(
    (sum, { topic, electionOrder }) => sum + 7 * (6 * topic.length + 60) + 24 * electionOrder.length,
    8192,
  )
}

function stopReasonOf({ stop, timeLimitMs }: ApplyOptions, elapsedMs: number): ReturnType<Run['stopReason']> {
  if (stop?.aborted) return { code: 'stopped', text: 'not attempted: the run was stopped' }
  const isLate = timeLimitMs !== null && elapsedMs >= timeLimitMs
  return isLate ? { code: 'timeLimit', text: `the time limit of ${timeLimitMs} ms was reached first` } : null
}

/** @returns whether some replica order may not have been restored */
async function runBatches(
  run: Run,
  batches: readonly (readonly PlannedPartition[])[],
  finishOutcomes: (outcomes: readonly PartitionOutcome[]) => void,
): Promise<boolean> {
  let stop: { code: string; text: string } | null = null
  let ordersOpen = false
  for (const [index, batch] of batches.entries()) {
    if (stop === null) {
      stop = run.stopReason()
      if (stop !== null) run.emit({ type: 'stopping', reason: stop.text })
    }
    const why = stop
    if (why !== null) {
      finishOutcomes(batch.map((planned) => outcomeNotAttempted(planned, why)))
      continue
    }
    const result = await runBatch(run, batch, index + 1)
    finishOutcomes(result.outcomes)
    ordersOpen ||= result.ordersOpen
    if (result.lost !== null) {
      stop = { code: 'clusterLost', text: `not attempted, the cluster was lost: ${result.lost}` }
      run.emit({ type: 'stopping', reason: result.lost })
    } else if (run.journal.failure !== null && stop === null) {
      // Stop even if disk space returns, because a file cannot be trusted after a failed fsync.
      const text = `the journal ${run.journal.path} could not be written: ${run.journal.failure}`
      stop = { code: 'journal', text: `not attempted, the run stopped: ${text}` }
      if (index + 1 < batches.length) run.emit({ type: 'stopping', reason: text })
    }
  }
  return ordersOpen
}

/** Closes or suspends the journal. Returns its path if it stays open for `restore`. */
async function finishJournal({ journal, emit, ordersLeft }: Run, ordersOpen: boolean): Promise<string | null> {
  try {
    if (ordersOpen) await journal.suspend('some original orders may not be restored')
    else if (ordersLeft.some(({ stands }) => stands)) await journal.closeWithOrdersLeft()
    else await journal.close()
  } catch (error) {
    // The outcomes do not depend on this. The next run finds the open journal and reports it.
    emit({ type: 'notice', text: `the journal ${journal.path} could not be closed: ${errorText(error)}` })
  }
  return ordersOpen ? journal.path : null
}

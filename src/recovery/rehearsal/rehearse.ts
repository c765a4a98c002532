import type { Plan } from '../../assessment/plan/plan.js'
import { runPlan } from '../../election/apply/apply-plan.js'
import type { RecoveryEvent, RecoveryReport } from '../../election/apply/outcome.js'
import type { ApplyOptions } from '../../election/apply/ports.js'
import type { Capabilities, Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import { systemClock } from '../../lib/clock.js'
import { systemProcesses } from '../../lib/files/process-table.js'
import type { Scenario } from '../../simulator/scenario.js'
import { captureCluster } from './capture/scenario-of.js'
import { compareWithPlan, type RehearsedPartition } from './compare.js'
import { memoryJournals, type OpenCopy, openCopy } from './open-copy.js'
import { applyChanges, type ChangeResult, UnreadLogs } from './what-if/apply-change.js'
import type { Change } from './what-if/change.js'

export interface ElectionOnCopy extends Pick<ApplyOptions, 'context' | 'electionAttempts'> {
  readonly mode: Capabilities['mode']
  /** What is done to the copy after the election, one after the other. */
  readonly changes?: readonly Change[]
  readonly onEvent?: (event: RecoveryEvent) => void
}

export interface RehearsalOptions extends ElectionOnCopy {
  /** How long reading the logs of the real cluster may take. ms */
  readonly durationMs: number
  readonly onReading?: (progress: LogReadProgress) => void
}

export interface Rehearsal {
  /** Of the election on the copy. */
  readonly report: RecoveryReport
  /** Each partition of the plan, by topic and partition. */
  readonly partitions: readonly RehearsedPartition[]
  /** What each of them did. */
  readonly changes: readonly ChangeResult[]
}

/** On loopback; only a broker that was silent when it was captured takes so long. ms */
const COPY_DURATION_MS = 5_000
const COPY_REQUEST_TIMEOUT_MS = 5_000

/**
 * Copies the plan's partitions (with `changes` the whole cluster), as they are now, into the simulator, applies the plan there exactly as it would be applied to the real cluster, and compares what
 * happened with what the plan predicts. The real cluster is only read; no file is written.
 */
export async function rehearse(cluster: Cluster, plan: Plan, options: RehearsalOptions): Promise<Rehearsal> {
  const { changes = [] } = options
  const { scenario } = await captureCluster(cluster, {
    durationMs: options.durationMs,
    ...(changes.length === 0 ? { only: plan.partitions } : {}),
    ...(options.onReading ? { onProgress: options.onReading } : {}),
  })
  return rehearseOn(scenario, plan, options)
}

/** Applies the plan, then the changes, to a cluster that was captured before: the real one is not asked. `changes` want all of it captured. */
export async function rehearseOn(scenario: Scenario, plan: Plan, options: ElectionOnCopy): Promise<Rehearsal> {
  const unread = new UnreadLogs(scenario)
  // Returned, not awaited: so this call lets the scenario go, which takes as much memory as the copy of a large cluster.
  return rehearseOnCopy(await openCopy(scenario), unread, { ...plan, clusterId: scenario.clusterId }, options)
}

async function rehearseOnCopy(
  copy: OpenCopy,
  unread: UnreadLogs,
  plan: Plan,
  options: ElectionOnCopy,
): Promise<Rehearsal> {
  const { changes = [] } = options
  try {
    const before = copy.simulator.inspect()
    const planned = changes.length === 0 ? [] : plan.partitions
    const captured = planned.flatMap(({ topic, partition }) => before.partition(topic, partition) ?? [])
    const elected = await applyToCopy(copy, plan, options)
    const after = copy.simulator.inspect()
    for (const was of captured) {
      const now = after.partition(was.topic, was.partition)
      if (now !== null) unread.follow(was, now, null)
    }
    return { ...elected, changes: await applyChanges(copy, unread, changes) }
  } finally {
    await copy.close()
  }
}

async function applyToCopy(
  { cluster }: OpenCopy,
  plan: Plan,
  { context, mode, electionAttempts, onEvent }: ElectionOnCopy,
): Promise<Omit<Rehearsal, 'changes'>> {
  const report = await runPlan(
    cluster,
    plan,
    { journals: { storage: memoryJournals(), processes: systemProcesses }, clock: systemClock },
    {
      context,
      mode,
      electionAttempts,
      readOnly: false,
      recoveryDurationMs: COPY_DURATION_MS,
      requestTimeoutMs: COPY_REQUEST_TIMEOUT_MS,
      timeLimitMs: null,
      stop: null,
    },
    onEvent ?? (() => {}),
  )
  const after = await cluster.readPartitions(plan.partitions)
  return { report, partitions: compareWithPlan(plan, report, after.found) }
}

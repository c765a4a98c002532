import { randomUUID } from 'node:crypto'
import { type DiskLogs, NO_DISK_LOGS } from '../../assessment/comparison/disk-logs.js'
import { electionsBy, type MethodChoice } from '../../assessment/plan/election-method.js'
import { leadershipOf, NO_PLACEMENT } from '../../assessment/plan/equal-logs.js'
import { makePlan } from '../../assessment/plan/make-plan.js'
import type { Placement, Plan } from '../../assessment/plan/plan.js'
import { type LeaderChoice, skippedAsLed } from '../../assessment/plan/plan-partition.js'
import { allEmptyBrokers } from '../../incident/detectors/all-empty.js'
import type { SeenEmptyStorage } from '../../incident/detectors/remembered.js'
import { type Situation, toReadForSituation } from '../../incident/detectors/situation.js'
import { reportsReassignments } from '../../kafka/cluster/capabilities.js'
import type { Capabilities, Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import { takeSnapshot } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName } from '../../kafka/cluster/snapshot.js'
import type { AcceptableCode, PlanningContext, Strategy } from '../../kafka/replication/planning-context.js'
import { withSituation } from '../diagnosis/situation-warnings.js'
import { readSituation } from './read-situation.js'
import { type Selection, selectPartitions } from './select-partitions.js'

export interface PlanningOptions {
  /** A broker that has not reported its logs within this time is no candidate. ms */
  readonly durationMs: number
  readonly strategy: Strategy
  readonly method: MethodChoice
  readonly accepted: ReadonlySet<AcceptableCode>
  /** Which leaders suit best among equal logs; left out: none is preferred. */
  readonly placement?: Placement
  /** Leaders chosen by hand, by partitionName. */
  readonly choices?: ReadonlyMap<string, LeaderChoice>
  /** Read the logs of partitions that have a leader, too: to show them. */
  readonly readLed?: boolean
  /** Read the log directories, too: the steps can then use the plan's snapshot. */
  readonly logDirs?: boolean
  /** Left out: the plan rests on what brokers report now. */
  readonly recorded?: (snapshot: ClusterSnapshot) => Promise<RecordedLogs>
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** What the incident record adds to a reading. */
export interface RecordedLogs {
  /** Logs as they were at some earlier time: they save round trips. */
  readonly expected: readonly PartitionEvidence[]
  readonly diskLogs: DiskLogs
}

export const NOTHING_RECORDED: RecordedLogs = { expected: [], diskLogs: NO_DISK_LOGS }

/** A plan with what it was made from. */
export interface Planned {
  readonly plan: Plan
  readonly snapshot: ClusterSnapshot
  readonly capabilities: Capabilities
  readonly context: PlanningContext
}

/** With what has to be known of the rest of the cluster before it is applied. */
export interface PlannedRecovery extends Planned {
  readonly situation: Situation
}

/** planPartitions, with the situation of the whole cluster: alarms do not stop at the partitions that were chosen. */
export async function planRecovery(
  cluster: Cluster,
  selection: Selection,
  options: PlanningOptions & { readonly memory?: SeenEmptyStorage },
): Promise<PlannedRecovery> {
  const { evidences: known, ...planned } = await planPartitions(cluster, selection, options)
  const { plan, snapshot } = planned
  const situation = await readSituation(cluster, snapshot, { ...options, known })
  return { ...planned, plan: withSituation(plan, situation), situation }
}

/**
 * Reads the cluster, every replica's log of the selected partitions without a leader, and plans. Sends nothing that writes:
 * this is the dry run of everything.
 */
export async function planPartitions(
  cluster: Cluster,
  selection: Selection,
  options: PlanningOptions,
): Promise<Planned & { readonly evidences: readonly PartitionEvidence[] }> {
  const [snapshot, capabilities] = await Promise.all([
    takeSnapshot(cluster, options.logDirs === true),
    cluster.capabilities(),
  ])
  const { found, missing } = selectPartitions(selection, snapshot)
  const readLed = options.readLed === true
  const toRead = readLed ? found : found.filter(({ leader }) => leader === null)
  const led = readLed ? [] : found.filter(({ leader }) => leader !== null)
  const elections = electionsBy(options.method, capabilities)
  const selected = new Set(toRead.map(partitionName))
  const others = toReadForSituation(snapshot).filter((state) => !selected.has(partitionName(state)))
  const { expected, diskLogs } = (await options.recorded?.(snapshot)) ?? NOTHING_RECORDED
  const asked =
    toRead.length + others.length === 0
      ? Promise.resolve([new Set<string>(), []] as const)
      : Promise.all([
          // Else nothing is elected, and every election looks again.
          toRead.length > 0 && reportsReassignments(snapshot, capabilities)
            ? cluster.reassignments(toRead).catch(() => null)
            : new Set<string>(),
          // Those that decide the situation, too: whether every log of a broker is empty shows only in many.
          cluster.readReplicaLogs([...toRead, ...others], {
            durationMs: options.durationMs,
            history: true,
            expected,
            offlinePlacements: snapshot.offlinePlacements,
            ...(options.onProgress ? { onProgress: options.onProgress } : {}),
          }),
        ])
  const [first, evidences] = await asked
  // Reading logs that ran out of its time closes the connection that both share: asked again, now without it.
  const reassigning = first ?? (await cluster.reassignments(toRead))
  const brokers = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  const context: PlanningContext = {
    elections,
    strategy: options.strategy,
    brokers,
    accepted: options.accepted,
    reassigning,
    topicConfigs: snapshot.topicConfigs,
    internalTopics: snapshot.internalTopics,
    emptyBrokers: new Set(allEmptyBrokers(evidences, snapshot.partitions, brokers).keys()),
  }
  const plan = makePlan({
    clusterId: snapshot.clusterId,
    evidences: evidences.filter(({ state }) => selected.has(partitionName(state))).map(diskLogs),
    skippedAlready: [
      ...missing,
      ...led.flatMap((one) =>
        one.leader === null ? [] : [skippedAsLed(one, one.leader, options.choices?.get(partitionName(one)))],
      ),
    ],
    context,
    now: new Date(),
    planId: randomUUID(),
    spread: { ...leadershipOf(snapshot), placement: options.placement ?? NO_PLACEMENT },
    ...(options.choices ? { choices: options.choices } : {}),
  })
  return { plan, snapshot, capabilities, context, evidences }
}

import { diskLogsIn } from '../../assessment/comparison/disk-logs.js'
import { isLedAsWanted, type Plan } from '../../assessment/plan/plan.js'
import { loadIncident, recordedLogs } from '../../incident/incident-stores.js'
import { takeSnapshot } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../../kafka/replication/planning-context.js'
import { viewIsOld } from '../../kafka/replication/reachability.js'
import { withSituation } from '../../recovery/diagnosis/situation-warnings.js'
import type { LiveGuide } from '../../recovery/guide/read-guide.js'
import { planInSituation, refuseOtherCluster } from '../../recovery/use-cases/plan-from-file.js'
import {
  NOTHING_RECORDED,
  type PlannedRecovery,
  type PlanningOptions,
  planPartitions,
  type RecordedLogs,
} from '../../recovery/use-cases/plan-recovery.js'
import type { Selection } from '../../recovery/use-cases/select-partitions.js'
import { noteProblems } from '../../views/text/noted.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import type { Connected } from './connected.js'
import { guideFor, guidePortsOf } from './guide-session.js'
import { startProgress } from './progress.js'

type Further = Pick<PlanningOptions, 'choices' | 'readLed' | 'placement'>

export function planningOptions(options: RecoveryOptions): PlanningOptions {
  return {
    durationMs: options.recoveryDurationMs,
    strategy: options.strategy,
    method: options.electionMethod,
    // The other codes change no plan: they are asked for when it is applied.
    accepted: new Set(ACCEPTABLE_CODES.filter((code) => options.accept?.includes(code) === true)),
  }
}

/** What the incident record adds to a plan. Never rejects: a damaged record is reported with the steps. */
export async function recordedFor(connected: Connected, snapshot: ClusterSnapshot): Promise<RecordedLogs> {
  const incident = await loadIncident(guidePortsOf(connected), snapshot.clusterId).catch(() => null)
  if (incident === null) return NOTHING_RECORDED
  return { expected: recordedLogs(incident.progress), diskLogs: diskLogsIn(incident, snapshot) }
}

/** A plan with the steps of the whole cluster, from one reading. */
export interface GuidedPlan extends PlannedRecovery {
  readonly guide: LiveGuide
}

/** Plans with the command line's options, its progress on stderr; a signal ends it. */
export async function planFor(
  context: CommandContext,
  connected: Connected,
  selection: Selection,
  options: RecoveryOptions,
  further: Further = {},
): Promise<GuidedPlan> {
  const progress = startProgress(context.output)
  const planning: PlanningOptions = {
    ...planningOptions(options),
    ...further,
    logDirs: true,
    recorded: (snapshot) => recordedFor(connected, snapshot),
    onProgress: progress.readingLogs,
  }
  const read = async (): Promise<GuidedPlan> => {
    const { evidences: known, ...made } = await planPartitions(connected.cluster, selection, planning)
    const { snapshot, capabilities } = made
    const guide = await guideFor(connected, { durationMs: planning.durationMs, snapshot, capabilities, known })
    return { ...made, plan: withSituation(made.plan, guide.situation), situation: guide.situation, guide }
  }
  const planned = await context.interruption.whileReading(read()).finally(progress.stop)
  noteProblems(context.output, planned.snapshot.problems)
  const old = viewIsOld(planned.snapshot)
  if (old !== null) context.output.note(`warning: ${old}. Other partitions may be offline than those that are listed`)
  return planned
}

/** Takes up a saved plan, as planFromFile does. Its evidence may be old, so the steps read the logs as they are now. */
export async function savedPlanFor(
  { interruption }: CommandContext,
  connected: Connected,
  saved: Plan,
  { durationMs, method, accepted }: Pick<PlanningOptions, 'durationMs' | 'method' | 'accepted'>,
): Promise<GuidedPlan> {
  const { cluster } = connected
  const [snapshot, capabilities] = await interruption.whileReading(
    Promise.all([takeSnapshot(cluster, true), cluster.capabilities()]),
  )
  refuseOtherCluster(saved, snapshot)
  const expected = saved.partitions.map(({ evidence }) => evidence)
  const guide = await interruption.whileReading(guideFor(connected, { durationMs, snapshot, capabilities, expected }))
  return { ...planInSituation(saved, { snapshot, capabilities, situation: guide.situation }, method, accepted), guide }
}

/** As exitOfPlan; and 1 where the metadata may be old: what is not in the plan may still be offline. */
export function exitOfPlanned({ plan, snapshot }: Pick<PlannedRecovery, 'plan' | 'snapshot'>): number {
  return viewIsOld(snapshot) === null ? exitOfPlan(plan) : EXIT.failed
}

/** 0 if every partition asked for is planned or has a leader: the one that was chosen by hand, where one was. */
export function exitOfPlan({ skipped }: Plan): number {
  return skipped.every(isLedAsWanted) ? EXIT.done : EXIT.failed
}

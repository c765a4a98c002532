import { isLedAsWanted, type Plan } from '../../assessment/plan/plan.js'
import type { Selection } from '../../assessment/plan/select-partitions.js'
import type { Planned } from '../../assessment/plan-of.js'
import { ACCEPTABLE_CODES } from '../../kafka/replication/planning-context.js'
import { viewIsOld } from '../../kafka/replication/reachability.js'
import { type PlanningOptions, readPlan, readSavedPlan } from '../../recovery/read-plan.js'
import { noteProblems } from '../../views/text/noted.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import type { Connected } from './connected.js'
import { guidePortsOf } from './guide-session.js'
import { startProgress } from './progress.js'

export function planningOptions(options: RecoveryOptions): PlanningOptions {
  return {
    durationMs: options.recoveryDurationMs,
    strategy: options.strategy,
    method: options.electionMethod,
    // The other codes change no plan: they are asked for when it is applied.
    accepted: new Set(ACCEPTABLE_CODES.filter((code) => options.accept?.includes(code) === true)),
  }
}

/** Plans with the command line's options, its progress on stderr; a signal ends it. */
export async function planFor(
  context: CommandContext,
  connected: Connected,
  selection: Selection,
  options: RecoveryOptions,
  overrides: Pick<PlanningOptions, 'choices' | 'readLed' | 'placement'> = {},
): Promise<Planned> {
  const progress = startProgress(context.output)
  const planning = { ...planningOptions(options), ...overrides, onProgress: progress.readingLogs }
  const planned = await context.interruption
    .whileReading(readPlan(connected.cluster, guidePortsOf(connected), selection, planning))
    .finally(progress.stop)
  noteProblems(context.output, planned.snapshot.problems)
  const old = viewIsOld(planned.snapshot)
  if (old !== null) context.output.note(`warning: ${old}. Other partitions may be offline than those that are listed`)
  return planned
}

export function savedPlanFor(
  { interruption }: CommandContext,
  connected: Connected,
  saved: Plan,
  options: PlanningOptions,
): Promise<Planned> {
  return interruption.whileReading(readSavedPlan(connected.cluster, guidePortsOf(connected), saved, options))
}

/** As exitOfPlan; and 1 where the metadata may be old: what is not in the plan may still be offline. */
export function exitOfPlanned({ plan, snapshot }: Pick<Planned, 'plan' | 'snapshot'>): number {
  return viewIsOld(snapshot) === null ? exitOfPlan(plan) : EXIT.failed
}

/** 0 if every partition asked for is planned or has a leader: the one that was chosen by hand, where one was. */
export function exitOfPlan({ skipped }: Plan): number {
  return skipped.every(isLedAsWanted) ? EXIT.done : EXIT.failed
}

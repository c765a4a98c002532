import type { Plan } from '../../assessment/plan/plan.js'
import type { PartitionOutcome, PhaseBegun, RecoveryEvent, RecoveryPhase } from '../../election/apply/outcome.js'
import {
  afterThisBatch,
  NOT_STARTED,
  PHASES,
  progressAfter,
  type RunProgress,
  remainingMs,
  shareDone,
} from '../../election/apply/progress.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { countUp } from '../../lib/groups.js'
import { offsetsText } from '../../lib/text/wording.js'
import type { Elected } from '../../recovery/drive/election.js'
import type { DriveEvent } from '../../recovery/drive/operator.js'
import type { SalvageEvent, SalvageReport } from '../../salvage/events.js'
import { NO_SALVAGE, type SalvageProgress, salvageAfter } from '../../salvage/progress.js'

/** A recovery that is in progress, as its events describe it. Immutable. */
export interface RunUnderWay {
  readonly plan: Plan
  readonly title: string
  readonly startedAt: Date
  /** What is cut is being saved, or was: the election begins after it. Null: it is not saved. */
  readonly salvage: SavingUnderWay | null
  readonly total: number
  readonly progress: RunProgress
  readonly counts: RunCounts
  /** The batches so far, and their phases: when each began. Oldest first. */
  readonly phases: readonly PhaseBegun[]
  /** "orders-12: broker 2 leads", the newest last. */
  readonly elected: readonly string[]
  /** `topic-partition: result: why`, the newest last. */
  readonly failures: readonly string[]
  /** Retries and notices, the newest last. */
  readonly notes: readonly string[]
  /** Why no new batch is begun; null: they go on. */
  readonly stopping: string | null
}

export interface SavingUnderWay {
  readonly folder: string
  readonly progress: SalvageProgress
  /** Null: it is still being taken. */
  readonly report: SalvageReport | null
  /** The last partitions that were saved whole, the newest last. */
  readonly saved: readonly string[]
  /** Partitions that could not be saved whole so far, and the last of them with its reason. */
  readonly incomplete: { readonly partitions: number; readonly last: string } | null
  /** The election has begun. */
  readonly isOver: boolean
}

/** Each partition that ended is in one of them. */
export interface RunCounts {
  readonly done: number
  readonly failed: number
  /** As the plan had it. */
  readonly skipped: number
  /** Planned, but the run stopped before its turn. */
  readonly notAttempted: number
}

/** A recovery that has ended. */
export interface FinishedRun extends Omit<Elected, 'problems'> {
  readonly title: string
}

/** Lines that are kept of each kind; the report has all. */
const KEPT = 500

/** `salvageFolder`: where what is cut is saved first; null: it is not. */
export function newRun(plan: Plan, title: string, startedAt: Date, salvageFolder: string | null = null): RunUnderWay {
  return {
    plan,
    title,
    startedAt,
    salvage:
      salvageFolder === null
        ? null
        : { folder: salvageFolder, progress: NO_SALVAGE, report: null, saved: [], incomplete: null, isOver: false },
    total: plan.partitions.length + plan.skipped.length,
    progress: NOT_STARTED,
    counts: { done: 0, failed: 0, skipped: 0, notAttempted: 0 },
    phases: [],
    elected: [],
    failures: [],
    notes: [],
    stopping: null,
  }
}

/** `now`: when the event came. */
export function afterDriveEvent(run: RunUnderWay, event: DriveEvent, now: Date): RunUnderWay {
  switch (event.type) {
    case 'salvage':
      return afterSalvageEvent(run, event.event)
    case 'saved':
      return { ...run, salvage: run.salvage && { ...run.salvage, report: event.report } }
    case 'electing': {
      // The election's time counts from now.
      const { plan } = event
      const salvage = run.salvage && { ...run.salvage, isOver: true }
      return { ...run, plan, salvage, startedAt: now, notes: [], total: plan.partitions.length + plan.skipped.length }
    }
    case 'election':
      return afterEvent(run, event.event, now)
    default:
      return run
  }
}

/** After an event of the salvage, before the election. */
function afterSalvageEvent(run: RunUnderWay, event: SalvageEvent): RunUnderWay {
  if (run.salvage === null) return run
  // Also of a second take, which goes on where the first has left something out.
  const begins = event.type === 'started' ? { report: null, incomplete: null } : {}
  const salvage = { ...run.salvage, ...begins, progress: salvageAfter(run.salvage.progress, event) }
  if (event.type === 'notice') return { ...run, salvage, notes: kept(run.notes, event.text) }
  if (event.type !== 'partition') return { ...run, salvage }
  const name = partitionName(event.salvaged)
  const { incomplete: why, saved } = event.salvaged
  if (why !== null) {
    const incomplete = { partitions: (salvage.incomplete?.partitions ?? 0) + 1, last: `${name}: ${why}` }
    return { ...run, salvage: { ...salvage, incomplete } }
  }
  return { ...run, salvage: { ...salvage, saved: kept(salvage.saved, `${name}: ${offsetsText(saved)} saved`) } }
}

/** `now`: when the event came. */
export function afterEvent(before: RunUnderWay, event: RecoveryEvent, now: Date): RunUnderWay {
  const run = { ...before, progress: progressAfter(before.progress, event) }
  switch (event.type) {
    case 'started':
      return { ...run, total: event.total }
    case 'phase':
      return { ...run, phases: [...run.phases, { phase: event.phase, batch: event.batch, at: now }] }
    case 'outcome':
      return afterOutcome(run, event.outcome)
    case 'retry':
      return { ...run, notes: kept(run.notes, `retry ${event.attempt} of ${event.of}: ${event.reason}`) }
    case 'notice':
      return { ...run, notes: kept(run.notes, event.text) }
    case 'stopping':
      return { ...run, stopping: event.reason }
    case 'progress':
    case 'request':
    case 'finished':
      return run
  }
}

/** Share of what will be attempted that is done, 0 to 1: a run that stops ends with the batch in progress. */
export function shareOf({ progress, stopping }: RunUnderWay): number {
  return shareDone(progress, stopping !== null)
}

/** Time that is left, if it goes on as it went; null: too early to say. ms */
export function timeLeft({ progress, startedAt, stopping }: RunUnderWay, now: Date): number | null {
  return remainingMs(progress, now.getTime() - startedAt.getTime(), stopping !== null)
}

/** Planned partitions that were not attempted, or will not be: the run stops before their turn. */
export function notAttempted({ progress, counts, stopping, plan }: RunUnderWay): number {
  const ahead = stopping === null ? 0 : afterThisBatch(progress, plan.partitions.length)
  return Math.max(counts.notAttempted, ahead)
}

/** Partitions that have ended, one way or another. */
export function endedIn({ done, failed, skipped, notAttempted: none }: RunCounts): number {
  return done + failed + skipped + none
}

/** Partitions that were attempted and have ended, of those that will be: one count for every place that shows it. */
export function attempted(run: RunUnderWay): { readonly done: number; readonly total: number } {
  return { done: endedIn(run.counts) - run.counts.notAttempted, total: run.total - notAttempted(run) }
}

/** How long each phase took so far, over all batches, in the order in which they come; ms. */
export function phaseTimes(
  { phases }: RunUnderWay,
  now: Date,
): { readonly phase: RecoveryPhase; readonly ms: number }[] {
  const times = new Map<RecoveryPhase, number>()
  phases.forEach(({ phase, at }, index) => {
    const end = phases[index + 1]?.at ?? now
    countUp(times, phase, Math.max(0, end.getTime() - at.getTime()))
  })
  return PHASES.flatMap((phase) => {
    const ms = times.get(phase)
    return ms === undefined ? [] : [{ phase, ms }]
  })
}

/** Still to come. */
export function left(run: RunUnderWay): number {
  const ahead = notAttempted(run) - run.counts.notAttempted
  return Math.max(0, run.total - endedIn(run.counts) - ahead)
}

/** What is cut is being saved: nothing was elected yet. */
export function isSaving({ salvage }: Pick<RunUnderWay, 'salvage'>): boolean {
  return salvage !== null && !salvage.isOver
}

/** "batch 2 of 3: elect" */
export function phaseText({ salvage, progress: { phase, batch, batches } }: RunUnderWay): string {
  if (isSaving({ salvage })) return 'save'
  if (phase === null) return 'starting'
  return batches > 1 ? `batch ${batch} of ${batches}: ${PHASE_NAMES[phase]}` : PHASE_NAMES[phase]
}

/** Phases as the screen names them. */
export const PHASE_NAMES: Readonly<Record<RecoveryPhase, string>> = {
  'read logs': 'read logs',
  journal: 'journal',
  're-order': 're-order',
  elect: 'elect',
  restore: 'restore order',
  verify: 'verify',
}

function afterOutcome(run: RunUnderWay, outcome: PartitionOutcome): RunUnderWay {
  const { counts } = run
  switch (outcome.result) {
    case 'elected': {
      const line = `${partitionName(outcome)}: ${outcome.leader === null ? 'elected' : `broker ${outcome.leader} leads`}`
      return { ...run, counts: { ...counts, done: counts.done + 1 }, elected: kept(run.elected, line) }
    }
    case 'alreadyHasLeader':
      return { ...run, counts: { ...counts, done: counts.done + 1 } }
    case 'skipped':
      return { ...run, counts: { ...counts, skipped: counts.skipped + 1 } }
    case 'notAttempted':
      return { ...run, counts: { ...counts, notAttempted: counts.notAttempted + 1 } }
    case 'failed':
    case 'stale':
    case 'unknown': {
      const line = `${partitionName(outcome)}: ${outcome.result}: ${outcome.error ?? outcome.code ?? 'no reason reported'}`
      return { ...run, counts: { ...counts, failed: counts.failed + 1 }, failures: kept(run.failures, line) }
    }
  }
}

function kept(lines: readonly string[], line: string): readonly string[] {
  return [...lines, line].slice(-KEPT)
}

import type { Timers } from '../../lib/clock.js'

/** An assessment is followed by a rest this many times as long, unless something urgent happens. */
const REST_FACTOR = 4
/** Caps the rest, because an assessment that only waited for a silent broker has caused no load. */
const LONGEST_REST_MS = 30_000
const RETRY_MS = 5_000
/** The pause between two assessments during a `wait` step while no broker answers, so that no snapshot prompts one. */
const WAIT_MS = 1_000
/** Maximum log reads that an assessment waits for. Partitions that keep changing must not hold the alarms back. */
const MOST_READS_AWAITED = 2

/** Decides when a watched cluster is assessed again, and knows whether the last assessment is still current. */
export class AssessmentTiming {
  /** Counts the changes that outdate the steps. The steps are current if they were assessed at the present count. */
  #changes = 0
  #assessedAt: number | null = null
  #isDue = false
  #isUrgent = false
  #readsAwaited = 0
  #cancelRest: (() => void) | null = null
  #isStopped = false

  constructor(
    private readonly timers: Timers,
    private readonly onRestOver: () => void,
  ) {}

  get isCurrent(): boolean {
    return this.#assessedAt === this.#changes
  }

  get isDue(): boolean {
    return this.#isDue
  }

  /** Asks for an assessment without outdating the present steps. An urgent request ends the rest. */
  request({ isUrgent }: { readonly isUrgent: boolean }): void {
    this.#isDue = true
    this.#isUrgent ||= isUrgent
    if (isUrgent) this.#endRest()
  }

  /** Outdates the present steps, and asks for an assessment. */
  changed(urgency: { readonly isUrgent: boolean }): void {
    this.#changes += 1
    this.request(urgency)
  }

  logsArrived(): void {
    this.#readsAwaited += 1
    this.changed({ isUrgent: true })
  }

  mayBegin({ awaitsLogs }: { readonly awaitsLogs: boolean }): boolean {
    return this.#isDue && this.#cancelRest === null && (!awaitsLogs || this.#readsAwaited >= MOST_READS_AWAITED)
  }

  /** Returns the count of changes that the assessment covers, for `finish`. */
  begin(): number {
    this.#isDue = false
    this.#isUrgent = false
    this.#readsAwaited = 0
    return this.#changes
  }

  /** Begins the rest after an assessment. `changes` is null if the assessment has not renewed the steps. */
  finish(run: { changes: number | null; durationMs: number; hasFailed: boolean; isWaitingWithoutSnapshots: boolean }) {
    this.#assessedAt = run.hasFailed ? null : run.changes
    this.#isDue ||= run.hasFailed || run.isWaitingWithoutSnapshots
    const leastMs = Math.max(run.hasFailed ? RETRY_MS : 0, run.isWaitingWithoutSnapshots ? WAIT_MS : 0)
    const restMs = Math.max(leastMs, Math.min(run.durationMs * REST_FACTOR, LONGEST_REST_MS))
    this.#endRest()
    if (this.#isUrgent || restMs <= 0 || this.#isStopped) return
    this.#cancelRest = this.timers.after(restMs, () => {
      this.#cancelRest = null
      this.onRestOver()
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#endRest()
  }

  #endRest(): void {
    this.#cancelRest?.()
    this.#cancelRest = null
  }
}

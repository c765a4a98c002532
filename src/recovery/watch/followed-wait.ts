import type { Assessment } from '../../assessment/assessment.js'
import { isStartUnderWay, withStartsUnderWay } from '../../assessment/starts-under-way.js'
import { pauseAfterReading, StepWaits, type WaitPorts } from '../drive/nodes/step-waits.js'
import type { WaitProgress } from '../wait/wait-meter.js'

/** The shortest pause between two measurements. */
const POLL_MS = 1_500

/**
 * Measures in the background how far the next step has come, if that is a wait or a broker's start in progress. The
 * console shows this while it only watches. During a recovery, the driver measures the wait itself.
 */
export class FollowedWait {
  readonly #waits = new StepWaits()
  #measured: { readonly id: string; readonly progress: WaitProgress } | null = null
  readonly #worded = new WeakMap<Assessment, Assessment>()
  #dueMs = 0

  constructor(
    private readonly ports: WaitPorts,
    private readonly onChange: () => void,
  ) {}

  /** Returns the assessment with running starts shown as waits, and the progress of its next step. */
  shown(advised: Assessment | null): {
    readonly assessment: Assessment | null
    readonly waiting: WaitProgress | undefined
  } {
    if (advised === null) return { assessment: null, waiting: undefined }
    const assessment = this.#worded.get(advised) ?? withStartsUnderWay(advised)
    this.#worded.set(advised, assessment)
    return { assessment, waiting: this.#measured?.id === advised.steps[0]?.id ? this.#measured?.progress : undefined }
  }

  /** Begins a measurement in the background, if one is due. With null, it discards what was measured. */
  poll(advised: Assessment | null): void {
    const begunMs = performance.now()
    if (begunMs < this.#dueMs) return
    this.#dueMs = Infinity
    void this.#measure(advised)
      // The error is dropped, because the watcher already reports a cluster that cannot be read.
      .catch(() => this.#measure(null))
      .then(() => {
        this.#dueMs = performance.now() + pauseAfterReading(POLL_MS, performance.now() - begunMs)
        this.onChange()
      })
  }

  async #measure(advised: Assessment | null): Promise<void> {
    const step = advised?.steps[0]
    if (advised !== null && step !== undefined && (step.kind === 'wait' || isStartUnderWay(step, advised))) {
      this.#measured = { id: step.id, progress: await this.#waits.measure(step, advised, this.ports) }
      return
    }
    this.#waits.reset()
    this.#measured = null
  }
}

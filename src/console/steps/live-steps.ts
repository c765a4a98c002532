import type { Assessment } from '../../assessment/assessment.js'
import { diskLogsIn } from '../../assessment/comparison/disk-logs.js'
import type { Remembered } from '../../incident/detectors/remembered.js'
import type { Progress } from '../../incident/record.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { Timers } from '../../lib/clock.js'
import { errorText } from '../../lib/text/error-text.js'
import {
  type GuideCluster,
  type GuideOptions,
  type GuidePorts,
  readAssessment,
} from '../../recovery/guide/read-guide.js'
import { rememberedGuide } from '../../recovery/guide/remembered-guide.js'
import type { LiveDiagnosis } from '../../recovery/use-cases/live-diagnosis.js'
import type { LiveSteps } from '../model/services.js'
import { type AdvisedSteps, NO_STEPS } from '../model/steps-state.js'
import { type FollowedStore, followStore } from './followed-store.js'

export interface StepSources {
  readonly cluster: GuideCluster
  readonly watcher: Watcher
  readonly live: LiveDiagnosis
  readonly ports: GuidePorts
  /** How long logs may take. ms */
  readonly durationMs: number
  readonly timers: Timers
  /** Whether this console is changing the cluster or the record: a state in between is not advised from. */
  isBusy(): boolean
}

/** After advising it rests this many times as long as that took, so that it takes a fifth of the time at most. */
const REST_FACTOR = 4
/** A reading that waited for a silent broker has cost no work. ms */
const LONGEST_REST_MS = 30_000
/** ms */
const RETRY_MS = 5_000
/** Between two readings during a wait, while no broker answers and so no snapshot prompts one. ms */
const WAIT_MS = 1_000

/** Stands for the diagnosis while the cluster does not answer. */
const LOST = Symbol('lost')

/** Advises from what the live diagnosis has read, whenever that or the incident record changes. Writes only the record. */
export function followSteps(sources: StepSources): LiveSteps {
  return new FollowedSteps(sources)
}

class FollowedSteps implements LiveSteps {
  readonly #listeners = new Set<() => void>()
  readonly #memory: FollowedStore<Remembered>
  readonly #progress: FollowedStore<Progress>
  readonly #ports: GuidePorts
  #shown: AdvisedSteps = NO_STEPS
  /** What the shown steps follow from. Null: they are out of date. */
  #basis: { readonly diagnosis: unknown; readonly snapshot: ClusterSnapshot | null } | null = null
  /** A step may have changed the cluster since the watcher read it. */
  #isSnapshotOld = false
  #isRecordNew = false
  /** Readings run one after the other. */
  #queue: Promise<unknown> = Promise.resolve()
  #isLookQueued = false
  #cancelRest: (() => void) | null = null
  #isStopped = false

  constructor(private readonly sources: StepSources) {
    this.#memory = followStore(sources.ports.memory, (remembered) => remembered)
    this.#progress = followStore(sources.ports.progress, operatorFacts)
    this.#ports = { ...sources.ports, memory: this.#memory, progress: this.#progress }
  }

  current(): AdvisedSteps {
    const isCurrent = this.#basis !== null && this.#basis.diagnosis === this.#diagnosis() && !this.sources.isBusy()
    if (isCurrent !== this.#shown.isCurrent) this.#shown = { ...this.#shown, isCurrent }
    return this.#shown
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  look(): void {
    if (this.#isLookQueued || this.#isStopped) return
    this.#isLookQueued = true
    void this.#inTurn(() => {
      this.#isLookQueued = false
      return this.#look()
    }).catch(() => {})
  }

  outdate(): void {
    this.#isSnapshotOld = true
    this.#basis = null
    this.#tell()
    this.look()
  }

  readNow(): Promise<Assessment> {
    return this.#inTurn(() => this.#read({}))
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#cancelRest?.()
    this.#listeners.clear()
    await Promise.all([this.#memory.close(), this.#progress.close()])
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work)
    this.#queue = result.catch(() => {})
    return result
  }

  /** The overview is a new object whenever the diagnosis says something else. */
  #diagnosis(): unknown {
    const { watcher, live } = this.sources
    return watcher.current().failure === null ? live.current()?.overview : LOST
  }

  async #look(): Promise<void> {
    const { live, watcher, isBusy, timers } = this.sources
    const clusterId = live.current()?.clusterId
    if (clusterId === undefined || this.#isStopped) return
    await this.#noteRecord(clusterId)
    if (this.#cancelRest !== null || isBusy() || !this.#isDue()) return
    const isLost = this.#diagnosis() === LOST
    const isSnapshotOld = this.#isSnapshotOld
    const isRecordNew = this.#isRecordNew
    this.#isSnapshotOld = false
    this.#isRecordNew = false
    if (isSnapshotOld && !isLost) await watcher.readNow()
    if (isRecordNew) live.reconsider()
    const read = await live.settled()
    if ((read === null && !isLost) || this.#isStopped) return
    const basis = { diagnosis: this.#diagnosis(), snapshot: watcher.current().snapshot }
    const startedAt = timers.now()
    const advised = await this.#read(basis.diagnosis === LOST ? {} : (read ?? {})).then(
      (guide) => ({ guide, problem: null }),
      (error: unknown) => ({ guide: this.#shown.guide, problem: errorText(error) }),
    )
    const { guide } = advised
    if (guide !== null) live.seeDiskLogs(diskLogsIn(guide.incident, guide.view.snapshot))
    const restMs = Math.min((timers.now() - startedAt) * REST_FACTOR, LONGEST_REST_MS)
    this.#shown = { ...advised, isCurrent: false }
    this.#basis = advised.problem === null && !this.#isSnapshotOld ? basis : null
    await this.#noteRecord(clusterId)
    this.#tell()
    const leastMs = advised.problem !== null ? RETRY_MS : isLost && guide?.steps[0]?.kind === 'wait' ? WAIT_MS : 0
    this.#rest(Math.max(restMs, leastMs))
  }

  async #noteRecord(clusterId: string): Promise<void> {
    const [memory, progress] = await Promise.all([
      this.#memory.takeChange(clusterId),
      this.#progress.takeChange(clusterId),
    ])
    if (!memory && !progress) return
    this.#isRecordNew ||= memory
    this.#isSnapshotOld ||= progress
    this.#basis = null
    this.#tell()
  }

  /** The diagnosis is about offline partitions. Steps also depend on the others, and a wait ends with time. */
  #isDue(): boolean {
    const { snapshot } = this.sources.watcher.current()
    const basis = this.#basis
    if (basis === null || basis.diagnosis !== this.#diagnosis()) return true
    const isWaiting = this.#shown.guide?.steps[0]?.kind === 'wait'
    if (basis.snapshot === snapshot) return isWaiting && basis.diagnosis === LOST
    return basis.snapshot?.partitions !== snapshot?.partitions || isWaiting
  }

  async #read(known: Omit<GuideOptions, 'durationMs'>): Promise<Assessment> {
    const { cluster, live, durationMs } = this.sources
    return readAssessment(cluster, this.#ports, { durationMs, ...known }).catch(async (error: unknown) => {
      const clusterId = live.current()?.clusterId
      // A step may have stopped the last broker that was up.
      const isAllDown = error instanceof NoBrokerReachableError && error.isEveryBrokerDown
      const guide =
        isAllDown && clusterId !== undefined ? await rememberedGuide(this.#ports, clusterId, new Date()) : null
      if (guide === null) throw error
      return guide
    })
  }

  #rest(ms: number): void {
    if (ms <= 0 || this.#isStopped) return
    this.#cancelRest = this.sources.timers.after(ms, () => {
      this.#cancelRest = null
      this.look()
    })
  }

  #tell(): void {
    for (const listener of this.#listeners) listener()
  }
}

/** What steps and salvages add to the record. What every reading notes is left out, or two consoles would never rest. */
function operatorFacts({ timeline, settings, disks, partitions }: Progress): unknown {
  return [
    timeline.filter(({ step }) => step !== null).length,
    settings,
    disks,
    partitions.flatMap(({ saved }) => saved),
  ]
}

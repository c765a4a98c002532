import { throttle } from 'es-toolkit'
import { type Assessment, assessing } from '../../assessment/assessment.js'
import { withClosingSteps } from '../../assessment/closing/closing-steps.js'
import type { Draft } from '../../assessment/plan/draft.js'
import { type Selection, selectPartitions } from '../../assessment/plan/select-partitions.js'
import { areChoicesFromEarlierIncident, NO_CHOICES, type OperatorChoices } from '../../assessment/steps/choices.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../assessment/steps/save-rate.js'
import type { Step } from '../../assessment/steps/step.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type Watcher, watchCluster } from '../../kafka/cluster/watcher.js'
import { monotonicTimers, systemClock } from '../../lib/clock.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { errorText } from '../../lib/text/error-text.js'
import { buildDryRunPreviewInSlices, previewDryRun } from '../../recovery/drive/approval/previews.js'
import { type AssessedCluster, type DriveSession, POLL_MS } from '../../recovery/drive/drive-session.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'
import { Watch } from '../../recovery/watch/watch.js'
import { DirectoryWatch } from '../../recovery/watch/watch-directories.js'
import { type ConsoleData, commandOn, type Place } from './console-data.js'
import { RecoveryRun } from './recovery-run.js'
import type { ConsoleServices } from './services.js'

/** The whole cluster and all logs are read again after this time. */
const FULL_READ_MS = 30_000

/** The interval of polling for changes that nothing announces, such as another program's steps. */
const LOOK_MS = 1_000

/** Watches the cluster, keeps the operator's choices, and runs one recovery at a time. It knows nothing of the screen. */
export class ConsoleModel {
  #data: ConsoleData
  readonly #listeners = new Set<() => void>()
  readonly #notifySoon: () => void
  readonly #watcher: Watcher
  readonly #watch: Watch
  readonly #directories: DirectoryWatch
  readonly #timer: NodeJS.Timeout
  #run: RecoveryRun | null = null
  /**
   * A queue that loads the saved choices once, and then saves each change in turn. Null until the cluster id is known.
   */
  #draftWork: Promise<void> | null = null

  /** @param quietMs changes that the operator did not cause are reported at most once in this time */
  constructor(
    place: Place,
    readonly services: ConsoleServices,
    quietMs = 100,
  ) {
    const { cluster, recordPorts: ports, method, refreshMs, requestTimeoutMs } = services
    const watcher = watchCluster(cluster, { refreshMs, fullReadMs: FULL_READ_MS, clock: monotonicTimers })
    const sources = { cluster, watcher, ports, timers: monotonicTimers }
    this.#watcher = watcher
    this.#watch = new Watch({
      ...sources,
      method,
      requestTimeoutMs,
      durationMs: services.recoveryDurationMs,
      rereadMs: FULL_READ_MS,
      isBusy: () => this.#data.work !== null && this.#data.question === null,
    })
    this.#data = {
      place,
      watched: watcher.current(),
      outage: null,
      steps: { assessment: null, isCurrent: false, problem: null },
      notices: [],
      directories: null,
      choices: NO_CHOICES,
      choicesProblem: null,
      directoriesProblem: null,
      work: null,
      question: null,
      runEnd: null,
      results: [],
    }
    this.#notifySoon = throttle(() => this.#notify(), quietMs)
    this.#directories = new DirectoryWatch(sources, () => this.#takeReadings())
    watcher.subscribe(() => this.#takeReadings())
    this.#watch.subscribe(() => this.#takeReadings())
    this.#timer = setInterval(() => this.#watch.poll(), LOOK_MS)
  }

  /** With `subscribe`, a store for `useSyncExternalStore`. */
  readonly current = (): ConsoleData => this.#data

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Changes the leaders that are chosen by hand. `recover` and the next console on this machine follow them too. */
  choose(change: (draft: Draft) => Draft): void {
    const { choices, steps } = this.#data
    if (steps.assessment === null) return
    const { reading, incident } = steps.assessment
    const { entries } = areChoicesFromEarlierIncident(choices, incident.progress) ? NO_CHOICES : choices
    const draft = change({ clusterId: reading.snapshot.clusterId, entries })
    const savedAt = new Date()
    this.#follow({ entries: draft.entries, savedAt })
    this.#draftWork = (this.#draftWork ?? Promise.resolve())
      .then(() => this.services.drafts.save(draft, savedAt))
      .then(
        () => this.#update({ choicesProblem: null }),
        (error: unknown) => this.#update({ choicesProblem: `Your choices are not saved: ${errorText(error)}` }),
      )
  }

  /** Builds the dry run. `isChecked` also checks the room for saves and the permissions, which takes requests. */
  async dryRun(whole: Assessment, selection: Selection | null, isChecked = false): Promise<DryRunPreview> {
    const assessment = await narrowed(whole, choicesOfMarks(selection, whole))
    const [session, isDemo] = [this.#session({}), this.services.demo !== null]
    return isChecked
      ? previewDryRun(assessment, session, session.portsAt({ assessment }), isDemo)
      : runInSlices(buildDryRunPreviewInSlices(assessment, session, isDemo), sharedSlices)
  }

  /** Hands the steps for `selection`, or all steps if it is null, to the driver. Resolves to whether none is left. */
  recover(selection: Selection | null): Promise<boolean> {
    const marked = choicesOfMarks(selection, this.#data.steps.assessment)
    return this.#drive(marked, (run) => run.recover(marked.selection ?? null))
  }

  skip(step: Step | null, assessment: Assessment): Promise<boolean> {
    return this.#drive({}, (run) => run.skip(step, assessment))
  }

  /** Stops the running recovery. A reading ends at once, and a write ends cleanly. */
  stopRun(): void {
    this.#run?.stop()
  }

  /** Resolves when nothing is half done on the cluster, and all is stored. */
  async close(): Promise<void> {
    this.stopRun()
    await this.#run?.ended
    clearInterval(this.#timer)
    this.#directories.stop()
    this.#watcher.stop()
    await Promise.all([this.#watch.stop(), this.#directories.underWay, this.#draftWork])
  }

  async #drive(marked: ChoicesOfMarks, work: (run: RecoveryRun) => Promise<boolean>): Promise<boolean> {
    if (this.#data.work !== null) return false
    const store = { current: this.current, update: this.#update }
    this.#run = new RecoveryRun(store, this.#session(marked), this.#watch, this.services.demo)
    return work(this.#run)
  }

  #session(marked: ChoicesOfMarks): DriveSession<AssessedCluster> {
    const { place } = this.#data
    const { cluster, journals, folders, replayRate, requestTimeoutMs, recordPorts } = this.services
    return {
      ...place,
      pollMs: POLL_MS,
      read: async () => {
        await this.#draftWork
        return { assessment: await narrowed(await this.#watch.assessNow(), marked) }
      },
      portsAt: ({ assessment }) => ({
        ...recordPorts,
        cluster: assessment.reading.isLive ? cluster : null,
        journals,
        folders,
        replayRate,
        electionMethod: this.services.method,
        requestTimeoutMs,
        readOnly: place.readOnly,
        clock: systemClock,
        clusterName: place.name,
        commandOf: (...words) => commandOn(place, ...words),
        maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND,
      }),
    }
  }

  #takeReadings(): void {
    const watched = this.#watcher.current()
    const { recorded: directories, problem: directoriesProblem } = this.#directories
    if (watched.snapshot !== null) this.#draftWork ??= this.#loadChoices(watched.snapshot.clusterId)
    // The operator is waiting for the first steps.
    const when = this.#data.steps.assessment === null ? 'now' : 'soon'
    this.#update({ ...this.#watch.current(), watched, directories, directoriesProblem }, when)
  }

  async #loadChoices(clusterId: string): Promise<void> {
    try {
      const found = await this.services.drafts.load(clusterId)
      if (found.kind === 'draft') this.#follow({ entries: found.draft.entries, savedAt: found.savedAt })
      if (found.kind === 'damaged')
        this.#update({ choicesProblem: `${found.problem}; what was there is kept at ${found.path}` })
    } catch (error) {
      this.#update({ choicesProblem: `The saved choices cannot be read: ${errorText(error)}` })
    }
  }

  #follow(choices: OperatorChoices): void {
    this.#watch.choose(choices)
    this.#update({ choices, runEnd: null, ...this.#watch.current() }, 'now')
  }

  readonly #update = (change: Partial<ConsoleData>, when: 'now' | 'soon' = 'soon'): void => {
    this.#data = { ...this.#data, ...change }
    if (when === 'now') this.#notify()
    else this.#notifySoon()
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }
}

type ChoicesOfMarks = Pick<OperatorChoices, 'selection' | 'isFirst'>

/**
 * Decides what the partitions that the operator has marked in the list mean for the steps. If any of them is offline,
 * the steps are limited to bringing the marked ones online (`selection`). If all have a leader, no step is left out,
 * and the marked ones only get their replicas first (`isFirst`).
 */
function choicesOfMarks(selection: Selection | null, assessment: Assessment | null): ChoicesOfMarks {
  if (selection === null) return {}
  if (assessment === null) return { selection }
  const { found } = selectPartitions(selection, assessment.reading.snapshot)
  if (found.some(({ leader }) => leader === null)) return { selection }
  return { isFirst: (partition) => findPartition(found, partition) !== undefined }
}

/** Works the steps out again for the marked partitions. Without marks, the assessment stays as it is. */
async function narrowed(assessment: Assessment, marked: ChoicesOfMarks): Promise<Assessment> {
  const { reading, incident, choices } = assessment
  if (Object.keys(marked).length === 0) return assessment
  const assessed = await runInSlices(assessing(reading, incident, { ...choices, ...marked }), sharedSlices)
  return marked.selection === undefined ? withClosingSteps(assessed) : assessed
}

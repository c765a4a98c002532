import { isDeepStrictEqual } from 'node:util'
import type { Assessment } from '../../assessment/assessment.js'
import { electionsBy, type MethodChoice } from '../../assessment/plan/election-method.js'
import { NO_CHOICES, type OperatorChoices } from '../../assessment/steps/choices.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { NONE } from '../../lib/shared-lists.js'
import { errorText } from '../../lib/text/error-text.js'
import { pendingStopOrStartCommand } from '../drive/nodes/host-command.js'
import { assessFromRecord } from '../read/from-record.js'
import { type ClusterToRead, type ReadOptions, type RecordPorts, readAssessment } from '../read/read-assessment.js'
import type { DirectoryQuery } from '../read/read-directories.js'
import type { LagCluster } from '../wait/follower-lag.js'
import type { WaitProgress } from '../wait/wait-meter.js'
import { assessWhileBusy } from './assess-while-busy.js'
import { AssessmentTiming } from './assessment-timing.js'
import { FollowedRecord } from './followed-record.js'
import { FollowedWait } from './followed-wait.js'
import { LogSchedule, type ScheduleSources } from './log-schedule.js'
import { changedBrokers, leftNotices, logDirNotices, type Notice } from './notices.js'
import { OpenAlarms } from './open-alarms.js'
import type { Outage } from './outage.js'
import { SerialQueue } from './serial-queue.js'
import { Tracker } from './tracker.js'

export interface WatchSources extends ScheduleSources {
  readonly cluster: ClusterToRead & LagCluster
  readonly watcher: Watcher
  readonly ports: RecordPorts
  readonly method: MethodChoice
  /** The time limit for the logs that an assessment reads itself. */
  readonly requestTimeoutMs: number
  /** Whether this program is changing the cluster or the incident state. The steps are not renewed meanwhile. */
  isBusy(): boolean
}

/** The steps as they were last advised. */
export interface AdvisedSteps {
  /** Null: none were advised yet. */
  readonly assessment: Assessment | null
  /** False: the cluster, the record or a choice has changed since, and the steps must not be followed. */
  readonly isCurrent: boolean
  /** Why the last assessment failed, one line. Null: it did not. */
  readonly problem: string | null
  /** The progress of the next step, if that ends by itself. */
  readonly waiting?: WaitProgress | undefined
}

export interface Watched {
  /** Null: the cluster was not read yet. */
  readonly outage: Outage | null
  readonly steps: AdvisedSteps
  /** Oldest first. */
  readonly notices: readonly Notice[]
}

const NOTICES_KEPT = 2_000

/**
 * Keeps the assessment of a watched cluster up to date. Snapshots give the offline partitions at once, the log schedule
 * reads their logs, and `readAssessment` is fed with both. Sends nothing that writes.
 */
export class Watch {
  readonly #listeners = new Set<() => void>()
  readonly #tracker = new Tracker()
  readonly #alarms = new OpenAlarms()
  readonly #dirs = new Map<string, 'failed' | 'good'>()
  readonly #electing = new Set<string>()
  readonly #wellLed: NonNullable<ReadOptions['wellLed']> = new WeakSet()
  readonly #logSchedule: LogSchedule
  readonly #timing: AssessmentTiming
  readonly #record: FollowedRecord
  readonly #wait: FollowedWait
  readonly #unsubscribe: () => void

  #shown: Watched = { outage: null, steps: { assessment: null, isCurrent: false, problem: null }, notices: [] }
  #seen: Pick<ReturnType<Watcher['current']>, 'snapshot' | 'fullReadAt' | 'failure'> = {
    snapshot: null,
    fullReadAt: null,
    failure: null,
  }
  #notices: readonly Notice[] = []
  #choices: OperatorChoices = NO_CHOICES
  #directories: DirectoryQuery | null = null
  #advised: Assessment | null = null
  #problem: string | null = null
  /** The last assessment for which brokers answered. */
  #live: Assessment | null = null
  #planning: PlanningContext | null = null
  #methodProblem: string | null = null

  #isRecordDue = false
  /** A step has changed the cluster, or an assessment has read it, since the watcher did. */
  #isSnapshotOld = false
  #wasBusy = false
  #isStopped = false

  /** Updates of the tracker run one at a time, and so do assessments. */
  readonly #updates = new SerialQueue()
  readonly #assessments = new SerialQueue()
  #isUpdateQueued = false
  /** An update arrived during an assessment and could not start the next one, so it is repeated afterwards. */
  #isUpdateOwed = false
  #lastNotified: Watched | null = null

  constructor(private readonly sources: WatchSources) {
    this.#record = new FollowedRecord(sources.ports)
    this.#wait = new FollowedWait({ ...sources, hosts: sources.ports.hosts }, () => this.#notify())
    this.#logSchedule = new LogSchedule(sources, this.#tracker, () => this.#wake())
    this.#timing = new AssessmentTiming(sources.timers, () => this.#wake())
    this.#unsubscribe = sources.watcher.subscribe(() => this.#wake())
    this.#wake()
  }

  current(): Watched {
    const isCurrent = this.#timing.isCurrent && !this.#isBusy()
    const steps = { ...this.#wait.shown(this.#advised), isCurrent, problem: this.#problem }
    if (!hasSameFields(steps, this.#shown.steps)) this.#shown = { ...this.#shown, steps }
    return this.#shown
  }

  /** @returns ends the subscription */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Checks the incident state and the supervisors for changes, and measures a wait. Call it regularly, since nothing announces these. */
  look(): void {
    const advised = this.#isBusy() || this.#isStopped ? null : this.#advised
    this.#wait.poll(advised)
    if (advised !== null && this.sources.ports.supervision?.hasNewsFor(advised))
      this.#timing.request({ isUrgent: false })
    this.#isRecordDue = true
    this.#wake()
  }

  /** The cluster may have changed since the last snapshot: it is read and assessed again. */
  outdate(): void {
    this.#isSnapshotOld = true
    this.#timing.changed({ isUrgent: true })
    this.#wake()
  }

  choose(choices: OperatorChoices): void {
    const before = this.#choices.entries
    this.#choices = choices
    if (before === choices.entries || before.size + choices.entries.size === 0) return
    this.#timing.changed({ isUrgent: true })
    this.#wake()
  }

  /** Until it is called with null, each snapshot is assessed, and with the contents of these log directories. */
  follow(directories: DirectoryQuery | null): void {
    if (isDeepStrictEqual(directories, this.#directories)) return
    this.#directories = directories
    if (directories === null) return
    this.#timing.request({ isUrgent: true })
    this.#wake()
  }

  /** Marks partitions that this program is electing, so that their changes raise no alarm. Call the result to end that. */
  electing(partitions: readonly TopicPartition[]): () => void {
    const names = partitions.map(partitionName)
    for (const name of names) this.#electing.add(name)
    return () => {
      for (const name of names) this.#electing.delete(name)
      this.#timing.changed({ isUrgent: true })
      this.#wake()
    }
  }

  /** Reads the cluster and all logs. Resolves when their assessment is shown. */
  async readNow(): Promise<void> {
    await this.sources.watcher.readNow()
    // A log read that is in progress began too early to count.
    await this.#logSchedule.underWay
    this.#logSchedule.demandAll()
    await this.#updates.run(() => this.#update())
    await this.#logSchedule.underWay
    await this.#updates.run(() => this.#update())
    await this.#inTurn(() => this.#assess())
  }

  /**
   * An assessment from a new reading. It rests on nothing read earlier, as the check before a write needs.
   * Rejects if the cluster cannot be read.
   */
  assessNow(): Promise<Assessment> {
    return this.#inTurn(async () => {
      const assessment = await this.#read({})
      // An automated recovery is busy from its first step to its last, and only these readings show how far it is.
      if (this.#isBusy()) {
        this.#advised = assessment
        this.#notify()
        // The header would otherwise contradict a finished stop or start until the next refresh.
        const { snapshot, isLive } = assessment.reading
        if (isLive && changedBrokers(this.#seen.snapshot?.brokers ?? [], snapshot.brokers).length > 0)
          void this.sources.watcher.readNow()
      }
      return assessment
    })
  }

  /** Stops watching. Resolves once no write to the incident state can follow, without waiting for a reading in progress. */
  stop(): Promise<void> {
    this.#isStopped = true
    this.#unsubscribe()
    this.#timing.stop()
    this.#listeners.clear()
    return this.#record.close()
  }

  #wake(): void {
    if (this.#isUpdateQueued || this.#isStopped) return
    this.#isUpdateQueued = true
    void this.#updates.run(() => {
      this.#isUpdateQueued = false
      return this.#update()
    })
  }

  #isBusy(): boolean {
    return this.#electing.size > 0 || this.sources.isBusy()
  }

  #isElecting = (partition: TopicPartition): boolean => this.#electing.has(partitionName(partition))

  #note(notices: readonly Notice[]): void {
    if (notices.length > 0) this.#notices = [...this.#notices, ...notices].slice(-NOTICES_KEPT)
  }

  async #update(): Promise<void> {
    if (this.#isStopped) return
    const before = this.#seen
    const { snapshot, fullReadAt, failure } = this.sources.watcher.current()
    if (failure !== before.failure) {
      const at = new Date()
      this.#note([failure === null ? { at, kind: 'readWorksAgain' } : { at, kind: 'readFailed', text: failure }])
      this.#timing.changed({ isUrgent: true })
    }
    if (snapshot !== null && snapshot !== before.snapshot) await this.#mergeSnapshot(snapshot, before.snapshot)
    this.#seen = { snapshot, fullReadAt, failure }
    if (fullReadAt !== before.fullReadAt && before.fullReadAt !== null) {
      this.#logSchedule.everythingRead()
      // Alarms, doubts, emptied logs and the service depend on partitions with a leader, which only an assessment reads.
      const { alarms = [], doubts = [], service } = this.#live?.reading ?? {}
      const seenEmpty = this.#live?.incident.remembered.seenEmpty ?? []
      if (alarms.length + doubts.length + seenEmpty.length > 0 || service !== undefined)
        this.#timing.request({ isUrgent: false })
    }
    if (await this.#logSchedule.takeArrived()) this.#timing.logsArrived()
    if (this.#wasBusy && !this.#isBusy()) this.#timing.changed({ isUrgent: true })
    this.#wasBusy = this.#isBusy()
    this.#logSchedule.begin()
    this.#publish()
    this.#isUpdateOwed = !this.#assessments.isIdle
    if (snapshot === null || this.#isUpdateOwed) return
    void this.#inTurn(async () => {
      if (this.#isRecordDue || this.#timing.isDue) await this.#noteRecord(snapshot.clusterId)
      if (this.#timing.mayBegin({ awaitsLogs: !this.#logSchedule.isSettled && failure === null })) await this.#assess()
    })
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#assessments.run(work).finally(() => {
      if (this.#isUpdateOwed) this.#wake()
    })
  }

  async #mergeSnapshot(snapshot: ClusterSnapshot, before: ClusterSnapshot | null): Promise<void> {
    const at = snapshot.readAt
    const brokers = before === null ? [] : changedBrokers(before.brokers, snapshot.brokers)
    this.#logSchedule.snapshotSeen({ haveBrokersChanged: brokers.length > 0 })
    const ids = brokers.map(({ broker }) => broker)
    const { appeared, left, hasChanged } = await this.#tracker.merge(snapshot, ids, {
      kind: before === null ? 'before' : 'at',
      at,
    })
    this.#note([
      ...brokers.map((change): Notice => ({ at, kind: 'broker', ...change })),
      ...logDirNotices(this.#dirs, snapshot.logDirs ?? [], at),
      ...(before === null || appeared.length === 0 ? [] : [{ at, kind: 'wentOffline', partitions: appeared } as const]),
      ...leftNotices(left, snapshot, this.#isElecting),
    ])
    if (
      before === null ||
      brokers.length > 0 ||
      hasChanged ||
      !isDeepStrictEqual(surroundingsOf(before), surroundingsOf(snapshot))
    ) {
      this.#timing.changed({ isUrgent: brokers.length > 0 || (this.#live?.reading.alarms.length ?? 0) > 0 })
    }
    if (this.#timing.isDue) return
    // The steps also depend on partitions with a leader, and a wait ends with time.
    if (this.#isWaiting() || this.#directories !== null || !isDeepStrictEqual(before?.partitions, snapshot.partitions))
      this.#timing.request({ isUrgent: false })
  }

  #isWaiting(): boolean {
    const step = this.#advised?.steps[0]
    if (this.#advised === null || step === undefined) return false
    return step.kind === 'wait' || (step.kind === 'start' && pendingStopOrStartCommand(step, this.#advised) !== null)
  }

  async #noteRecord(clusterId: string): Promise<void> {
    this.#isRecordDue = false
    const change = await this.#record.takeChange(clusterId)
    if (change === null) return
    this.#isSnapshotOld ||= change === 'steps'
    this.#timing.changed({ isUrgent: true })
    this.#notify()
  }

  /** Never rejects. */
  async #assess(): Promise<void> {
    const { watcher, timers } = this.sources
    if (this.#isStopped) return
    if (this.#isSnapshotOld && this.#seen.failure === null) {
      this.#isSnapshotOld = false
      await watcher.readNow()
      await this.#updates.run(() => this.#update())
      await this.#logSchedule.underWay
    }
    const { changes, options } = await this.#updates.run(async () => {
      await this.#update()
      return { changes: this.#timing.begin(), options: this.#known() }
    })
    const startedAt = timers.now()
    const isBusy = this.#isBusy()
    try {
      const assessment = await (isBusy ? this.#readWhileBusy(options) : this.#read(options))
      if (assessment.reading.isLive) await this.#updates.run(() => this.#takeAssessment(assessment))
      // The steps stay as they were while one runs, but a check before a write needs the alarms.
      const kept = isBusy ? this.#advised : null
      const { alarms } = assessment.reading
      this.#advised = kept === null ? assessment : { ...kept, reading: { ...kept.reading, alarms } }
      this.#problem = null
      this.#wasBusy ||= isBusy
    } catch (error) {
      this.#problem = errorText(error)
    }
    this.#timing.finish({
      changes: isBusy ? null : changes,
      durationMs: timers.now() - startedAt,
      hasFailed: this.#problem !== null,
      isWaitingWithoutSnapshots: this.#seen.failure !== null && this.#isWaiting(),
    })
    await this.#updates.run(async () => this.#publish())
  }

  /** What the watcher and the schedule have read. Nothing while the cluster does not answer. */
  #known(): Partial<ReadOptions> {
    const { snapshot, failure } = this.#seen
    const { capabilities } = this.#logSchedule
    if (snapshot === null || failure !== null) return {}
    const known = this.#tracker.beginAssessment()
    return { snapshot, known, wellLed: this.#wellLed, ...(capabilities === null ? {} : { capabilities }) }
  }

  async #read(known: Partial<ReadOptions>, stores: IncidentStores = this.#record): Promise<Assessment> {
    const { cluster, requestTimeoutMs: durationMs } = this.sources
    const ports = { ...this.sources.ports, ...stores, choices: async () => this.#choices }
    const previous = this.#live === null ? {} : { previous: this.#live }
    // While a step runs, the followed directories are not read again, just as the steps are not renewed.
    const followed = this.#directories === null || stores !== this.#record ? {} : { directories: this.#directories }
    try {
      const assessment = await readAssessment(cluster, ports, { durationMs, ...known, ...previous, ...followed })
      // The incident state must not see an older snapshot after a newer one, or it would detect the same wipe again.
      this.#isSnapshotOld ||= assessment.reading.snapshot.readAt !== known.snapshot?.readAt
      return assessment
    } catch (error) {
      const clusterId = this.#seen.snapshot?.clusterId
      // A step may have stopped the last broker that was up.
      const isAllDown = error instanceof NoBrokerReachableError && error.isEveryBrokerDown
      const remembered =
        isAllDown && clusterId !== undefined ? await assessFromRecord(ports, clusterId, new Date()) : null
      if (remembered === null) throw error
      return remembered
    }
  }

  #readWhileBusy(known: Partial<ReadOptions>): Promise<Assessment> {
    const alarms = this.#live?.reading.alarms ?? []
    return assessWhileBusy(
      (stores) => this.#read({ ...known, skipsGroups: true }, stores),
      this.#record,
      new Set(this.#electing),
      alarms,
    )
  }

  async #takeAssessment(assessment: Assessment): Promise<void> {
    const hasSameInputs = this.#live !== null && isDeepStrictEqual(planInputsOf(this.#live), planInputsOf(assessment))
    await this.#tracker.takeVerdicts(assessment, hasSameInputs && this.#live?.choices === assessment.choices)
    this.#note(await this.#alarms.update(assessment.reading))
    this.#live = assessment
    if (!hasSameInputs) this.#planning = null
  }

  #plannedWith(): PlanningContext | null {
    const { capabilities } = this.#logSchedule
    if (capabilities === null || this.#live === null) return null
    try {
      const elections = electionsBy(this.sources.method, capabilities)
      this.#methodProblem = null
      return this.#planning?.elections === elections ? this.#planning : { ...this.#live.reading.planning, elections }
    } catch (error) {
      this.#methodProblem = errorText(error)
      return null
    }
  }

  #publish(): void {
    const { snapshot } = this.#seen
    const before = this.#shown.outage
    this.#planning = this.#plannedWith()
    const problems = [...this.#logSchedule.problems, ...(this.#methodProblem === null ? [] : [this.#methodProblem])]
    const outage = snapshot && {
      clusterId: snapshot.clusterId,
      ...this.#tracker.listed(snapshot.internalTopics),
      assessment: this.#live,
      alarms: this.#live?.reading.alarms ?? NONE,
      planning: this.#planning,
      reading: this.#logSchedule.reading,
      confirmedAt: this.#logSchedule.confirmedAt,
      problems: before !== null && isDeepStrictEqual(problems, before.problems) ? before.problems : problems,
    }
    const isSame = outage === null || (before !== null && hasSameFields(outage, before))
    if (!isSame || this.#notices !== this.#shown.notices) {
      this.#shown = { ...this.#shown, outage: isSame ? before : outage, notices: this.#notices }
    }
    this.#notify()
  }

  #notify(): void {
    const now = this.current()
    if (now === this.#lastNotified) return
    this.#lastNotified = now
    for (const listener of this.#listeners) listener()
  }
}

function hasSameFields<T extends object>(a: T, b: T): boolean {
  return (Object.keys(a) as (keyof T)[]).every((key) => a[key] === b[key])
}

/** The parts of a snapshot, other than brokers and partitions, that can change the next step. */
function surroundingsOf({
  topicConfigs,
  internalTopics,
  logDirs,
  problems,
  refused,
  stalledLeaders,
}: ClusterSnapshot): unknown {
  const failed = logDirs?.filter(({ state }) => state === 'offline').map(({ broker, path }) => [broker, path])
  return [
    topicConfigs,
    internalTopics,
    failed,
    problems.some(({ code }) => code === 'noQuorum'),
    refused,
    stalledLeaders,
  ]
}

/** What the plan of a partition depends on, beside its own logs. */
function planInputsOf({ reading, incident }: Assessment): unknown {
  return [reading.planning, reading.alarms, incident.remembered]
}

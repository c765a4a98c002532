import { isDeepStrictEqual } from 'node:util'
import pLimit from 'p-limit'
import type { Assessment } from '../../assessment/assessment.js'
import type { MethodChoice } from '../../assessment/plan/election-method.js'
import { NO_CHOICES, type OperatorChoices } from '../../assessment/steps/choices.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import { NONE } from '../../lib/shared-lists.js'
import { errorText } from '../../lib/text/error-text.js'
import { pendingStopOrStartCommand } from '../drive/nodes/host-command.js'
import { assessFromRecord } from '../read/from-record.js'
import type { ClusterToRead, IncidentPorts } from '../read/ports.js'
import { type ReadOptions, readAssessment } from '../read/read-assessment.js'
import type { LagCluster } from '../wait/follower-lag.js'
import type { WaitProgress } from '../wait/wait-meter.js'
import { assessWhileBusy } from './assess-while-busy.js'
import { FollowedRecord } from './followed-record.js'
import { FollowedWait } from './followed-wait.js'
import { LogSchedule, type ScheduleSources } from './log-schedule.js'
import { NoticeLog } from './notice-log.js'
import { changedBrokers, type Notice } from './notices.js'
import type { Outage } from './outage.js'
import { Tracker } from './tracker.js'

export interface WatchSources extends ScheduleSources {
  readonly cluster: ClusterToRead & LagCluster
  readonly watcher: Watcher
  readonly ports: IncidentPorts
  readonly method: MethodChoice
  /** The time limit for the logs that an assessment reads itself. */
  readonly requestTimeoutMs: number
  /** Whether this program is changing the cluster or the incident state. The steps are not renewed meanwhile. */
  isBusy(): boolean
}

/** The recovery steps of the last assessment. */
interface AdvisedSteps {
  /** Null until the first assessment has finished. */
  readonly assessment: Assessment | null
  /** False if the cluster, the incident state or a choice has changed since. The steps must not be followed then. */
  readonly isCurrent: boolean
  /** Why the last assessment failed, in one line, or null if it succeeded. */
  readonly problem: string | null
  /** The progress of the next step, if that is a wait or a start in progress. */
  readonly waiting?: WaitProgress | undefined
}

export interface Watched {
  /** Null until the cluster has been read. */
  readonly outage: Outage | null
  readonly steps: AdvisedSteps
  /** Oldest first. */
  readonly notices: readonly Notice[]
}

/** After an assessment, the watch rests this many times as long as it took, unless something urgent happens. */
const REST_FACTOR = 4
/** Caps the rest, because an assessment that only waited for a silent broker has caused no load. */
const LONGEST_REST_MS = 30_000
const RETRY_MS = 5_000
/** The pause between two assessments in a `wait` step while no broker answers, when no snapshot triggers one. */
const WAIT_MS = 1_000
/** Maximum log reads before an assessment. Partitions that keep changing must not hold the alarms back. */
const MAX_LOG_READS = 2

type Urgency = 'now' | 'afterRest'

/**
 * Keeps the assessment of a watched cluster up to date, in one loop: it takes the newest snapshot, reads the logs that
 * are due, assesses both, and publishes the result. Other methods only request work from that loop, except for
 * `assessNow`. It does not write to the cluster.
 */
export class Watch {
  readonly #listeners = new Set<() => void>()
  readonly #tracker = new Tracker()
  readonly #electing = new Set<string>()
  readonly #notices = new NoticeLog((partition) => this.#electing.has(partitionName(partition)))
  readonly #logSchedule: LogSchedule
  readonly #record: FollowedRecord
  readonly #wait: FollowedWait
  readonly #unsubscribe: () => void

  #shown: Watched = { outage: null, steps: { assessment: null, isCurrent: false, problem: null }, notices: [] }
  #seen: Pick<ReturnType<Watcher['current']>, 'snapshot' | 'fullReadAt' | 'failure'> = {
    snapshot: null,
    fullReadAt: null,
    failure: null,
  }
  #choices: OperatorChoices = NO_CHOICES
  #advised: Assessment | null = null
  #problem: string | null = null
  /** The last assessment for which brokers answered. */
  #live: Assessment | null = null

  #due: Urgency | null = null
  /** Cancels the rest after an assessment. Null if the watch is not resting. */
  #cancelRest: (() => void) | null = null
  /** With `assessing`, the steps become current when the running assessment finishes, unless more changes. */
  #steps: 'outdated' | 'assessing' | 'current' = 'outdated'
  #isStateCheckDue = false
  /** Whether the watcher's snapshot is older than a step's change, or than the snapshot of an assessment. */
  #isSnapshotOld = false
  #wasBusy = false
  #isStopped = false
  /** The resolvers of the `readNow` calls that wait for the next round of the loop. */
  readonly #awaitingRead: (() => void)[] = []
  #hasNews = true
  #resume = (): void => {}
  /** Serializes the loop and `assessNow`. Both write the incident state, which must get readings in order. */
  readonly #oneReading = pLimit(1)
  #lastNotified: Watched | null = null

  constructor(private readonly sources: WatchSources) {
    this.#record = new FollowedRecord(sources.ports)
    this.#wait = new FollowedWait({ ...sources, hosts: sources.ports.hosts }, () => this.#notify())
    this.#logSchedule = new LogSchedule(sources, this.#tracker)
    this.#unsubscribe = sources.watcher.subscribe(() => this.#wake())
    void this.#loop()
  }

  current(): Watched {
    const isCurrent = this.#steps === 'current' && !this.#isBusy()
    const steps = { ...this.#wait.shown(this.#advised), isCurrent, problem: this.#problem }
    if (!hasSameFields(steps, this.#shown.steps)) this.#shown = { ...this.#shown, steps }
    return this.#shown
  }

  /** @returns a function that ends the subscription */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Polls the incident state, the supervisors and a running wait. Call it regularly, as they send no events. */
  poll(): void {
    const advised = this.#isBusy() || this.#isStopped ? null : this.#advised
    this.#wait.poll(advised)
    if (advised !== null && this.sources.ports.supervision?.hasNewsFor(advised)) this.#request('afterRest')
    this.#isStateCheckDue = true
    this.#wake()
  }

  /** Marks the snapshot and the steps as outdated, so that the cluster is read and assessed again. */
  invalidate(): void {
    this.#isSnapshotOld = true
    this.#changed('now')
  }

  choose(choices: OperatorChoices): void {
    const before = this.#choices.entries
    this.#choices = choices
    if (before === choices.entries || before.size + choices.entries.size === 0) return
    this.#changed('now')
  }

  /** Marks partitions that this program is electing, so that they raise no alarm. Call the result to unmark them. */
  electing(partitions: readonly TopicPartition[]): () => void {
    const names = partitions.map(partitionName)
    for (const name of names) this.#electing.add(name)
    return () => {
      for (const name of names) this.#electing.delete(name)
      this.#changed('now')
    }
  }

  /** Reads the cluster and all logs. Resolves when their assessment is shown. */
  async readNow(): Promise<void> {
    this.#wake()
    if (!this.#isStopped) await new Promise<void>((resolve) => this.#awaitingRead.push(resolve))
  }

  /**
   * Assesses the cluster from a new reading, without any cached snapshot or log, as the check before a write requires.
   * Rejects if the cluster cannot be read.
   */
  assessNow(): Promise<Assessment> {
    return this.#oneReading(async () => {
      const assessment = await this.#read({})
      // In Auto mode the program is busy from the first step to the last, so only these readings can update the steps.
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
    this.#cancelRest?.()
    this.#wake()
    this.#listeners.clear()
    return this.#record.close()
  }

  async #loop(): Promise<void> {
    while (await this.#waitForNews()) {
      const awaiting = this.#awaitingRead.splice(0)
      await this.#round(awaiting.length > 0)
      for (const resolve of awaiting) resolve()
    }
    for (const resolve of this.#awaitingRead) resolve()
  }

  /** Runs the loop's body once. With `isForced`, it reads and assesses everything, whether or not that is due. */
  async #round(isForced: boolean): Promise<void> {
    if (isForced || this.#needsSnapshot()) {
      this.#isSnapshotOld = false
      await this.#awaitWhilePublishing(this.sources.watcher.readNow())
    }
    await this.#takeSnapshot()
    if (isForced) this.#logSchedule.demandAll()
    for (let reads = 0; reads < MAX_LOG_READS && !this.#isStopped; reads += 1) {
      const read = this.#logSchedule.begin()
      if (read === null) break
      // A read that only confirms the logs can wait long for a silent broker, and must not hold up anything urgent.
      const logs = await this.#awaitWhilePublishing(
        read.logs,
        () => !isForced && read.onlyConfirms && this.#due === 'now',
      )
      if (logs === undefined) break
      if (await read.take(logs)) this.#changed('now')
    }
    const clusterId = this.#seen.snapshot?.clusterId
    if (clusterId === undefined || this.#isStopped) return
    if (this.#mayAssess()) await this.#checkIncidentState(clusterId)
    if (isForced || this.#mayAssess()) await this.#assess(isForced)
    this.#publish()
  }

  /** Awaits slow work, and publishes new snapshots meanwhile. Returns undefined if it gives up, or the watch stops. */
  async #awaitWhilePublishing<T>(work: Promise<T>, givesUp = (): boolean => false): Promise<T | undefined> {
    let isSettled = false
    const settle = (): void => {
      isSettled = true
      this.#wake()
    }
    work.then(settle, settle)
    do await this.#takeSnapshot()
    while (!isSettled && !givesUp() && (await this.#waitForNews()))
    // What has arrived meanwhile may need a round of its own.
    this.#hasNews = true
    return isSettled ? work : undefined
  }

  /** Waits until something may have changed. Returns false once the watch has stopped. */
  async #waitForNews(): Promise<boolean> {
    if (!this.#hasNews) await new Promise<void>((resolve) => (this.#resume = resolve))
    this.#hasNews = this.#isStopped
    return !this.#isStopped
  }

  #wake(): void {
    this.#hasNews = true
    this.#resume()
  }

  /** Asks for an assessment without outdating the present steps. */
  #request(urgency: Urgency): void {
    if (this.#due !== 'now') this.#due = urgency
    this.#wake()
  }

  #changed(urgency: Urgency): void {
    this.#steps = 'outdated'
    this.#request(urgency)
  }

  #mayAssess(): boolean {
    return this.#due === 'now' || (this.#due === 'afterRest' && this.#cancelRest === null)
  }

  #needsSnapshot(): boolean {
    return this.#isSnapshotOld && this.#seen.failure === null && this.#mayAssess()
  }

  #isBusy(): boolean {
    return this.#electing.size > 0 || this.sources.isBusy()
  }

  async #takeSnapshot(): Promise<void> {
    if (this.#isStopped) return
    const before = this.#seen
    const { snapshot, fullReadAt, failure } = this.sources.watcher.current()
    if (failure !== before.failure) {
      this.#notices.takeFailure(failure)
      this.#changed('now')
    }
    if (snapshot !== null && snapshot !== before.snapshot) await this.#mergeSnapshot(snapshot, before.snapshot)
    this.#seen = { snapshot, fullReadAt, failure }
    if (fullReadAt !== before.fullReadAt && before.fullReadAt !== null) {
      this.#logSchedule.everythingRead()
      // Alarms, doubts, emptied logs and the service depend on partitions with a leader, which only an assessment reads.
      const { alarms = [], doubts = [], service } = this.#live?.reading ?? {}
      const seenEmpty = this.#live?.incident.remembered.seenEmpty ?? []
      if (alarms.length + doubts.length + seenEmpty.length > 0 || service !== undefined) this.#request('afterRest')
    }
    if (this.#wasBusy && !this.#isBusy()) this.#changed('now')
    this.#wasBusy = this.#isBusy()
    // Skip the check while a reading runs, because that may be writing the incident state.
    if (snapshot !== null && this.#isStateCheckDue && this.#oneReading.activeCount === 0)
      await this.#checkIncidentState(snapshot.clusterId)
    this.#publish()
  }

  async #mergeSnapshot(snapshot: ClusterSnapshot, before: ClusterSnapshot | null): Promise<void> {
    const at = snapshot.readAt
    const brokers = before === null ? [] : changedBrokers(before.brokers, snapshot.brokers)
    this.#logSchedule.snapshotSeen({ haveBrokersChanged: brokers.length > 0 })
    const ids = brokers.map(({ broker }) => broker)
    const merged = await this.#tracker.merge(snapshot, ids, { kind: before === null ? 'before' : 'at', at })
    this.#notices.takeSnapshot(snapshot, before, merged)
    if (
      before === null ||
      brokers.length > 0 ||
      merged.hasChanged ||
      !isDeepStrictEqual(otherStepInputsOf(before), otherStepInputsOf(snapshot))
    ) {
      this.#changed(brokers.length > 0 || this.#live?.reading.alarms.length ? 'now' : 'afterRest')
    }
    if (this.#due !== null) return
    // Assess again anyway if an online partition has changed, or if the next step is a wait, which can end at any time.
    if (this.#isWaiting() || !isDeepStrictEqual(before?.partitions, snapshot.partitions)) this.#request('afterRest')
  }

  #isWaiting(): boolean {
    const step = this.#advised?.steps[0]
    if (this.#advised === null || step === undefined) return false
    return step.kind === 'wait' || (step.kind === 'start' && pendingStopOrStartCommand(step, this.#advised) !== null)
  }

  async #checkIncidentState(clusterId: string): Promise<void> {
    this.#isStateCheckDue = false
    const change = await this.#record.takeChange(clusterId)
    if (change === null) return
    this.#isSnapshotOld ||= change === 'steps'
    this.#changed('now')
  }

  async #assess(isForced: boolean): Promise<void> {
    const { timers } = this.sources
    let [startedAt, isBusy] = [0, false]
    const read = this.#oneReading(() => {
      // The next round begins with a new snapshot.
      if (this.#isStopped || (!isForced && this.#needsSnapshot())) return undefined
      ;[startedAt, isBusy] = [timers.now(), this.#isBusy()]
      this.#due = null
      if (this.#steps === 'outdated') this.#steps = 'assessing'
      return isBusy ? this.#readWhileBusy(this.#reusableReads()) : this.#read(this.#reusableReads())
    })
    try {
      const assessment = await this.#awaitWhilePublishing(read)
      if (assessment === undefined) return
      if (assessment.reading.isLive) {
        await this.#notices.takeAlarms(assessment.reading)
        this.#live = assessment
      }
      // The steps stay as they were while one runs, but a check before a write needs the alarms.
      const kept = isBusy ? this.#advised : null
      const { alarms } = assessment.reading
      this.#advised = kept === null ? assessment : { ...kept, reading: { ...kept.reading, alarms } }
      this.#problem = null
      this.#wasBusy ||= isBusy
    } catch (error) {
      this.#problem = errorText(error)
    }
    const hasFailed = this.#problem !== null
    this.#steps = isBusy || hasFailed || this.#steps === 'outdated' ? 'outdated' : 'current'
    const repeatMs = hasFailed ? RETRY_MS : this.#seen.failure !== null && this.#isWaiting() ? WAIT_MS : 0
    if (repeatMs > 0) this.#request('afterRest')
    this.#rest(Math.max(repeatMs, Math.min((timers.now() - startedAt) * REST_FACTOR, LONGEST_REST_MS)))
  }

  #rest(ms: number): void {
    this.#cancelRest?.()
    this.#cancelRest = null
    if (ms <= 0 || this.#isStopped) return
    this.#cancelRest = this.sources.timers.after(ms, () => {
      this.#cancelRest = null
      this.#wake()
    })
  }

  /** The snapshot and logs that an assessment can reuse. Empty if they are outdated, or the cluster does not answer. */
  #reusableReads(): Partial<ReadOptions> {
    const { snapshot, failure } = this.#seen
    const { capabilities } = this.#logSchedule
    if (snapshot === null || failure !== null || this.#isSnapshotOld) return {}
    const known = this.#tracker.currentLogs()
    return { snapshot, known, ...(capabilities === null ? {} : { capabilities }) }
  }

  async #read(known: Partial<ReadOptions>, stores: IncidentStores = this.#record): Promise<Assessment> {
    const { cluster, requestTimeoutMs: durationMs, method: electionMethod } = this.sources
    const ports = { ...this.sources.ports, ...stores, choices: async () => this.#choices }
    const previous = this.#live === null ? {} : { previous: this.#live }
    try {
      const assessment = await readAssessment(cluster, ports, { durationMs, electionMethod, ...known, ...previous })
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

  #publish(): void {
    const { snapshot } = this.#seen
    const before = this.#shown.outage
    const problems = [...this.#logSchedule.problems]
    const outage = snapshot && {
      clusterId: snapshot.clusterId,
      partitions: this.#tracker.listed(),
      assessment: this.#live,
      alarms: this.#live?.reading.alarms ?? NONE,
      isReading: this.#logSchedule.isReading,
      problems: before !== null && isDeepStrictEqual(problems, before.problems) ? before.problems : problems,
    }
    const isSame = outage === null || (before !== null && hasSameFields(outage, before))
    if (!isSame || this.#notices.all !== this.#shown.notices) {
      this.#shown = { ...this.#shown, outage: isSame ? before : outage, notices: this.#notices.all }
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
function otherStepInputsOf({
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

import { type DiskLogs, NO_DISK_LOGS } from '../../assessment/comparison/disk-logs.js'
import type { MethodChoice } from '../../assessment/plan/election-method.js'
import type { SeenEmptyStorage } from '../../incident/detectors/remembered.js'
import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { ClusterSnapshot, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { AcceptableCode, Strategy } from '../../kafka/replication/planning-context.js'
import type { Clock } from '../../lib/clock.js'
import { type Slices, sharedSlices } from '../../lib/slices.js'
import type { Diagnosis, DiagnosisChanges } from '../diagnosis/diagnosis.js'
import type { Assembled } from '../live/assemble.js'
import { LiveAssembly } from '../live/assembly.js'
import { composeDiagnosis } from '../live/compose.js'
import { LiveDecisions } from '../live/decisions.js'
import { LedLogs } from '../live/led-logs.js'
import { type Arrived, type ClusterToRead, LogSchedule, type ScheduleOptions } from '../live/log-schedule.js'
import { changedBrokers, leaderNotices, logDirNotices, type Notice } from '../live/notices.js'
import { OpenAlarms } from '../live/open-alarms.js'
import type { WellLed } from '../live/read-led-logs.js'
import { changesOf, NO_CHANGES, sameSurroundings } from '../live/snapshot-changes.js'
import { takeUpLogs } from '../live/take-up.js'
import { mergeOffline, type Tracked } from '../live/tracked.js'

interface DiagnosisChoices {
  readonly strategy: Strategy
  readonly method: MethodChoice
  /** Codes overruled for every partition. */
  readonly accepted: ReadonlySet<AcceptableCode>
}

export interface LiveOptions extends DiagnosisChoices, ScheduleOptions {
  /** Keeps which brokers were seen with empty logs; absent: that is remembered as long as it runs. */
  readonly memory?: SeenEmptyStorage
}

/** What a diagnosis rests on, for those who would else read it again. */
interface SettledRead {
  readonly snapshot: ClusterSnapshot
  /** The logs of offline partitions that have not changed since they were read. */
  readonly known: readonly PartitionEvidence[]
  readonly wellLed: WellLed
  readonly capabilities?: Capabilities
}

export interface LiveDiagnosis {
  /** Null: nothing was read of the cluster yet. */
  current(): Diagnosis | null
  /** The newest last; no more than the last NOTICES_KEPT. A new list whenever one is added. */
  notices(): readonly Notice[]
  /** Called after each change of either. @returns ends the subscription */
  subscribe(listener: () => void): () => void
  /** This program is electing leaders for these: theirs do not come by themselves, and no alarm is about them. @returns ends that */
  electing(partitions: readonly TopicPartition[]): () => void
  /** Reads the cluster and all logs now; resolves when what follows from them is there. */
  readNow(): Promise<void>
  /** What `current` rests on, once the work in hand is done. Null: logs are being read, or this program is electing. */
  settled(): Promise<SettledRead | null>
  /** Another writer has changed what is remembered: the alarms are worked out again. */
  reconsider(): void
  /** Takes up what the incident record now holds of stopped brokers' disks. */
  seeDiskLogs(diskLogs: DiskLogs): void
  /** An operator knows of the wiped partitions: they are no alarm any more. Rejects where that cannot be kept. */
  acknowledgeWiped(): Promise<void>
  stop(): void
}

const NOTICES_KEPT = 2_000

type LiveClock = Pick<Clock, 'monotonicMs' | 'now'>

/**
 * Keeps a diagnosis of a watched cluster up to date. Logs are read of partitions that are offline again, or that changed, at once; of all
 * of them with the full reads of the watcher, but slower. Never two log reads at once. Sends nothing that writes. Long work is done in
 * slices; where nothing changed nothing is published.
 */
export function diagnoseLive(
  cluster: ClusterToRead,
  watcher: Watcher,
  options: LiveOptions,
  clock: LiveClock,
): LiveDiagnosis {
  return new RunningDiagnosis(cluster, watcher, options, clock)
}

class RunningDiagnosis implements LiveDiagnosis {
  readonly #listeners = new Set<() => void>()
  readonly #unsubscribe: () => void
  readonly #schedule: LogSchedule
  readonly #choices: DiagnosisChoices
  #diagnosis: Diagnosis | null = null
  #notices: readonly Notice[] = []
  #stopped = false

  #snapshot: ClusterSnapshot | null = null
  #fullReadAt: Date | null = null
  #readFailure: string | null = null
  readonly #dirs = new Map<string, 'failed' | 'good'>()
  #tracked: Tracked[] = []
  readonly #decisions = new LiveDecisions()
  readonly #alarms = new OpenAlarms()
  readonly #led: LedLogs
  readonly #assembly: LiveAssembly
  /** An election of this program has ended. */
  #decideAnew = false
  #diskLogs: DiskLogs = NO_DISK_LOGS

  #confirmedAt: Date | null = null
  #logProblems: readonly string[] = []

  #work: Promise<void> | null = null
  #workLeft = false

  constructor(
    cluster: ClusterToRead,
    private readonly watcher: Watcher,
    options: LiveOptions,
    private readonly clock: LiveClock,
  ) {
    this.#choices = options
    const progressed = () => {
      this.#compose(NO_CHANGES)
      this.#tell([], true)
    }
    this.#schedule = new LogSchedule(cluster, options, clock, progressed, () => void this.#update())
    this.#led = new LedLogs(cluster, options.durationMs, () => void this.#update())
    this.#assembly = new LiveAssembly(options.memory ?? null, this.#led)
    this.#unsubscribe = watcher.subscribe(() => void this.#update())
    void this.#update()
  }

  current = () => this.#diagnosis
  notices = () => this.#notices

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  electing(partitions: readonly TopicPartition[]): () => void {
    const end = this.#assembly.electing(partitions)
    return () => {
      end()
      this.reconsider()
    }
  }

  reconsider(): void {
    this.#decideAnew = true
    void this.#update()
  }

  seeDiskLogs(diskLogs: DiskLogs): void {
    if (diskLogs === this.#diskLogs) return
    this.#diskLogs = diskLogs
    void this.#update()
  }

  async settled(): Promise<SettledRead | null> {
    await this.#led.ended
    while (this.#work !== null) await this.#work
    const snapshot = this.#snapshot
    if (snapshot === null || this.#schedule.reading !== null || this.#assembly.isElectingAny) return null
    const known = this.#tracked.flatMap(({ evidence, version, readVersion }) =>
      evidence !== null && version === readVersion ? [evidence] : [],
    )
    const { capabilities } = this.#decisions
    return { snapshot, known, wellLed: this.#led.wellLed, ...(capabilities === null ? {} : { capabilities }) }
  }

  async readNow(): Promise<void> {
    await this.watcher.readNow()
    // A log read that is in progress began before whatever this is asked for: another one follows it.
    this.#schedule.demandAll()
    do {
      await this.#update()
      await Promise.all([this.#schedule.ended, this.#led.ended])
      await this.#update()
    } while (!this.#stopped && (this.#schedule.busy || this.#work !== null))
  }

  async acknowledgeWiped(): Promise<void> {
    await this.#assembly.acknowledgeWiped(this.#snapshot?.clusterId ?? null)
    this.#decideAnew = true
    await this.#update()
  }

  stop(): void {
    this.#stopped = true
    this.#unsubscribe()
    this.#listeners.clear()
  }

  /** Works off whatever has changed; never twice at the same time, and again if something comes in meanwhile. */
  #update(): Promise<void> {
    this.#workLeft = true
    this.#work ??= this.#workOff().finally(() => {
      this.#work = null
      // A change may have come between the end of the loop and this callback.
      return this.#workLeft && !this.#stopped ? this.#update() : undefined
    })
    return this.#work
  }

  async #workOff(): Promise<void> {
    while (this.#workLeft && !this.#stopped) {
      this.#workLeft = false
      await this.#step()
    }
  }

  async #step(): Promise<void> {
    const slices = sharedSlices
    const watched = this.watcher.current()
    const notices = this.#failureNotices(watched.failure)
    let changes = NO_CHANGES
    let changed = this.#decideAnew
    this.#decideAnew = false
    let freshCosts = false
    let fullRead = false
    const { snapshot } = watched
    if (snapshot !== null && snapshot !== this.#snapshot) {
      const seen = await this.#see(snapshot, slices)
      changes = seen.changes
      changed ||= seen.changed
      notices.push(...seen.notices)
    }
    if (watched.fullReadAt !== this.#fullReadAt) {
      // What stopping a broker would cost depends on partitions that are well.
      freshCosts = (this.#assembly.current?.alarms.length ?? 0) > 0
      if (this.#fullReadAt !== null) this.#schedule.everythingRead()
      fullRead = true
      this.#fullReadAt = watched.fullReadAt
    }
    if (this.#led.takeArrived()) changed = true
    const arrived = this.#schedule.take()
    if (arrived !== null && (await this.#takeUp(arrived, slices))) changed = true
    await this.#decisions.seeDiskLogs(this.#diskLogs, this.#tracked, slices)
    if (await this.#decisions.decide(this.#tracked, this.#choices, slices)) changed = true
    const { context } = this.#decisions
    if (snapshot === null || context === null || this.#stopped) return this.#tell(notices, false)

    if (changed || freshCosts) {
      const before = this.#assembly.current
      const now = await this.#assembly.assemble(this.#tracked, snapshot, context, slices)
      changed ||= alarmTexts(now) !== alarmTexts(before)
      if (changed) this.#assembly.current = now
      notices.push(...(await this.#alarms.update(now, snapshot, slices)))
      changes = { ...changes, regrouped: now.regrouped }
      if (await this.#decisions.seeEmptyBrokers(now.emptyBrokers, this.#tracked, slices)) this.#workLeft = true
    }
    this.#assembly.lookAtLed(snapshot, fullRead)
    const begun = this.#schedule.begin(this.#tracked)
    const toPublish = changed || begun || arrived?.seen === true || this.#saysOtherwise()
    if (toPublish) this.#compose(changes)
    this.#tell(notices, toPublish)
  }

  #failureNotices(failure: string | null): Notice[] {
    if (failure === this.#readFailure) return []
    const at = this.clock.now()
    this.#readFailure = failure
    return [failure === null ? { at, kind: 'readWorksAgain' } : { at, kind: 'readFailed', text: failure }]
  }

  async #see(
    snapshot: ClusterSnapshot,
    slices: Slices,
  ): Promise<{ changes: DiagnosisChanges; changed: boolean; notices: Notice[] }> {
    const before = this.#snapshot
    const at = snapshot.readAt
    this.#schedule.snapshotSeen()
    const brokers = before === null ? [] : changedBrokers(before.brokers, snapshot.brokers)
    if (brokers.length > 0) this.#schedule.demandCapabilities()
    const notices: Notice[] = [
      ...brokers.map((change): Notice => ({ at, kind: 'broker', ...change })),
      ...logDirNotices(this.#dirs, snapshot.logDirs ?? [], at),
    ]
    const since = { kind: before === null ? ('before' as const) : ('at' as const), at }
    const changedIds = new Set(brokers.map(({ broker }) => broker))
    const merged = await mergeOffline(this.#tracked, snapshot, changedIds, since, slices)
    this.#tracked = merged.tracked
    this.#snapshot = snapshot
    const changes = changesOf(merged)
    if (before !== null && changes.appeared.length > 0) {
      notices.push({ at, kind: 'wentOffline', partitions: changes.appeared })
    }
    if (changes.vanished.length > 0) notices.push({ at, kind: 'vanished', partitions: changes.vanished })
    notices.push(...leaderNotices(changes.gotLeader, (partition) => !this.#assembly.isElecting(partition), at))
    const renewed = await this.#decisions.seeSnapshot(snapshot, this.#tracked, this.#choices, slices)
    const changed =
      renewed ||
      before === null ||
      merged.changed ||
      changes !== NO_CHANGES ||
      brokers.length > 0 ||
      !sameSurroundings(before, snapshot)
    return { changes, changed, notices }
  }

  /** @returns whether anything came that was not known */
  async #takeUp(arrived: Arrived, slices: Slices): Promise<boolean> {
    this.#logProblems = arrived.read.problems
    const { changed, incomplete, confirmedAt } = await takeUpLogs(arrived, slices)
    if (incomplete) this.#schedule.waitForSnapshot()
    this.#confirmedAt = confirmedAt ?? this.#confirmedAt
    const contextChanged = await this.#decisions.takeUp(arrived, slices)
    return changed || contextChanged
  }

  #problems(): readonly string[] {
    const { methodProblem } = this.#decisions
    return methodProblem === null ? this.#logProblems : [...this.#logProblems, methodProblem]
  }

  /** Nothing about partitions, but what was read, or could not be, is another than the last diagnosis says. */
  #saysOtherwise(): boolean {
    const said = this.#diagnosis
    return said?.confirmedAt !== this.#confirmedAt || said.problems.join('\n') !== this.#problems().join('\n')
  }

  #compose(changes: DiagnosisChanges): void {
    const assembled = this.#assembly.current
    const { context } = this.#decisions
    const snapshot = this.#snapshot
    if (assembled === null || context === null || snapshot === null) return
    this.#diagnosis = composeDiagnosis({
      sequence: (this.#diagnosis?.sequence ?? 0) + 1,
      snapshot,
      context,
      assembled,
      reading: this.#schedule.reading,
      confirmedAt: this.#confirmedAt,
      changes,
      problems: this.#problems(),
    })
  }

  #tell(notices: readonly Notice[], published: boolean): void {
    if (this.#stopped || (notices.length === 0 && !published)) return
    if (notices.length > 0) this.#notices = [...this.#notices, ...notices].slice(-NOTICES_KEPT)
    for (const listener of this.#listeners) listener()
  }
}

function alarmTexts(assembled: Assembled | null): string {
  return (assembled?.alarms ?? []).map(({ text }) => text).join('\n')
}

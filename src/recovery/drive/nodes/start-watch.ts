import { type LastBrokerStart, type LogLoading, loadedLogsIn } from '../../../disks/inspection/server-log.js'
import { isAnyInUse } from '../../../disks/log-dir/broker-lock.js'
import type { Disks } from '../../../hosts/disks.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import { activityOn, type ProcessActivity } from '../../../hosts/process-activity.js'
import { failedExitText } from '../../../kafka/cluster/node-exit.js'
import { markOf, type SupervisedState } from '../../../kafka/cluster/supervision.js'
import { capitalized } from '../../../lib/text/wording.js'
import type { Counters, Measurement } from '../../wait/wait-meter.js'
import { failureWithExit } from '../inspection/last-failure.js'
import { readLastStartFromServerLog } from '../inspection/read-last-start.js'

export interface BrokerStartState extends Measurement {
  /** `loading` means that the broker is recovering its logs, and `waiting` that nothing shows yet how the start will end. */
  readonly kind: 'failed' | 'loading' | 'waiting'
  readonly text: string
  /** Set if a process holds the broker's log directories, or its supervisor runs one for this start. */
  readonly isRunning?: true
}

interface HostObservation {
  readonly isRunning: boolean
  readonly process: ProcessActivity | null
  readonly supervised: SupervisedState | null
  /** Identifies the file or command that gave the log. Null if none is named, or the command gave nothing usable. */
  readonly logSource: string | null
  /** What the server log says about the last start, or a string that says why it could not be read. */
  readonly log: LastBrokerStart | string
}

const NO_LOG = 'Its log says why; name it with --server-log or --server-log-command.'

/** An idle JVM reads a few kilobytes a second, so reads count as activity only in units of this size. */
const READ_UNIT_BYTES = 16 * 1024 * 1024

/** Watches a broker's start on its host, because the cluster shows only a successful start and never a failed one. */
export class BrokerStartWatch {
  #before: HostObservation | null = null
  #hasRun = false
  /** The start time of the first new process that was seen. */
  #startTime: number | undefined
  /** The supervisor's id for the process of this start. */
  #runId: string | null = null
  /** Only the end of the server log is read, so the counts of a finished directory have to be remembered. */
  #loaded: LogLoading['dirs'] = new Map()
  /** The node ran as a controller only, and that process has not been seen to end. */
  #isController = false

  /** @param name what the texts call the node, such as "controller 101" */
  constructor(
    private readonly broker: number,
    private readonly disks: () => Disks,
    private readonly name = `broker ${broker}`,
  ) {}

  /**
   * Notes the host's state before the start, so that the exit of an earlier process does not count as this start's failure.
   * @param isRestart whether a process that runs now is meant to end. Otherwise it may be a start that is under way.
   */
  async begin(isRestart = true): Promise<void> {
    const disks = this.disks()
    this.#isController = (await disks.processOf(this.broker).catch(nullIfUnreadable)) === 'controller'
    const before = await this.#observe(disks).catch(nullIfUnreadable)
    this.#before = before
    if (isRestart || this.#isController || before === null) return
    this.#hasRun = before.isRunning && typeof before.log === 'object' && before.log.isStarting
    if (this.#hasRun) this.#startTime = before.process?.startTime
    if (before.supervised?.phase === 'running') this.#runId = before.supervised.runId
  }

  /** Returns the current state of the start, or null if the host cannot be read. */
  async state(): Promise<BrokerStartState | null> {
    // A controller-only node shuts down before it starts as a broker. That exit must not count as a failed start.
    if (this.#isController) await this.begin()
    if (this.#isController) return { kind: 'waiting', text: `Node ${this.broker} still runs as a controller only.` }
    const observed = await this.#observe().catch(nullIfUnreadable)
    if (observed === null) return null
    const { isRunning, process, supervised, logSource } = observed
    if (this.#hasRunEnded(supervised)) return this.#failed(observed, supervised)
    if (this.#before !== null && logSource !== null && logSource !== this.#before.logSource && !this.#hasRun) {
      // This log is read for the first time, and may still end with the exit of an earlier process. In a pod, it
      // takes the place of a temporary controller's log.
      this.#before = { ...this.#before, log: observed.log, logSource }
      return this.state()
    }
    const log = typeof observed.log === 'string' ? null : observed.log
    const loading = this.#measure(log?.loading ?? null)
    if (isRunning) {
      // In a restart, the process that is seen running may still be the old one, whose exit is no failure.
      const old = this.#before?.process?.startTime
      this.#hasRun ||= this.#before?.isRunning !== true || (old !== undefined && old !== (process?.startTime ?? old))
      if (this.#hasRun) this.#startTime ??= process?.startTime
      // A wrapper script, or a supervisor that is not known, can replace a crashed process between two observations.
      if (this.#hasRun && process !== null && process.startTime !== this.#startTime) return this.#failed(observed, null)
      const measured = { ...loading, isRunning, activity: process === null ? {} : countersOf(process) }
      if (log?.loading == null)
        return {
          ...measured,
          kind: 'waiting',
          text: `${capitalized(this.name)} runs, and has not joined the cluster yet.`,
        }
      return {
        ...measured,
        kind: 'loading',
        text: `${capitalized(this.name)} is loading its logs. A restart would begin that again.`,
      }
    }
    const isLogNew = typeof this.#before?.log === 'object'
    const isNewProcess = this.#before?.isRunning !== true || (isLogNew && log?.hasBegun === true)
    // Until a new JVM writes its first line, the log ends with the exit of the previous one.
    const isLaunched = supervised?.phase === 'running' && this.#runId !== null
    if (this.#hasRun || (log?.hasExited === true && isNewProcess && (isLogNew || !isLaunched))) {
      // The process may have ended after its supervisor was asked.
      const now = supervised && (await this.disks().stateOf(this.broker).catch(nullIfUnreadable))
      return this.#failed(observed, this.#hasRunEnded(now) ? now : null)
    }
    // The old process has ended, so the next one that takes the locks is the new one.
    if (this.#before?.isRunning === true) this.#before = observed
    const text = isLaunched
      ? `${capitalized(this.name)} is launched, and has not opened its log directories yet.`
      : `No process uses the log directories of ${this.name} yet.`
    return { ...loading, kind: 'waiting', text, ...(isLaunched && { isRunning: true }) }
  }

  /** Whether the supervisor shows that the process of this start has ended, even if it never took a lock. */
  #hasRunEnded(now: SupervisedState | null): boolean {
    if (now?.runId == null) return false
    const before = this.#before?.supervised ?? null
    const hasFailed = failedExitText(now.lastExit) !== null
    if (this.#runId === null) {
      if (before === null && now.phase !== 'running') return now.phase === 'restarting' && hasFailed
      if (now.runId === before?.runId) return false
      this.#runId = now.runId
      // The first process that is seen may be the supervisor's second attempt already.
      const isNewExit = before !== null && Number(now.lastExit?.at) > Number(before.lastExit?.at ?? 0)
      if (before?.phase === 'stopped' && hasFailed && isNewExit && now.restarts !== 0) return true
    }
    return now.runId !== this.#runId || now.phase === 'stopped' || now.phase === 'restarting'
  }

  /**
   * Describes a failed start. `ended` is the supervisor's state if its last exit belongs to this start, and else null.
   */
  #failed({ log, isRunning }: HostObservation, ended: SupervisedState | null): BrokerStartState {
    const isReplaced = isRunning || ended?.phase === 'running'
    const logged = typeof log === 'string' ? null : isReplaced ? log.failureIfRetried : log.failureIfStopped
    const failure = failureWithExit(logged, ended?.lastExit ?? null)
    const noCause = isReplaced ? 'Read its log for the cause.' : 'Its log has no error.'
    const mark = markOf(ended, 'controllerOnly')
    const sentences = [
      `${capitalized(this.name)} has exited${isReplaced ? ' during its start, and was started again' : ''}.`,
      failure?.text ?? [],
      typeof log === 'string' ? log : failure === null ? noCause : [],
      mark === null ? [] : `It is still set up as a controller only, which you can undo by hand. ${mark.undo}`,
    ]
    return { kind: 'failed', text: sentences.flat().join(' ') }
  }

  #measure(loading: LogLoading | null): Measurement {
    if (loading === null) return {}
    this.#loaded = new Map([...this.#loaded, ...loading.dirs])
    const { done, total } = loadedLogsIn(this.#loaded)
    return {
      ...(total > 0 && { work: { left: total - done, total, unit: 'log' } }),
      progress: { done, ...(loading.segment !== null && { [loading.segment]: 1 }) },
    }
  }

  async #observe(disks = this.disks()): Promise<HostObservation> {
    const layout = await disks.layoutOf(this.broker)
    const supervised = await disks.stateOf(this.broker).catch(nullIfUnreadable)
    // The locks are checked before the server log is read, so that the log of a process that has exited is complete.
    const isRunning = await isAnyInUse(disks, layout.logDirs)
    const after = typeof this.#before?.log === 'object' ? this.#before.log.end : []
    const [process, log] = await Promise.all([
      isRunning ? activityOn(disks, layout.logDirs) : null,
      readLastStartFromServerLog(disks, layout, after),
    ])
    const isLogKnown = log !== null && (typeof log !== 'string' || layout.logCommand == null)
    const logSource = isLogKnown ? JSON.stringify(layout.logCommand ?? layout.serverLog) : null
    return { isRunning, process, supervised, logSource, log: log ?? NO_LOG }
  }
}

/**
 * The counters whose growth shows that a restart advances. The old process closes its segment files, and then the new
 * one opens and reads them.
 */
function countersOf({ startTime, openSegments, readBytes }: ProcessActivity): Counters {
  return {
    [`closed by ${startTime}`]: -openSegments,
    [`opened by ${startTime}`]: openSegments,
    [`read by ${startTime}`]: Math.floor(readBytes / READ_UNIT_BYTES),
  }
}

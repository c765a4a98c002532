import { type LastBrokerStart, type LogLoading, loadedLogsIn } from '../../disks/inspection/server-log.js'
import { isAnyInUse } from '../../disks/log-dir/broker-lock.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import type { Disks } from '../../hosts/hosts.js'
import { activityOn, type ProcessActivity } from '../../hosts/process-activity.js'
import type { Counters, Measurement } from '../wait/wait-meter.js'
import { readLastStartFromServerLog } from './read-last-start.js'

export interface BrokerStartState extends Measurement {
  /** `loading` means that the broker is recovering its logs, and `waiting` that nothing shows yet how the start will end. */
  readonly kind: 'failed' | 'loading' | 'waiting'
  readonly text: string
  /** Set if a process holds the broker's log directories. */
  readonly isRunning?: true
}

interface HostObservation {
  readonly isRunning: boolean
  readonly process: ProcessActivity | null
  readonly hasLogSource: boolean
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
  /** Only the end of the server log is read, so the counts of a finished directory have to be remembered. */
  #loaded: LogLoading['dirs'] = new Map()
  /** The node ran as a controller only, and that process has not been seen to end. */
  #isController = false

  constructor(
    private readonly broker: number,
    private readonly disks: () => Disks,
  ) {}

  /** Notes the host's state before the start, so that the exit of an earlier process does not count as this start's failure. */
  async begin(): Promise<void> {
    const disks = this.disks()
    this.#isController = (await disks.processOf(this.broker).catch(nullIfUnreadable)) === 'controller'
    this.#before = await this.#observe(disks).catch(nullIfUnreadable)
  }

  /** Returns the current state of the start, or null if the host cannot be read. */
  async state(): Promise<BrokerStartState | null> {
    // A controller-only node shuts down before it starts as a broker. That exit must not count as a failed start.
    if (this.#isController) await this.begin()
    if (this.#isController) return { kind: 'waiting', text: `Node ${this.broker} still runs as a controller only.` }
    const observed = await this.#observe().catch(nullIfUnreadable)
    if (observed === null) return null
    if (this.#before?.hasLogSource === false && observed.hasLogSource && !this.#hasRun) {
      // The new process has shown where its log is, and that log still ends with the exit of the previous one.
      this.#before = { ...this.#before, log: observed.log, hasLogSource: true }
      return this.state()
    }
    const { isRunning, process } = observed
    const log = typeof observed.log === 'string' ? null : observed.log
    const loading = this.#measure(log?.loading ?? null)
    if (isRunning) {
      // In a restart, the process that is seen running may still be the old one, whose exit is no failure.
      const old = this.#before?.process?.startTime
      this.#hasRun ||= this.#before?.isRunning !== true || (old !== undefined && old !== (process?.startTime ?? old))
      if (this.#hasRun) this.#startTime ??= process?.startTime
      // A supervisor can replace a crashed process between two observations.
      if (this.#hasRun && process !== null && process.startTime !== this.#startTime) {
        const text = `Broker ${this.broker} has exited during its start, and was started again. ${log?.cause ?? 'Read its server.log for the cause.'}`
        return { ...loading, kind: 'failed', text }
      }
      const measured = { ...loading, isRunning, activity: process === null ? {} : countersOf(process) }
      if (log?.loading == null)
        return { ...measured, kind: 'waiting', text: `Broker ${this.broker} runs, and is not yet unfenced.` }
      return {
        ...measured,
        kind: 'loading',
        text: `Broker ${this.broker} is loading its logs. A restart would begin that again.`,
      }
    }
    const hasBegunSince = typeof this.#before?.log === 'object' && log?.hasBegun === true
    const isNewProcess = this.#before?.isRunning !== true || hasBegunSince
    const hasExited = this.#hasRun || (log?.hasExited === true && isNewProcess)
    if (!hasExited) {
      // The old process has ended, so the next one that takes the locks is the new one.
      if (this.#before?.isRunning === true) this.#before = observed
      return { ...loading, kind: 'waiting', text: `No process uses the log directories of broker ${this.broker} yet.` }
    }
    const cause = typeof observed.log === 'string' ? observed.log : observed.log.cause
    return { kind: 'failed', text: `Broker ${this.broker} has exited. ${cause ?? 'Its server.log has no error.'}` }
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
    // The locks are checked before the server log is read, so that the log of a process that has exited is complete.
    const isRunning = await isAnyInUse(disks, layout.logDirs)
    const after = typeof this.#before?.log === 'object' ? this.#before.log.end : ''
    const [process, log] = await Promise.all([
      isRunning ? activityOn(disks, layout.logDirs) : null,
      readLastStartFromServerLog(disks, layout, after),
    ])
    return { isRunning, process, hasLogSource: log !== null, log: log ?? NO_LOG }
  }
}

/** In a restart, the old process closes its segments before the new one opens and reads them. */
function countersOf({ startTime, openSegments, readBytes }: ProcessActivity): Counters {
  return {
    [`closed by ${startTime}`]: -openSegments,
    [`opened by ${startTime}`]: openSegments,
    [`read by ${startTime}`]: Math.floor(readBytes / READ_UNIT_BYTES),
  }
}

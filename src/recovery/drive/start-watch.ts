import type { LastBrokerStart } from '../../disks/inspection/server-log.js'
import { isInUse } from '../../disks/log-dir/broker-lock.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import type { Disks } from '../../hosts/hosts.js'
import { readLastStartFromServerLog } from './read-last-start.js'

export interface BrokerStartState {
  /** `loading` means that the broker is recovering its logs, and `waiting` that nothing shows yet how the start will end. */
  readonly kind: 'failed' | 'loading' | 'waiting'
  readonly text: string
}

interface HostObservation {
  readonly isRunning: boolean
  /** What the server log says about the last start, or a string that says why it could not be read. */
  readonly log: LastBrokerStart | string
}

const NO_LOG = 'Its log says why; name it with --server-log or --server-log-command.'

/** Watches a broker's start on its host, because the cluster shows only a successful start and never a failed one. */
export class BrokerStartWatch {
  #before: HostObservation | null = null
  #hasRun = false
  /** The node ran as a controller only, and that process has not been seen to end. */
  #isController = false

  constructor(
    private readonly broker: number,
    private readonly disks: () => Disks,
  ) {}

  /** Notes the host's state before the start, so that the exit of an earlier process does not count as this start's failure. */
  async begin(): Promise<void> {
    this.#isController = (await this.disks().processOf(this.broker).catch(nullIfUnreadable)) === 'controller'
    this.#before = await this.#observe().catch(nullIfUnreadable)
  }

  /** Returns the current state of the start, or null if the host cannot be read. */
  async state(): Promise<BrokerStartState | null> {
    // A controller-only node shuts down before it starts as a broker. That exit must not count as a failed start.
    if (this.#isController) await this.begin()
    if (this.#isController) return { kind: 'waiting', text: `Node ${this.broker} still runs as a controller only.` }
    const observed = await this.#observe().catch(nullIfUnreadable)
    if (observed === null) return null
    const { isRunning } = observed
    const log = typeof observed.log === 'string' ? null : observed.log
    if (isRunning) {
      // In a restart, the process that is seen running may still be the old one, whose exit is no failure.
      this.#hasRun ||= this.#before?.isRunning !== true
      if (log?.recovery != null) return { kind: 'loading', text: `Broker ${this.broker} runs. ${log.recovery}` }
      return { kind: 'waiting', text: `Broker ${this.broker} runs, and is not yet unfenced.` }
    }
    const hasBegunSince = typeof this.#before?.log === 'object' && log?.hasBegun === true
    const isNewProcess = this.#before?.isRunning !== true || hasBegunSince
    const hasExited = this.#hasRun || (log?.hasExited === true && isNewProcess)
    if (!hasExited) {
      // The old process has ended, so the next one that takes the locks is the new one.
      if (this.#before?.isRunning === true) this.#before = observed
      return { kind: 'waiting', text: `No process uses the log directories of broker ${this.broker} yet.` }
    }
    const cause = typeof observed.log === 'string' ? observed.log : observed.log.cause
    return { kind: 'failed', text: `Broker ${this.broker} has exited. ${cause ?? 'Its server.log has no error.'}` }
  }

  async #observe(): Promise<HostObservation> {
    const disks = this.disks()
    const layout = await disks.layoutOf(this.broker)
    // The locks are checked before the server log is read, so that the log of a process that has exited is complete.
    const isRunning = (await Promise.all(layout.logDirs.map((dir) => isInUse(disks, dir)))).includes(true)
    const after = typeof this.#before?.log === 'object' ? this.#before.log.end : ''
    return { isRunning, log: (await readLastStartFromServerLog(disks, layout, after)) ?? NO_LOG }
  }
}

import { createHash } from 'node:crypto'
import { History } from './history.js'
import type { StartFault } from './start-faults.js'

/** Where every simulated node listens. */
export const HOST = '127.0.0.1'

/** up: unfenced. fenced: its port answers, but it is in no Metadata answer. down: its port is closed. */
export type BrokerState = 'up' | 'fenced' | 'down'

export class SimulatedBroker {
  readonly id: number
  readonly rack: string | null
  /** log.dirs as it is now; removeLogDir takes one out. */
  logDirs: readonly string[]
  /** log.dirs as the scenario began. */
  readonly configuredLogDirs: readonly string[]
  readonly failedLogDirs: Set<string>
  /** metadata.log.dir; may be one of log.dirs. */
  readonly metadataLogDir: string
  readonly responseDelayMs: number
  /** How long this broker's view of the metadata lags behind the controller, ms. */
  readonly metadataDelayMs: number
  readonly state: History<BrokerState>
  /** Where it listens; 0 before it ever did. Kept over restarts. */
  port = 0
  /**
   * Whether its last stop left a clean shutdown file in every directory that it will start with. If not, the controller takes it
   * out of every ISR and ELR when it registers again (KIP-966).
   */
  stoppedCleanly: boolean
  /** How far it had read the metadata log when it stopped, and when (ms); null: not while this cluster runs. */
  stoppedAt: { readonly end: number; readonly at: number } | null = null
  /**
   * Since when no request of it reaches a controller, nor the controllers' log it (ms): it answers, with the view of that moment. Null: not cut off.
   */
  cutOffAt: number | null = null
  /** It serves, but has no address on the listener that clients use: it is in no list, and its port is closed to them. */
  readonly notOnListener: boolean
  /** Its registration's epoch, a metadata offset. */
  brokerEpoch: number
  /** What its first log directory has, and keeps it from starting. */
  startFaults: readonly StartFault[]
  readonly strayLogs: readonly { readonly topic: string; readonly partition: number; readonly sizeBytes: number }[]
  /** By path. */
  readonly #directoryIds = new Map<string, string>()

  constructor(init: {
    readonly id: number
    readonly rack: string | null
    readonly logDirs: readonly string[]
    readonly failedLogDirs: readonly string[]
    readonly metadataLogDir: string
    readonly responseDelayMs: number
    readonly metadataDelayMs: number
    readonly state: BrokerState
    readonly stoppedCleanly: boolean
    readonly notOnListener: boolean
    readonly startFaults?: readonly StartFault[] | undefined
    readonly strayLogs?: SimulatedBroker['strayLogs'] | undefined
  }) {
    this.id = init.id
    this.rack = init.rack
    this.logDirs = init.logDirs
    this.configuredLogDirs = init.logDirs
    this.failedLogDirs = new Set(init.failedLogDirs)
    this.metadataLogDir = init.metadataLogDir
    this.responseDelayMs = init.responseDelayMs
    this.metadataDelayMs = init.metadataDelayMs
    this.state = new History(init.state)
    this.stoppedCleanly = init.stoppedCleanly
    this.notOnListener = init.notOnListener
    this.strayLogs = init.strayLogs ?? []
    this.brokerEpoch = init.id
    this.startFaults = init.startFaults ?? []
  }

  get isUp(): boolean {
    return this.state.current === 'up'
  }

  isOnline(logDir: string): boolean {
    return !this.failedLogDirs.has(logDir)
  }

  /** directory.id of the directory's meta.properties (KIP-858). The same in every run. */
  directoryId(logDir: string): string {
    const id = this.#directoryIds.get(logDir) ?? idFrom(`${this.id}:${logDir}`)
    this.#directoryIds.set(logDir, id)
    return id
  }

  /** Formats an empty disk at this path: it gets another id. */
  formatLogDir(logDir: string): void {
    if (logDir === this.configuredLogDirs[0]) this.startFaults = []
    this.#directoryIds.set(logDir, idFrom(this.directoryId(logDir)))
  }

  /** Without any good log directory, or without the one of its metadata, a broker exits (4.4.0: LogManager, ReplicaManager). */
  get canRun(): boolean {
    return this.isOnline(this.metadataLogDir) && this.logDirs.some((dir) => this.isOnline(dir))
  }
}

function idFrom(text: string): string {
  return createHash('sha256').update(text).digest().subarray(0, 16).toString('base64url')
}

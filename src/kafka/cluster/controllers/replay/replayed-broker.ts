import { SECURITY_PROTOCOLS } from '../../../config/security-protocols.js'
import type { RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import type { BrokerHistory } from '../facts.js'
import type { RegisteredBroker } from './image.js'
import type { ReplicaPast } from './replica-past.js'

/** The first ids are reserved (Kafka's DirectoryId): MIGRATING, UNASSIGNED and LOST name no directory. */
const RESERVED_PREFIX = 'AAAAAAAAAAAAAAAAAAAA'
const LOST = 'AAAAAAAAAAAAAAAAAAAAAg'

export function isRealDirectory(directory: string | undefined): directory is string {
  return directory !== undefined && !directory.startsWith(RESERVED_PREFIX)
}

/** A broker's state in the replay. It is kept after an unregistration, since the id may return with other disks. */
export class ReplayedBroker {
  /** Null while the broker is unregistered. */
  registration: RegisteredBroker | null = null
  history: BrokerHistory = { epoch: -1, registeredAt: null, directories: [], replaced: [] }
  /** The broker's log directories that have not failed since it started. */
  online: readonly string[] = []
  /**
   * Whether `history.directories` lists all the directories of the broker's start. A snapshot leaves out those that
   * failed while the broker ran.
   */
  isStartKnown = false
  readonly earlyReports = new EarlyReports()
  /** Whether the broker has been unfenced since it started. A snapshot does not show that, so it is then assumed. */
  #hasServed = false
  #incarnation: string | null = null
  readonly #everSeen = new Set<string>()

  /**
   * @param at in ms since 1970, or null for a record of the snapshot
   * @returns the directories that the broker never had before, or null if a running broker only amended its
   *   registration
   */
  register(record: RecordData<'RegisterBroker'>, at: number | null): string[] | null {
    const { brokerId: id, rack, fenced, logDirs, incarnationId } = record
    const listeners = record.endPoints.map(({ name, host, port, securityProtocol }) => ({
      name,
      host,
      port,
      securityProtocol: SECURITY_PROTOCOLS[securityProtocol] ?? null,
    }))
    this.registration = { id, listeners, rack, fenced }
    this.online = logDirs
    const fresh = logDirs.filter((directory) => !this.#everSeen.has(directory))
    for (const directory of fresh) this.#everSeen.add(directory)
    const epoch = Number(record.brokerEpoch)
    const { directories, replaced } = this.history
    if (incarnationId === this.#incarnation) {
      this.history = { ...this.history, epoch, directories: [...directories, ...fresh] }
      return null
    }
    this.#incarnation = incarnationId
    this.isStartKnown = at !== null || fenced
    this.#hasServed = at === null || !fenced
    const registeredAt = at === null ? null : new Date(at)
    const left = logDirs.length === 0 ? [] : directories.map((directory) => ({ directory, at: registeredAt }))
    this.history = {
      epoch,
      registeredAt,
      directories: logDirs,
      replaced: [...replaced, ...left].filter(({ directory }) => !logDirs.includes(directory)),
    }
    return fresh
  }

  setFenced(fenced: boolean): void {
    if (this.registration !== null) this.registration = { ...this.registration, fenced }
    if (fenced) return
    this.#hasServed = true
    // The registered process still runs, so the reports were not those of a new start.
    this.earlyReports.take()
  }

  /** Notes that the broker reported a replica in another directory. `EarlyReports` decides whether that was a move. */
  noteReport(report: DirectoryReport): void {
    const hasStopped = this.#hasServed && this.registration?.fenced !== false
    this.earlyReports.note(report, hasStopped || !this.history.directories.includes(report.to))
  }

  /** Notes a directory that holds a replica. If it had failed, the registration in a snapshot does not list it. */
  noteDirectory(directory: string): void {
    this.#everSeen.add(directory)
  }

  /** Notes that the broker started without a directory, which the registration in a snapshot may not have listed. */
  noteLeftOut(directory: string, at: Date | null): void {
    const { replaced } = this.history
    if (replaced.some((known) => known.directory === directory)) return
    this.history = { ...this.history, replaced: [...replaced, { directory, at }] }
  }

  startedWithout(directory: string): boolean {
    const { directories } = this.history
    return this.isStartKnown && directories.length > 0 && !directories.includes(directory)
  }

  /**
   * Like Kafka's DirectoryId.isOnline: an unassigned replica is online, and so is any on a broker that lists no
   * directory.
   */
  hasOnline(directory: string | undefined): boolean {
    if (!isRealDirectory(directory)) return directory !== LOST
    return this.online.length === 0 || this.online.includes(directory)
  }
}

/** The directory reports of one broker start reach the log within this time of each other. */
const SAME_START_MS = 1_000

/** A broker reported a replica in another directory, although it is registered with the earlier one. */
export interface DirectoryReport {
  readonly partition: {
    directoryOn(broker: number): string | undefined
    ensurePast(broker: number): ReplicaPast
  }
  readonly from: string
  readonly to: string
  readonly leaderEpoch: number
  /** In ms since 1970. */
  readonly at: number
}

/**
 * Keeps the directory reports that a broker sent before it registered.
 *
 * The controller refuses a restarted broker's registration until its earlier session has expired. Meanwhile the broker
 * may already report its replicas' directories, with its earlier broker epoch (measured on 4.4.0). Such a report looks
 * like a move between directories. The reports that a running broker cannot have sent are kept here, until the
 * registration shows which directories are missing.
 */
class EarlyReports {
  #certain: DirectoryReport[] = []
  /** The other reports of the last second. They count as moves unless a report of a new start follows. */
  #recent: DirectoryReport[] = []

  /**
   * @param isCertain whether the report names an unregistered directory, or the registered broker has stopped serving
   */
  note(report: DirectoryReport, isCertain: boolean): void {
    if (report.at - (this.#recent.at(-1)?.at ?? report.at) > SAME_START_MS) this.#recent = []
    if (!isCertain && this.#certain.length === 0) {
      this.#recent.push(report)
      return
    }
    for (const other of this.#recent) if (report.at - other.at <= SAME_START_MS) this.#certain.push(other)
    this.#recent = []
    this.#certain.push(report)
  }

  /** Returns the reports of a new start, and forgets every report. */
  take(): readonly DirectoryReport[] {
    const reports = this.#certain
    this.#certain = []
    this.#recent = []
    return reports
  }
}

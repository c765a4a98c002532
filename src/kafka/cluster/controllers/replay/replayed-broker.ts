import { SECURITY_PROTOCOLS } from '../../../config/security-protocols.js'
import type { RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import type { BrokerHistory } from '../facts.js'
import type { RegisteredBroker } from './image.js'
import type { ReplicaPast } from './replica-past.js'

/** By Kafka's SecurityProtocol id. */
/** The first ids are reserved (Kafka's DirectoryId): MIGRATING, UNASSIGNED and LOST name no directory. */
const RESERVED_PREFIX = 'AAAAAAAAAAAAAAAAAAAA'
const LOST = 'AAAAAAAAAAAAAAAAAAAAAg'

export function isRealDirectory(directory: string | undefined): directory is string {
  return directory !== undefined && !directory.startsWith(RESERVED_PREFIX)
}

/** What the records so far say of one broker. It outlives an unregistration: its id may return with other disks. */
export class ReplayedBroker {
  /** Null: unregistered. */
  registration: RegisteredBroker | null = null
  history: BrokerHistory = { epoch: -1, registeredAt: null, directories: [], replaced: [] }
  /** Its directories that have not failed since it started. */
  online: readonly string[] = []
  /** False: `history.directories` is from a snapshot, which leaves out those that failed while the broker ran. */
  isStartKnown = false
  readonly earlyReports = new EarlyReports()
  /** It has been unfenced since it started. A snapshot does not show that, and it mostly holds. */
  #hasServed = false
  #incarnation: string | null = null
  readonly #everSeen = new Set<string>()

  /**
   * @param at ms since 1970; null: the record is from a snapshot
   * @returns the directories that it never had before; null: the running broker only amended its registration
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
    // The registered start still runs, so the reports were its own.
    this.earlyReports.take()
  }

  noteReport(report: DirectoryReport): void {
    const hasStopped = this.#hasServed && this.registration?.fenced !== false
    this.earlyReports.note(report, hasStopped || !this.history.directories.includes(report.to))
  }

  /** Notes a directory that holds a replica. A snapshot's registration lacks it if it had failed. */
  noteDirectory(directory: string): void {
    this.#everSeen.add(directory)
  }

  /** Notes that it started without a directory that a snapshot's registration did not list. */
  noteLeftOut(directory: string, at: Date | null): void {
    const { replaced } = this.history
    if (replaced.some((known) => known.directory === directory)) return
    this.history = { ...this.history, replaced: [...replaced, { directory, at }] }
  }

  startedWithout(directory: string): boolean {
    const { directories } = this.history
    return this.isStartKnown && directories.length > 0 && !directories.includes(directory)
  }

  /** As Kafka's DirectoryId.isOnline: what names no directory, or a broker that names none, counts as online. */
  hasOnline(directory: string | undefined): boolean {
    if (!isRealDirectory(directory)) return directory !== LOST
    return this.online.length === 0 || this.online.includes(directory)
  }
}

/** Reports of one start reach the log within this time of each other. ms */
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
  /** ms since 1970. */
  readonly at: number
}

/**
 * A starting broker may report its replicas' directories before it registers, with the epoch of its earlier start: the
 * controller refuses the registration until the earlier session has run out (measured on 4.4.0). Such a report looks
 * like a move. This keeps those that a running broker cannot have sent, until the registration shows what is missing.
 */
class EarlyReports {
  #certain: DirectoryReport[] = []
  /** The last second's other reports: moves, unless a certain one follows. */
  #recent: DirectoryReport[] = []

  /** @param isCertain it names a directory that is not registered, or the registered broker has stopped serving */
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

  /** Returns the reports of a new start, and forgets all. */
  take(): readonly DirectoryReport[] {
    const reports = this.#certain
    this.#certain = []
    this.#recent = []
    return reports
  }
}

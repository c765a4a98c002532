import type { ReplicaPast } from './replica-past.js'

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
export class EarlyReports {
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

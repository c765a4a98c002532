import type { SalvagedFile, SalvageManifest } from '../../salvage/manifest.js'
import type { Transactions } from '../../salvage/reading/transactions.js'
import type { RecordCells } from '../../salvage/show/record-cells.js'
import type { IncidentSummary } from '../../views/incident-summary.js'

/** A salvage that this machine knows for the cluster. */
export interface SavedFolder {
  readonly folder: string
  /** A string: why it cannot be read, one line. */
  readonly manifest: SalvageManifest | string
  /** False: the record of the present incident does not name it. */
  readonly isOfIncident: boolean
}

/** Some records of one saved file. Only one page is kept, so a file of any size can be browsed. */
export interface SavedPage {
  readonly folder: string
  readonly file: SalvagedFile
  /** The offsets at which the pages before it began, then its own. */
  readonly starts: readonly number[]
  /** Null: it is being read. A string: why it cannot be, one line. */
  readonly read: ReadPage | string | null
}

export interface ReadPage {
  readonly records: readonly RecordCells[]
  /** The first offset of the next page. Null: this is the last one. */
  readonly next: number | null
  /** From the check of the partition's files, which reads them whole and is made once. */
  readonly transactions: Transactions
}

export interface LoadedSummary {
  readonly summary: IncidentSummary
  /** Reports that cannot be read, one line each. */
  readonly problems: readonly string[]
}

/** What was read of this machine's salvages and reports. Null: not yet. */
export interface SavedState {
  /** Newest first. */
  readonly folders: readonly SavedFolder[] | null
  readonly page: SavedPage | null
  readonly summary: LoadedSummary | null
}

export const NOTHING_READ: SavedState = { folders: null, page: null, summary: null }

import type { SalvagedFile } from '../manifest.js'
import type { OpenedSalvage } from '../reading/open-salvage.js'
import type { SavedPartition } from '../reading/saved-partition.js'
import { savedBatches } from '../reading/saved-partition.js'
import type { Transactions } from '../reading/transactions.js'
import { type OffsetSpan, type ShownEntry, shownIn } from './shown-record.js'

/**
 * Selects records of a partition. `from` and `to` are inclusive offsets. `broker` selects the files that were saved
 * from that broker, or whose records it also holds.
 */
export interface ShownPart {
  readonly broker?: number
  readonly from?: number
  readonly to?: number
}

/** The files of a partition that hold something of this part. */
export function filesOf({ files }: SavedPartition, part: ShownPart): SalvagedFile[] {
  return files.filter((file) => {
    const ofBroker = part.broker === undefined || file.broker === part.broker || file.alsoOn.includes(part.broker)
    return ofBroker && rangesOf(file, part).length > 0
  })
}

/** Streams a file's entries within this part, in constant memory. @throws InputFileError */
export async function* savedEntries(
  { folder }: OpenedSalvage,
  file: SalvagedFile,
  part: ShownPart,
  transactions: Transactions,
): AsyncGenerator<Iterable<ShownEntry>, void, undefined> {
  const ranges = rangesOf(file, part)
  for await (const batches of savedBatches(folder, file)) {
    for (const batch of batches) yield shownIn(file.topic, batch, ranges, transactions.outcomeOf(batch))
  }
}

function rangesOf({ ranges }: SalvagedFile, { from = 0, to = Number.MAX_SAFE_INTEGER }: ShownPart): OffsetSpan[] {
  return ranges
    .map((range) => ({ from: Math.max(range.from, from), to: Math.min(range.to, to) }))
    .filter((range) => range.from <= range.to)
}

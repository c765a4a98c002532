import type { SalvagedFile } from '../../salvage/manifest.js'
import { type OpenedSalvage, openSalvage } from '../../salvage/reading/open-salvage.js'
import {
  checkFiles,
  nothingSaved,
  type SavedPartition,
  savedPartitions,
  surveyPartition,
} from '../../salvage/reading/saved-partition.js'
import type { Transactions } from '../../salvage/reading/transactions.js'
import { filesOf, savedEntries } from '../../salvage/show/read-saved.js'
import type { ShownEntry } from '../../salvage/show/shown-record.js'
import type { Document } from '../../views/document.js'
import { namesText } from '../../views/grouping.js'
import { recordsText } from '../../views/records-text.js'
import { documentText } from '../../views/render.js'
import { fileSummary, folderSummary, notShown } from '../../views/salvage.js'
import { recordToJson } from '../json/record-json.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { savedSelectionOf } from '../tasks/named-partitions.js'

export interface SalvageShowOptions extends JsonOption {
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
  readonly broker?: number
  /** The range of offsets to show. Both ends are inclusive. */
  readonly from?: number
  readonly to?: number
  readonly limit?: number
}

/** The default of --limit for text output, which fills a few screens. */
const LIMIT = 100
/** Maximum rows per table. Further rows start a new table, with its own column widths. */
const TABLE_ROWS = 1000

export const salvageShow: CommandHandler<SalvageShowOptions> = async (context, given, [folder = '']) => {
  const options = { ...given, ...savedSelectionOf(given) }
  const salvage = await openSalvage(folder)
  const partitions = savedPartitions(salvage.manifest, options).filter((one) => filesOf(one, options).length > 0)
  if (partitions.length === 0) {
    const all = savedPartitions(salvage.manifest, {})
    const holds = all.length === 0 ? 'it holds no records' : `it holds ${namesText(all)}`
    throw new CliError(EXIT.failed, `${nothingSaved(salvage, options)}; ${holds}`)
  }
  await checkFiles(salvage, partitions)
  if (context.output.json) await writeDocument(context, salvage, partitions, options)
  else await writeText(context, salvage, partitions, options)
  return EXIT.done
}

/** A file to show, whose partition has been checked. */
interface ShownFile {
  readonly file: SalvagedFile
  readonly transactions: Transactions
}

/** Yields the files to show. Each partition is checked completely before any of its records are shown. */
async function* shownFiles(
  { interruption }: CommandContext,
  salvage: OpenedSalvage,
  partitions: readonly SavedPartition[],
  options: SalvageShowOptions,
): AsyncGenerator<ShownFile, void, undefined> {
  for (const partition of partitions) {
    const transactions = await interruption.whileReading(surveyPartition(salvage, partition))
    for (const file of filesOf(partition, options)) yield { file, transactions }
  }
}

async function writeDocument(
  context: CommandContext,
  salvage: OpenedSalvage,
  partitions: readonly SavedPartition[],
  options: SalvageShowOptions,
): Promise<void> {
  const { limit = Number.POSITIVE_INFINITY } = options
  async function* records() {
    let left = limit
    for await (const { file, transactions } of shownFiles(context, salvage, partitions, options)) {
      const { topic, partition, broker } = file
      for await (const entries of savedEntries(salvage, file, options, transactions)) {
        context.interruption.signal.throwIfAborted()
        for (const entry of entries) {
          if (left === 0) return
          left -= 1
          yield { topic, partition, broker, ...recordToJson(entry) }
        }
      }
    }
  }
  const { manifest } = salvage
  const files = partitions.flatMap((partition) => filesOf(partition, options))
  await context.output.documentWithList({ ...manifest, files }, 'records', records())
}

async function writeText(
  context: CommandContext,
  salvage: OpenedSalvage,
  partitions: readonly SavedPartition[],
  options: SalvageShowOptions,
): Promise<void> {
  const { output } = context
  const show = (document: Document): void => output.text(documentText(document, { width: output.columns, all: true }))
  show(folderSummary(salvage.manifest))
  let left = options.limit ?? LIMIT
  const begun = new Set<SalvagedFile>()
  for await (const { file, transactions } of shownFiles(context, salvage, partitions, options)) {
    if (left === 0 || output.closed) break
    begun.add(file)
    show([{ line: '' }, ...fileSummary(file)])
    let table: ShownEntry[] = []
    const flush = async () => {
      if (table.length > 0) output.text(recordsText(table, output.columns))
      table = []
      await output.flushed()
    }
    reading: for await (const entries of savedEntries(salvage, file, options, transactions)) {
      context.interruption.signal.throwIfAborted()
      for (const entry of entries) {
        if (left === 0 || output.closed) break reading
        left -= 1
        table.push(entry)
        if (table.length === TABLE_ROWS) await flush()
      }
    }
    await flush()
  }
  if (left === 0) show([{ line: '' }, ...notShown(partitions, begun, options.limit ?? LIMIT)])
}

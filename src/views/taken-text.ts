import { brokerList, offsetsText, unreadText } from '../lib/text/wording.js'
import type { SalvageReport } from '../salvage/events.js'
import { salvageTotals, savedText } from '../salvage/report.js'
import { onlyOnDisksText } from '../salvage/take/saving-words.js'
import type { ConnectionOptions } from './command-line.js'
import { type Document, sentences } from './document.js'
import type { Remark } from './grouping.js'
import { nextCommand, programOn } from './program.js'

/**
 * What `salvage take` has saved, where, and how to view it.
 * @param toReplay the folders to replay together. Empty if more has to be saved first.
 */
export function takenReport(
  report: SalvageReport,
  connection: ConnectionOptions,
  toReplay: readonly string[] = [report.folder],
  hasUnknownEnd = false,
): Document {
  const totals = salvageTotals(report)
  const notRead = report.partitions.flatMap((one) => one.notRead)
  const empty = totals.saved - totals.records
  return [
    ...sentences([
      `${savedText(hasUnknownEnd ? { ...totals, someNotRead: true } : totals)} in ${report.folder}`,
      hasUnknownEnd ? '? stands for records that a log may have held beyond its damaged end' : null,
      empty > 0 ? `${offsetsText(empty)} without a record: markers of transactions, or compacted` : null,
      notRead.length === 0 ? null : unreadText(notRead),
      onDisksText(report),
      ...readAnywayLines(report),
    ]),
    ...nextCommands(report, connection, toReplay),
  ]
}

/** A short form of `takenReport`, for below an election's report, which has already named what was not read. */
export function savedBefore(report: SalvageReport, connection: ConnectionOptions): Document {
  return [
    ...sentences([`${savedText(salvageTotals(report))} in ${report.folder}`, onDisksText(report)]),
    ...nextCommands(report, connection, [report.folder]),
  ]
}

function onDisksText({ partitions }: SalvageReport): string | null {
  const brokers = partitions.flatMap(({ onDisks = [] }) => onDisks)
  return brokers.length === 0 ? null : `Some of what is truncated is ${onlyOnDisksText(brokers)}`
}

function nextCommands(report: SalvageReport, connection: ConnectionOptions, toReplay: readonly string[]): Document {
  // A salvage of nothing but a COMMIT marker still brings its transaction back.
  if (salvageTotals(report).bytes === 0 || toReplay.length === 0) return []
  const replay = programOn(connection)(['salvage', 'produce', ...toReplay])
  return [
    ...nextCommand('look at what was saved', programOn({})(['salvage', 'show', report.folder])),
    ...nextCommand('once its partitions have leaders, replay it (it asks first)', replay),
  ]
}

/** How to read the brokers that were skipped because of a failed log directory, if any were. */
function readAnywayLines({ failingBrokers }: Pick<SalvageReport, 'failingBrokers'>): string[] {
  if (failingBrokers.length === 0) return []
  return [
    `to read ${brokerList(failingBrokers)} anyway, which may take further log directories offline, add ${readAnywayWords(failingBrokers).join(' ')}`,
  ]
}

/** The options that force a read of these brokers despite a failed log directory. */
export function readAnywayWords(brokers: readonly number[]): string[] {
  return brokers.flatMap((broker) => ['--read-failing-broker', String(broker)])
}

/** The partitions that were not saved completely, each with the reason. */
export function incompleteIn({ partitions }: SalvageReport): Remark[] {
  return partitions.flatMap(({ topic, partition, incomplete }) =>
    incomplete === null ? [] : { topic, partition, code: 'salvageIncomplete', text: incomplete },
  )
}

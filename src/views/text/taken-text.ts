import { brokerList, offsetsText, unreadText } from '../../lib/text/wording.js'
import type { SalvageReport } from '../../salvage/events.js'
import { salvageTotals, savedText } from '../../salvage/report.js'
import { onlyOnDisksText } from '../../salvage/take/saving-words.js'
import type { ConnectionOptions } from './command-line.js'
import { nextLines } from './command-line.js'
import type { Remark } from './grouping.js'

/**
 * What a take has saved, where, and how to look at it.
 * @param toProduce the folders to produce together; none: more has to be saved first
 */
export function takenText(
  { folder, failingBrokers, partitions }: SalvageReport,
  connection: ConnectionOptions,
  width: number | null,
  toProduce: readonly string[] = [folder],
  hasUnknownEnd = false,
): string[] {
  const totals = salvageTotals({ partitions })
  const notRead = partitions.flatMap((one) => one.notRead)
  return [
    `${savedText(hasUnknownEnd ? { ...totals, someNotRead: true } : totals)} in ${folder}`,
    ...(hasUnknownEnd ? ['? is what a log may have held beyond its damaged end'] : []),
    ...(totals.saved <= totals.records
      ? []
      : [`${offsetsText(totals.saved - totals.records)} without a record: markers of transactions, or compacted`]),
    ...(notRead.length === 0 ? [] : [unreadText(notRead)]),
    ...onDisksLines(partitions),
    ...readAnywayLines({ failingBrokers }),
    ...usingLines({ folder, partitions }, connection, width, toProduce),
  ]
}

/** takenText below an election's report. The preview and the report have named what was not read. */
export function savedBeforeText(report: SalvageReport, connection: ConnectionOptions, width: number | null): string[] {
  const { folder } = report
  return [
    `${savedText(salvageTotals(report))} in ${folder}`,
    ...onDisksLines(report.partitions),
    ...usingLines(report, connection, width, [folder]),
  ]
}

function onDisksLines(partitions: SalvageReport['partitions']): string[] {
  const brokers = partitions.flatMap(({ onDisks = [] }) => onDisks)
  return brokers.length === 0 ? [] : [`Some of what is cut is ${onlyOnDisksText(brokers)}`]
}

function usingLines(
  { folder, partitions }: Pick<SalvageReport, 'folder' | 'partitions'>,
  connection: ConnectionOptions,
  width: number | null,
  toProduce: readonly string[],
): string[] {
  // A salvage of nothing but a COMMIT marker still brings its transaction back.
  if (salvageTotals({ partitions }).bytes === 0 || toProduce.length === 0) return []
  const why = 'once its partitions have leaders, produce it again (it asks first)'
  return [
    ...nextLines({}, { why: 'look at what was saved', words: ['salvage', 'show', folder] }, width),
    ...nextLines(connection, { why, words: ['salvage', 'produce', ...toProduce] }, width),
  ]
}

/** How to read the brokers that were left out because of a failed log directory. Empty: none was. */
export function readAnywayLines({ failingBrokers }: Pick<SalvageReport, 'failingBrokers'>): string[] {
  if (failingBrokers.length === 0) return []
  return [
    `to read ${brokerList(failingBrokers)} anyway, which may take further log directories offline, add ${readAnywayWords(failingBrokers).join(' ')}`,
  ]
}

/** The options that have these brokers read although a log directory of theirs has failed. */
export function readAnywayWords(brokers: readonly number[]): string[] {
  return brokers.flatMap((broker) => ['--read-failing-broker', String(broker)])
}

/** Partitions of which something is missing, each with the reason. */
export function incompleteIn({ partitions }: SalvageReport): Remark[] {
  return partitions.flatMap(({ topic, partition, incomplete }) =>
    incomplete === null ? [] : { topic, partition, code: 'salvageIncomplete', text: incomplete },
  )
}

import type { BrokerLink } from './broker-link.js'
import { readingDanger } from './failed-directories.js'
import { fetchRecords } from './fetch-records.js'
import { fetchStretches, stretchLimits } from './fetch-stretches.js'
import { type BrokerReadOptions, type Fail, type LogReadings, nextProbes, remainingTime } from './log-reading.js'
import { readLogDirs } from './read-log-dirs.js'
import { RecordEpochSearch } from './record-epoch-search.js'
import type { WantedRecords } from './records.js'
import type { PartitionState } from './snapshot.js'

/**
 * Finds the epochs of logs from their record batches, on brokers that report no diverging epochs (2.4 to 2.6). That
 * makes the broker read segments, which may take a failing disk offline. So if one of its directories has already
 * failed, the epochs stay unknown.
 * @returns the partitions whose log changed meanwhile; they are removed from `readings`
 */
export async function searchEpochsInRecords(
  link: BrokerLink,
  readings: LogReadings,
  options: BrokerReadOptions,
  fail: Fail,
): Promise<PartitionState[]> {
  const moved: PartitionState[] = []
  const dirs = await readLogDirs(link, options.broker, null, false, remainingTime(options))
  if (readingDanger(options.broker, dirs) !== null) return moved
  for (const reading of readings.values()) {
    const { partition, start, end } = reading
    if (start !== null && end !== null) {
      reading.recordSearch = new RecordEpochSearch(start, end, options.before(partition))
    }
  }
  for (;;) {
    const probes = await nextProbes(readings, options, moved, ({ recordSearch }) => recordSearch)
    const wanted = probes.map(({ topic, partition, probe }): WantedRecords => ({ topic, partition, offset: probe }))
    if (wanted.length === 0) return moved
    const answers = fetchStretches(wanted, (some) => fetchRecords(link, some, stretchLimits(remainingTime(options))))
    for await (const { answer, stretches } of answers) {
      if (answer.kind === 'error') fail(answer, answer.code)
      else if (answer.kind === 'outOfRange' || answer.kind === 'records')
        readings.get(answer)?.recordSearch?.accept(stretches)
    }
  }
}

import { chunks } from '../../lib/groups.js'
import { MalformedBatchError } from '../records/malformed-batch-error.js'
import { batchesIn } from '../records/read-batches.js'
import type { BrokerLink } from './broker-link.js'
import { readingDanger } from './failed-directories.js'
import { fetchRecords } from './fetch-records.js'
import { type BrokerReadOptions, type Fail, type LogReadings, nextProbes, remainingTime } from './log-reading.js'
import { readLogDirs } from './read-log-dirs.js'
import { type EpochStretch, RecordEpochSearch } from './record-epoch-search.js'
import type { FetchedRecords, WantedRecords } from './records.js'
import type { PartitionState } from './snapshot.js'

/** One of them brings a whole batch, of up to a megabyte by default; the others what fits. */
const PARTITIONS_PER_REQUEST = 100
const BYTES_PER_PARTITION = 64 * 1024

/**
 * Finds the epochs of logs by their records, on brokers that report no diverging epochs (2.4 to 2.6). The broker reads segments for it, which may
 * take a failing disk offline: where a directory has failed already the epochs stay unknown.
 * @returns the partitions whose log moved; those are taken out of `readings`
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
    for (const chunk of chunks(wanted, PARTITIONS_PER_REQUEST)) {
      const limits = {
        maxBytes: PARTITIONS_PER_REQUEST * BYTES_PER_PARTITION,
        maxBytesPerPartition: BYTES_PER_PARTITION,
        timeoutMs: remainingTime(options),
      }
      // Whatever is missing in an answer had no room in it: it is asked for again.
      for (const fetched of await fetchRecords(link, chunk, limits)) accept(fetched, readings, fail)
    }
  }
}

function accept(fetched: FetchedRecords, readings: LogReadings, fail: Fail): void {
  const search = readings.get(fetched)?.recordSearch
  const asked = search?.probe() ?? null
  if (search == null || asked === null) return
  if (fetched.kind === 'error') fail(fetched, fetched.code)
  else if (fetched.kind === 'outOfRange') search.accept([])
  else if (fetched.kind === 'records') search.accept(stretchesIn(fetched.bytes, asked))
}

function stretchesIn(bytes: Buffer, asked: number): EpochStretch[] {
  const found: EpochStretch[] = []
  try {
    for (const { leaderEpoch, baseOffset, lastOffset } of batchesIn(bytes)) {
      if (lastOffset >= asked) found.push({ epoch: leaderEpoch, from: baseOffset, to: lastOffset })
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
    // Messages from before Kafka 0.11 have no epochs.
    if (found.length === 0) found.push({ epoch: -1, from: asked, to: asked })
  }
  return found
}

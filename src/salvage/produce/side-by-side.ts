import pLimit from 'p-limit'
import { PARTITIONS_PER_REQUEST } from '../../kafka/cluster/log-reading.js'
import type { FetchedRecords, FetchLimits, WantedRecords } from '../../kafka/cluster/records.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { AT, LENGTH_END } from '../../kafka/records/layout.js'
import { batched, batchedBy } from '../../lib/batched.js'
import type { HistoryFolder } from './history-folders.js'
import type { ClusterToProduce, LogToRead, TargetReads } from './target.js'

/**
 * Partitions are grouped into lanes by their saved bytes, and each lane runs this many at once. Each partition holds
 * one batch in memory.
 */
const LANES = [
  { bytes: 32 * 1024, atOnce: 256 },
  { bytes: 256 * 1024, atOnce: 32 },
] as const
/** The concurrency for larger partitions, and for fetches of a single log. */
const LARGE_AT_ONCE = 8

/** Returns a function that runs the work on one partition as soon as the lane for its size has a free slot. */
export function lanes(): <Result>(savedBytes: number, work: () => Promise<Result>) => Promise<Result> {
  const small = LANES.map(({ bytes, atOnce }) => ({ bytes, limit: pLimit(atOnce) }))
  const large = pLimit(LARGE_AT_ONCE)
  return (savedBytes, work) => (small.find(({ bytes }) => savedBytes <= bytes)?.limit ?? large)(work)
}

export function savedAmount(
  unit: 'bytes' | 'records',
  saved: TopicPartition,
  folders: readonly HistoryFolder[],
): number {
  const files = folders.flatMap(({ partitions }) => partitions.get(partitionName(saved))?.files ?? [])
  return files.reduce((sum, file) => sum + file[unit], 0)
}

/**
 * Merges the concurrent reads of many partitions into single requests. Each partition is compared and checked
 * separately, with about a dozen reads, and has one read in progress at a time.
 */
export function sharedReads(cluster: ClusterToProduce, durationMs: number): TargetReads {
  const stateOf = batched(
    async (partitions: readonly TopicPartition[]) => {
      const { found, missing } = await cluster.readPartitions(partitions)
      const [states, reasons] = [byName(found), byName(missing)]
      return partitions.map(partitionName).map((name) => states.get(name) ?? reasons.get(name)?.text)
    },
    { isSerial: true },
  )
  const logOf = batchedBy(
    async (leader: number, wanted: readonly LogToRead[]) => {
      const onLeader = wanted.map(({ state }) => ({ ...state, replicas: [leader] }))
      const expected = wanted.flatMap(({ earlier }) => earlier ?? [])
      const read = await cluster.readReplicaLogs(onLeader, { durationMs, history: true, placements: false, expected })
      const logs = new Map(read.map((evidence) => [partitionName(evidence.state), evidence]))
      return wanted.map(({ state }) => logs.get(partitionName(state)))
    },
    // Each batch has the whole duration, so a slow broker must not get all its partitions in one.
    { fits: ({ length }) => length < PARTITIONS_PER_REQUEST },
  )
  const together = batchedBy(async (broker: number, all: readonly (readonly [WantedRecords, FetchLimits])[]) => {
    const [wanted, limits] = [all.map(([one]) => one), all[0]?.[1]]
    if (limits === undefined || wanted.length === 1) return []
    const maxBytesPerPartition = Math.ceil(limits.maxBytes / wanted.length)
    const answers = byName(await cluster.records.fetch(broker, wanted, { ...limits, maxBytesPerPartition }))
    return wanted.map((one) => answers.get(partitionName(one)))
  })
  const alone = pLimit(LARGE_AT_ONCE)
  const fetch: TargetReads['records']['fetch'] = async (broker, wanted, limits) => {
    const [only] = wanted
    const shared = only === undefined || wanted.length > 1 ? undefined : await together(broker, [only, limits])
    // A shared response may have had no room for this log, so anything but a whole batch is fetched again alone.
    if (shared !== undefined && hasWholeBatch(shared)) return [shared]
    return alone(() => cluster.records.fetch(broker, wanted, limits))
  }
  return { stateOf, logOf, records: { ...cluster.records, fetch } }
}

function byName<One extends TopicPartition>(all: readonly One[]): Map<string, One> {
  return new Map(all.map((one) => [partitionName(one), one]))
}

function hasWholeBatch(answer: FetchedRecords): boolean {
  if (answer.kind !== 'records' || answer.bytes.length < LENGTH_END) return false
  return answer.bytes.length >= LENGTH_END + answer.bytes.readInt32BE(AT.length)
}

import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { Gap, LogAnswer, LogRequest } from '../take/log-source.js'
import type { PartitionLoss } from '../take/partition-salvage.js'
import type { ClusterToSave } from '../take/take.js'
import type { StoredLog } from './stored-log.js'

/** Lets a take read mounted logs as it reads brokers. @param logs by partitionName */
export function diskCluster(
  clusterId: string,
  partitions: readonly PartitionLoss[],
  logs: ReadonlyMap<string, readonly StoredLog[]>,
): ClusterToSave {
  return {
    readPartitions: async () => ({
      found: partitions.map(({ evidence }) => evidence.state),
      missing: [],
      brokersUp: new Set(),
      clusterId,
    }),
    directories: async () => ({ kind: 'read', logDirs: [], topics: new Set() }),
    // A take needs configs and log bounds only to explain gaps, and a disk explains each gap in its answer.
    topicConfigs: async () => new Map(),
    readReplicaLogs: async () => [],
    records: {
      // One log after the other: a disk reads best sequentially.
      async fetch(broker, [request], { maxBytes }) {
        if (request === undefined) return []
        const copies = (logs.get(partitionName(request)) ?? []).filter(({ log }) => log.broker === broker)
        return [await answerFrom(copies, request, maxBytes)]
      },
    },
  }
}

/** Batches from the first copy that has the offset, or else the gap up to where any copy may have one. */
async function answerFrom(copies: readonly StoredLog[], request: LogRequest, maxBytes: number): Promise<LogAnswer> {
  const { topic, partition, offset, range } = request
  const causes: Gap['damage'][] = []
  let end = range.to + 1
  for (const copy of copies) {
    const { epochs, logStartOffset, logEndOffset } = copy.log
    const index = epochs.findIndex(({ epoch }) => epoch === range.epoch)
    const epochStart = range.epoch === null ? logStartOffset : epochs[index]?.startOffset
    const epochEnd = epochs[index + 1]?.startOffset ?? logEndOffset
    if (epochStart === undefined || epochEnd <= offset) continue
    end = Math.min(end, epochStart > offset ? epochStart : epochEnd)
    if (epochStart > offset) continue
    for (const found of await copy.find(offset)) {
      const read = found.kind === 'gap' ? found.damage : await found.segment.read(found.run, offset, range.to, maxBytes)
      if (Buffer.isBuffer(read) && read.length > 0) return { topic, partition, kind: 'records', bytes: read }
      causes.push(typeof read === 'string' ? read : null)
      end = Math.min(end, found.kind === 'gap' ? found.end : found.run.to + 1)
    }
  }
  const damage = causes.includes(null) ? null : (causes[0] ?? 'no log directory holds them')
  return { topic, partition, kind: 'gap', end, damage }
}

import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { batchesIn } from '../kafka/records/read-batches.js'
import type { SimulatedCluster } from './model/cluster.js'
import type { EpochEntry } from './model/replica-log.js'
import { startFaultsIn } from './model/start-faults.js'

/**
 * Loads a stopped broker's logs and start faults from a folder that `writeDisk` wrote and that may have been changed
 * since, as a real broker does at startup.
 * @throws the file system's error
 */
export async function loadDisk(cluster: SimulatedCluster, id: number, logDir: string, from: string): Promise<void> {
  const broker = cluster.brokers.get(id)
  if (broker?.logDirs[0] === logDir) broker.startFaults = startFaultsIn(from).map(({ fault }) => fault)
  const offsetsIn = async (kind: string): Promise<ReadonlyMap<string, number>> => {
    const entries = await entriesOf(join(from, `${kind}-offset-checkpoint`))
    return new Map(entries.map(([topic, index, offset]) => [`${topic}-${index}`, Number(offset)]))
  }
  const [starts, highWatermarks] = [await offsetsIn('log-start'), await offsetsIn('replication')]
  for (const partition of cluster.partitionsOn(id)) {
    const log = partition.log(id)
    if (log?.logDir !== logDir) continue
    const name = `${partition.topic.name}-${partition.index}`
    const folder = join(from, name)
    const [segment = ''] = (await readdir(folder)).filter((file) => file.endsWith('.log'))
    const bytes = await readFile(join(folder, segment))
    const baseOffset = Number.parseInt(segment, 10)
    const logEndOffset = ([...batchesIn(bytes)].at(-1)?.lastOffset ?? baseOffset - 1) + 1
    const entries = await entriesOf(join(folder, 'leader-epoch-checkpoint'))
    const epochs = entries.map(([epoch, offset]): EpochEntry => [Number(epoch), Number(offset)])
    if (logEndOffset === log.logEndOffset && epochs.join() === log.epochs.join()) continue
    const logStartOffset = Math.max(baseOffset, starts.get(name) ?? 0)
    const highWatermark = Math.min(logEndOffset, highWatermarks.get(name) ?? 0)
    partition.setLog(id, { logDir, logStartOffset, logEndOffset, highWatermark, epochs, sizeBytes: bytes.length })
  }
}

/** The entries of a checkpoint file, split into fields. The first two lines are its version and its count. */
async function entriesOf(path: string): Promise<string[][]> {
  const lines = (await readFile(path, 'utf8')).trim().split('\n')
  return lines.slice(2).map((line) => line.split(' '))
}

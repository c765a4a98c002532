import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { encodeBatch } from '../kafka/records/encode-batch.js'
import { batchesIn } from '../kafka/records/read-batches.js'
import { makeAnyFolder } from '../lib/files/make-folder.js'
import type { SimulatedCluster } from './model/cluster.js'
import { batchesOf, EPOCH, snapshotBytes } from './model/metadata-batches.js'
import type { SimulatedPartition } from './model/partition.js'
import type { ReplicaLog } from './model/replica-log.js'
import { START_FAULTS } from './model/start-faults.js'
import { storedBatches } from './model/stored-batches.js'

interface Replica {
  readonly partition: SimulatedPartition
  readonly log: ReplicaLog
}

/**
 * Writes a simulated log directory in Kafka's format: one segment for each replica, with the batches that Fetch gives.
 * It writes no indexes, which Kafka rebuilds.
 * @throws Error for an unknown broker or directory, or if `into` has contents; the system's error
 */
export async function writeDisk(cluster: SimulatedCluster, id: number, logDir: string, into: string): Promise<void> {
  const broker = cluster.brokers.get(id)
  if (broker === undefined) throw new Error(`there is no broker ${id}`)
  if (!broker.logDirs.includes(logDir)) throw new Error(`broker ${id} has no log directory ${logDir}`)
  // Logs are immutable, so this list stays one moment's state while the files are written.
  const replicas = [...cluster.partitions()].flatMap((partition): Replica[] => {
    const log = partition.log(id)
    return log?.logDir === logDir ? [{ partition, log }] : []
  })
  makeAnyFolder(into)
  if ((await readdir(into)).length > 0) throw new Error(`${into} is not empty`)

  const identity = cluster.usesZookeeper
    ? `version=0\nbroker.id=${id}`
    : `version=1\nnode.id=${id}\ndirectory.id=${broker.directoryId(logDir)}`
  await writeFile(join(into, 'meta.properties'), `${identity}\ncluster.id=${cluster.clusterId}\n`)
  if (broker.state.current === 'down' && broker.stoppedCleanly && broker.isOnline(logDir)) {
    await writeFile(join(into, '.kafka_cleanshutdown'), JSON.stringify({ version: 0, brokerEpoch: broker.brokerEpoch }))
  }
  const offsets = (offsetOf: (log: ReplicaLog) => number): string =>
    checkpoint(replicas.map(({ partition, log }) => [partition.topic.name, partition.index, offsetOf(log)]))
  await writeFile(
    join(into, 'log-start-offset-checkpoint'),
    offsets((log) => log.logStartOffset),
  )
  await writeFile(
    join(into, 'replication-offset-checkpoint'),
    offsets((log) => log.highWatermark),
  )
  for (const replica of replicas) await writeReplica(replica, into)
  for (const fault of new Set(logDir === broker.logDirs[0] ? broker.startFaults : [])) {
    START_FAULTS[fault].make(join(into, START_FAULTS[fault].name))
  }
}

/** The key of the control record that ends a snapshot: a version and the type. */
const SNAPSHOT_FOOTER = Buffer.from([0, 0, 0, 4])

/** Writes the controllers' snapshot and log into a directory, as a voter keeps them. @throws the system's error */
export async function writeMetadataLog({ metadataLog: log }: SimulatedCluster, into: string): Promise<void> {
  const [folder, base] = [join(into, '__cluster_metadata-0'), String(log.start).padStart(20, '0')]
  const snapshot = snapshotBytes(log)
  const offset = ([...batchesIn(snapshot)].at(-1)?.lastOffset ?? 0) + 1
  const records = [{ offset, timestamp: 0, key: SNAPSHOT_FOOTER, value: Buffer.alloc(3), headers: [] }]
  const footer = encodeBatch({ records, leaderEpoch: EPOCH, isControl: true })
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, `${base}-${String(EPOCH).padStart(10, '0')}.checkpoint`), [snapshot, footer])
  await writeFile(join(folder, `${base}.log`), batchesOf(log.read().log, log.start))
}

async function writeReplica({ partition, log }: Replica, into: string): Promise<void> {
  const folder = join(into, `${partition.topic.name}-${partition.index}`)
  await mkdir(folder)
  await writeFile(join(folder, 'partition.metadata'), `version: 0\ntopic_id: ${partition.topic.id}`)
  await writeFile(join(folder, 'leader-epoch-checkpoint'), checkpoint(log.epochs))
  // The batch that contains the log start offset is stored whole, so the segment may begin below that offset.
  const [first] = storedBatches(partition, log, log.logStartOffset, log.logEndOffset)
  const baseOffset = first === undefined ? log.logStartOffset : first.readBigInt64BE(0)
  await writeFile(
    join(folder, `${String(baseOffset).padStart(20, '0')}.log`),
    storedBatches(partition, log, log.logStartOffset, log.logEndOffset),
  )
}

/** Kafka's checkpoint format: a version, a count, and one line for each entry. */
function checkpoint(entries: readonly (readonly (string | number)[])[]): string {
  return `${[0, entries.length, ...entries.map((entry) => entry.join(' '))].join('\n')}\n`
}

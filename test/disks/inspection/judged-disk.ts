import type { StartCheckContext } from '../../../src/disks/inspection/broker-facts.js'
import {
  diagnoseStart,
  startCheckContextWithoutCluster,
  withDiagnosis,
} from '../../../src/disks/inspection/diagnose.js'
import { inspectDirs } from '../../../src/disks/inspection/inspect-dirs.js'
import { inspectedLogsOf, inspectionFileJson } from '../../../src/disks/inspection/inspection.js'
import type { KafkaVariant } from '../../../src/disks/inspection/node.js'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { localDisks } from '../../../src/hosts/hosts.js'
import type { NodeConfig } from '../../../src/hosts/layout.js'
import { type PartitionState, partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { batch, record } from '../../salvage/made-salvage.js'
import { checkpoint, type DiskFiles, fileAt, madeDisk, offsets } from '../log-dir/made-disk.js'

export const [TOPIC_ID, OTHER_ID] = ['dG9waWMtaWQtb2YtdC0wAA', 'YW5vdGhlci10b3BpYy1pZA']
export const idFile = (id: string) => `version: 0\ntopic_id: ${id}`
export const zeros = (length = 60) => Buffer.alloc(length)
export const SUFFIX = `.${'0123456789abcdef'.repeat(2)}`

const one = (offset: number) =>
  batch([], { records: [record(offset, { key: null, value: Buffer.alloc(100, 7), timestamp: 1 })], leaderEpoch: 5 })
export const BATCH_BYTES = one(0).length
export const segment = (from: number, end: number) => Buffer.concat(offsets(from, end).map(one))

/** A log with the segments 0, 10 and 20, of ten records each. */
export function logFiles(folder = 't-0', id = TOPIC_ID): DiskFiles {
  const segments = [0, 10, 20].flatMap((base) => [
    [fileAt(base, '.log', folder), segment(base, base + 10)],
    [fileAt(base, '.index', folder), ''],
    [fileAt(base, '.timeindex', folder), ''],
  ])
  return {
    ...Object.fromEntries(segments),
    [`${folder}/partition.metadata`]: idFile(id),
    [`${folder}/leader-epoch-checkpoint`]: checkpoint('5 0'),
  }
}

/** Leaves out the files whose path matches, and with them their folder. */
export const without = (pattern: RegExp): DiskFiles =>
  Object.fromEntries(Object.keys(logFiles()).flatMap((path) => (pattern.test(path) ? [[path, null]] : [])))

export const KILLED: DiskFiles = {
  '.kafka_cleanshutdown': null,
  'recovery-point-offset-checkpoint': checkpoint('t 0 10'),
}

export interface Case {
  readonly line?: KafkaVariant
  /** Changes to the first directory, which has the metadata log, and to the second one, which has t-0. */
  readonly a?: DiskFiles
  readonly b?: DiskFiles
  /** Null: no server.properties is named. */
  readonly config?: Partial<NodeConfig> | null
  /** Null: no cluster answers. */
  readonly state?: Partial<PartitionState> | null
  readonly expected?: Partial<StartCheckContext>
  readonly prepare?: (a: string, b: string) => void
  /** The log directories in the node's settings, if they are not the two that are read. */
  readonly logDirs?: (a: string, b: string) => string[]
  /** False if the log directories are named by hand. */
  readonly isComplete?: boolean
}

function metaOf(line: KafkaVariant, directory: string): string {
  if (line === 'zookeeper') return 'cluster.id=played\nbroker.id=1\nversion=0\n'
  return `cluster.id=played\nnode.id=1\nversion=1\n${line === 'kraft' ? `directory.id=${directory.repeat(22)}\n` : ''}`
}

/** Diagnoses broker 1, which has stopped cleanly as the last leader of t-0. */
export async function judged({ line = 'kraft', config = {}, state = {}, ...given }: Case) {
  const clean = { '.kafka_cleanshutdown': '' }
  const ends = {
    'recovery-point-offset-checkpoint': checkpoint('t 0 30'),
    'replication-offset-checkpoint': checkpoint('t 0 30'),
  }
  const disk = (name: string, files: DiskFiles) => {
    const kept = Object.entries({ ...clean, ...files }).filter(([, content]) => content !== null)
    const meta = files['meta.properties'] === undefined ? metaOf(line, name) : files['meta.properties']
    return madeDisk({ ...Object.fromEntries(kept), 'meta.properties': meta }, 1, `-${name}`)
  }
  const [a, b] = [disk('a', given.a ?? {}), disk('b', { ...ends, ...logFiles(), ...given.b })]
  given.prepare?.(a, b)
  const usual: NodeConfig = {
    ...{ mode: line === 'zookeeper' ? 'zookeeper' : 'kraft', isController: false, voters: 1, hasNodeId: true },
    ...{ metadataDir: line === 'zookeeper' ? null : a, isMetadataApart: false, hasRemoteStorage: false },
  } as NodeConfig
  const layout = {
    logDirs: given.logDirs?.(a, b) ?? [a, b],
    isComplete: given.isComplete ?? true,
    serverLog: null,
    logCommand: null,
    config: config && { ...usual, ...config },
  }
  const partition = {
    ...{ topic: 't', partition: 0, topicId: TOPIC_ID, leader: null, leaderEpoch: 6, replicas: [1, 2], isr: [1] },
    ...{ elr: null, lastKnownElr: null, offlineReplicas: [1], ...state },
  } as PartitionState
  const cluster = {
    clusterId: 'played',
    hasAllPartitions: true,
    partitions: new Map([[partitionName(partition), partition]]),
  }
  const expected = { ...startCheckContextWithoutCluster(1, layout), ...(state && cluster), ...given.expected }
  const options = { now: new Date(0), broker: 1, config: expected.layout?.config ?? null }
  const found = await inspectDirs(await openLogDirs([a, b], { broker: 1 }), options)
  const diagnosis = await diagnoseStart(localDisks, found, expected, [])
  const inspection = withDiagnosis(found, diagnosis)
  inspectionFileJson(inspection)
  const faults = diagnosis.findings.map(({ code, reaction, isAutomatic, accept }) =>
    [code, reaction, isAutomatic ? 'automatic' : (accept ?? 'no remedy')].join(': '),
  )
  return { ...diagnosis, faults, logs: inspectedLogsOf(inspection), inspection, a, b }
}

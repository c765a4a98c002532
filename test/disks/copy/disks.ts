import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { onTestFinished } from 'vitest'
import type { CopyRequest, CopyResult } from '../../../src/disks/copy/request.js'
import { type ReplicaLog, writtenEpoch } from '../../../src/kafka/cluster/replica-log.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { epochTimers } from '../../../src/lib/clock.js'
import { buildCluster } from '../../../src/simulator/build.js'
import { writeDisk } from '../../../src/simulator/write-disk.js'
import { log, scenarioOf } from '../../simulator/client.js'

type Span = readonly [start: number, end: number]

const SOURCE: Span = [25, 60]
const TARGET: Span = [10, 40]
export const segmentName = (offset: number, suffix = '.log') => String(offset).padStart(20, '0') + suffix
export const checkpoint = (...lines: string[]) => `${[0, lines.length, ...lines].join('\n')}\n`
const epochsOf = ([start, end]: Span) => (end > 50 ? [[0, start] as const, [3, 50] as const] : [[0, start] as const])

/** A log of epoch 0, and of epoch 3 from offset 50 on. */
export function seenLog(broker: number, span: Span): ReplicaLog {
  const epochs = epochsOf(span).map(([epoch, startOffset]) => ({ epoch, startOffset }))
  const lastWrittenEpoch = writtenEpoch(epochs.at(-1)!.epoch)
  const unreported = { highWatermark: null, sizeBytes: null, logDir: null }
  const [logStartOffset, logEndOffset] = span
  return {
    kind: 'read',
    broker,
    logStartOffset,
    logEndOffset,
    lastWrittenEpoch,
    epochs,
    epochCoverage: 'whole',
    ...unreported,
  }
}

/** Batches of five records that fit `seenLog`. */
export function batches(from: number, end: number): Buffer {
  const batchAt = (base: number) =>
    encodeBatch({
      leaderEpoch: base < 50 ? 0 : 3,
      records: [0, 1, 2, 3, 4].map((n) => ({
        offset: base + n,
        timestamp: 1,
        key: null,
        value: Buffer.from('value'),
        headers: [],
      })),
    })
  return Buffer.concat(Array.from({ length: (end - from) / 5 }, (_, index) => batchAt(from + index * 5)))
}

/** Offsets of epoch 0, each in a batch of its own with a value of this size. */
export function largeSegment(from: number, end: number, valueBytes: number): Buffer {
  const batchAt = (offset: number) =>
    encodeBatch({
      leaderEpoch: 0,
      records: [{ offset, timestamp: 1, key: null, value: Buffer.alloc(valueBytes, offset + 1), headers: [] }],
    })
  return Buffer.concat(Array.from({ length: end - from }, (_, index) => batchAt(from + index)))
}

export interface Disks {
  readonly root: string
  readonly source: string
  readonly target: string
  readonly folder: string
  readonly request: CopyRequest
}

/** The simulator's disks of dead broker 1 and stopped broker 2, with t-0 and t-1, and the request to copy both. */
export async function writeDisks({ from = SOURCE, to = TARGET } = {}): Promise<Disks> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'copy-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const logOf = (span: Span) => log(...span, epochsOf(span), { highWatermark: span[1] - 5 })
  const logs = { 1: logOf(from), 2: logOf(to) }
  const partitions = [0, 1].map((partition) => ({
    partition,
    assignment: [1, 2],
    leader: -1,
    leaderEpoch: 4,
    isr: [],
    logs,
  }))
  const cluster = buildCluster(scenarioOf({ topics: [{ name: 't', partitions }] }), epochTimers)
  const [source, target, folder] = [join(root, 'source'), join(root, 'target'), join(root, 'kept')]
  await writeDisk(cluster, 1, '/data/a', source)
  await writeDisk(cluster, 2, '/data/a', target)
  writeFiles(target, {
    '.kafka_cleanshutdown': '{"version":0,"brokerEpoch":7}',
    'recovery-point-offset-checkpoint': checkpoint(`t 0 ${to[1]}`, `t 1 ${to[1]}`, 'other-1 0 7'),
    'cleaner-offset-checkpoint': checkpoint('other-1 0 5', 't 0 30'),
    [`t-0/${segmentName(to[1], '.snapshot')}`]: 'producers',
  })
  const topicId = cluster.partitionsOn(1)[0]!.topic.id
  const request = {
    clusterId: cluster.clusterId,
    source: { broker: 1, dirs: [source] },
    target: { broker: 2, dirs: [target] },
    partitions: [0, 1].map((partition) => ({
      topic: 't',
      partition,
      topicId,
      source: seenLog(1, from),
      target: seenLog(2, to),
    })),
    folder,
  }
  return { root, source, target, folder, request }
}

/** Null removes a file; a name that ends in a slash is a directory. */
export function writeFiles(dir: string, files: Record<string, string | Buffer | null>): void {
  for (const [name, content] of Object.entries(files)) {
    if (content === null) rmSync(join(dir, name), { recursive: true })
    else if (name.endsWith('/')) mkdirSync(join(dir, name), { recursive: true })
    else writeFileSync(join(dir, name), content)
  }
}

/** Everything below a directory, as `writeFiles` takes it, in Latin-1. */
export function tree(dir: string): Record<string, string> {
  return Object.fromEntries(
    readdirSync(dir, { recursive: true, withFileTypes: true }).map((entry) => {
      const path = join(entry.parentPath, entry.name)
      return entry.isDirectory() ? [`${relative(dir, path)}/`, ''] : [relative(dir, path), readFileSync(path, 'latin1')]
    }),
  )
}

/** The same with the lines of checkpoints sorted: their order has no meaning. */
export function contents(dir: string): Record<string, string> {
  const sorted = (text: string) => text.split('\n').sort().join('\n')
  return Object.fromEntries(
    Object.entries(tree(dir)).map(([name, text]) => [name, name.endsWith('-offset-checkpoint') ? sorted(text) : text]),
  )
}

export const segmentsOf = (folder: string) =>
  Object.fromEntries(Object.entries(tree(folder)).filter(([name]) => name.endsWith('.log')))

/** The entries of t-0 in the checkpoints of log start, recovery point, high watermark and cleaner. */
export function offsetsOf(dir: string): (number | null)[] {
  const files = tree(dir)
  return ['log-start', 'recovery-point', 'replication', 'cleaner'].map((kind) => {
    const found = /^t 0 (\d+)$/m.exec(files[`${kind}-offset-checkpoint`] ?? '')
    return found === null ? null : Number(found[1])
  })
}

export const outcomes = ({ partitions }: CopyResult<string>) =>
  partitions.map((result) => ('reason' in result ? `${result.outcome}: ${result.reason}` : result.outcome))

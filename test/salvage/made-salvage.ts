import { createHash } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { KafkaRecord, RecordBatch } from '../../src/kafka/records/batch.js'
import { encodeBatch, type NewBatch } from '../../src/kafka/records/encode-batch.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { makeFolder } from '../../src/lib/files/make-folder.js'
import type { SalvagedFile, SalvageManifest } from '../../src/salvage/manifest.js'
import { salvagedPath, writeManifest } from '../../src/salvage/manifest-file.js'

export interface MadeLog {
  readonly topic?: string
  readonly topicId?: string | null
  readonly partition?: number
  readonly broker?: number
  readonly alsoOn?: readonly number[]
  readonly batches: readonly Buffer[]
  /** Default: all that the batches hold. */
  readonly ranges?: SalvagedFile['ranges']
}

/** A folder of its own with these logs in it, deleted after the test. */
export async function madeSalvage(
  logs: readonly MadeLog[],
  head: Partial<SalvageManifest> = {},
): Promise<{ readonly folder: string; readonly manifest: SalvageManifest }> {
  // Folders that lie side by side are one history.
  const parent = await mkdtemp(join(tmpdir(), 'salvage-test-'))
  onTestFinished(() => rm(parent, { recursive: true, force: true }))
  const folder = join(parent, 'salvage')
  makeFolder(folder)
  const files: SalvagedFile[] = []
  for (const log of logs) files.push(await writeLog(folder, log))
  const manifest: SalvageManifest = {
    format: 1,
    clusterId: 'made-cluster',
    planId: 'plan-1',
    takenAt: new Date('2026-12-01T03:00:00Z'),
    version: '0.0.0',
    files,
    missing: [],
    ...head,
  }
  await writeManifest(folder, manifest)
  return { folder, manifest }
}

async function writeLog(folder: string, log: MadeLog): Promise<SalvagedFile> {
  const { topic = 'ledger', topicId = null, partition = 0, broker = 3, alsoOn = [], batches } = log
  const bytes = Buffer.concat(batches)
  const read = [...batchesIn(bytes)]
  const replica = { topic, topicId, partition, broker, alsoOn }
  const path = salvagedPath(replica, read[0]?.baseOffset ?? 0)
  makeFolder(dirname(join(folder, path)))
  await writeFile(join(folder, path), bytes)
  return {
    ...replica,
    path,
    ranges: log.ranges ?? read.map(rangeOf),
    batches: read.length,
    records: read.reduce((sum, batch) => sum + (batch.isControl ? 0 : batch.records), 0),
    bytes: bytes.length,
    firstTimestamp: read[0]?.baseTimestamp ?? null,
    lastTimestamp: read.at(-1)?.maxTimestamp ?? null,
    sha256: createHash('sha256').update(bytes).digest('hex'),
    complete: true,
    reason: null,
  }
}

function rangeOf({ baseOffset, lastOffset, leaderEpoch }: RecordBatch) {
  return { from: baseOffset, to: lastOffset, epoch: leaderEpoch }
}

export const TIME = Date.parse('2026-12-01T02:11:07.123Z')

export function record(offset: number, change: Partial<KafkaRecord> = {}): KafkaRecord {
  return {
    offset,
    timestamp: TIME + offset,
    key: Buffer.from(`key-${offset}`),
    value: Buffer.from(`value-${offset}`),
    headers: [],
    ...change,
  }
}

/** Records at these offsets, in one batch. */
export function batch(offsets: readonly number[], change: Partial<NewBatch> = {}): Buffer {
  return encodeBatch({ records: offsets.map((offset) => record(offset)), leaderEpoch: 5, ...change })
}

/** What ends a transaction: ControlRecordType 0 aborts, 1 commits. */
export function marker(
  offset: number,
  producer: bigint,
  commits: boolean,
  { epoch = 0, leaderEpoch = 5 }: { readonly epoch?: number; readonly leaderEpoch?: number } = {},
): Buffer {
  return encodeBatch({
    records: [record(offset, { key: Buffer.from([0, 0, 0, commits ? 1 : 0]), value: Buffer.alloc(6) })],
    leaderEpoch,
    producer: { id: producer, epoch, baseSequence: -1 },
    isTransactional: true,
    isControl: true,
  })
}

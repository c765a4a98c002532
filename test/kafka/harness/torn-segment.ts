import { readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import type { TestBroker } from './broker.js'

/** An entry of the offset index has a relative offset and a position, both int32. */
const ENTRY_BYTES = 8

export interface Tear {
  readonly topic: string
  readonly partition: number
  /** About this share of the segment stays. */
  readonly share: number
  /** Whether the torn batch has an entry in the offset index. */
  readonly isIndexed?: boolean
}

/**
 * Cuts a killed broker's first segment in the middle of a batch, as a power loss does.
 *
 * Half a batch is the normal end of a log after a crash. But Kafka writes an index entry only after its batch, about once
 * in 4 KiB, so an entry for the torn batch proves that the log has lost records. The program then reports an unknown
 * loss. A cut at a fixed share of the file would hit either kind of batch by chance, so the caller chooses the kind.
 */
export function tear(node: TestBroker, { topic, partition, share, isIndexed = false }: Tear): void {
  const base = join(node.logDirOf(topic, partition), `${topic}-${partition}`, '00000000000000000000')
  const segment = readFileSync(`${base}.log`)
  const indexed = indexedPositions(readFileSync(`${base}.index`))
  const distance = (middle: number): number => Math.abs(middle - segment.length * share)
  const [nearest] = [...batchesIn(segment)]
    .map(({ bytes }) => ({ at: bytes.byteOffset - segment.byteOffset, size: bytes.length }))
    .filter(({ at }) => indexed.has(at) === isIndexed)
    .map(({ at, size }) => at + Math.floor(size / 2))
    .sort((a, b) => distance(a) - distance(b))
  if (nearest === undefined)
    throw new Error(`${base}.log has no batch ${isIndexed ? 'with' : 'without'} an index entry`)
  truncateSync(`${base}.log`, nearest)
}

/** The index of an active segment is padded with zeros. */
function indexedPositions(index: Buffer): Set<number> {
  const positions = new Set<number>()
  for (let at = 0; at + ENTRY_BYTES <= index.length && index.readInt32BE(at + 4) > 0; at += ENTRY_BYTES) {
    positions.add(index.readInt32BE(at + 4))
  }
  return positions
}

import { readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { basename, join } from 'node:path'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import type { TestBroker } from './broker.js'

/** An entry of the offset index has a relative offset and a position, both int32. */
const ENTRY_BYTES = 8
/** How many of a log's newest offsets count as not flushed: what the clients write in a second. */
const UNFLUSHED_OFFSETS = 50

export interface Tear {
  readonly topic: string
  readonly partition: number
  /** About this share of the unflushed offsets stays. */
  readonly share: number
  /** Whether the torn batch has an entry in the offset index. */
  readonly isIndexed?: boolean
  /** Whether the file keeps its size, and has zeros in place of the lost bytes. */
  readonly isZeroed?: boolean
}

/**
 * Cuts a killed broker's log in the middle of a batch, as a power loss does. Any later segment is lost whole.
 *
 * Half a batch is the normal end of a log after a crash. But Kafka writes an index entry only after its batch, about once
 * in index.interval.bytes, so an entry for the torn batch proves that the log has lost records. So does the time index of
 * a rolled segment. A cut at a fixed offset would hit either kind of batch by chance, so the caller chooses the kind.
 */
export function tear(node: TestBroker, { topic, partition, share, isIndexed = false, isZeroed = false }: Tear): void {
  const folder = join(node.logDirOf(topic, partition), `${topic}-${partition}`)
  const files = readdirSync(folder).sort()
  const batches = files
    .filter((name) => name.endsWith('.log'))
    .flatMap((name) => {
      const segment = readFileSync(join(folder, name))
      // Kafka creates the index of a new segment only when it first needs it.
      const index = `${basename(name, '.log')}.index`
      const indexed = indexedPositions(files.includes(index) ? readFileSync(join(folder, index)) : Buffer.alloc(0))
      return [...batchesIn(segment)].map(({ bytes }) => {
        const at = bytes.byteOffset - segment.byteOffset
        const offset = Number(segment.readBigInt64BE(at))
        return { name, offset, middle: at + Math.floor(bytes.length / 2), hasEntry: indexed.has(at) }
      })
    })
  const wanted = (batches.at(-1)?.offset ?? 0) - UNFLUSHED_OFFSETS * (1 - share)
  const torn = batches.findLast(({ offset, hasEntry }) => hasEntry === isIndexed && offset <= wanted)
  if (torn === undefined) throw new Error(`${folder} has no batch ${isIndexed ? 'with' : 'without'} an index entry`)
  for (const name of files) if (Number.parseInt(name, 10) > Number.parseInt(torn.name, 10)) rmSync(join(folder, name))
  const segment = join(folder, torn.name)
  const { size } = statSync(segment)
  truncateSync(segment, torn.middle)
  if (isZeroed) truncateSync(segment, size)
}

/** The index of an active segment is padded with zeros. */
function indexedPositions(index: Buffer): Set<number> {
  const positions = new Set<number>()
  for (let at = 0; at + ENTRY_BYTES <= index.length && index.readInt32BE(at + 4) > 0; at += ENTRY_BYTES) {
    positions.add(index.readInt32BE(at + 4))
  }
  return positions
}

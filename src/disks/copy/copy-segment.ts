import { type Files, unusable } from '../../hosts/files.js'
import { bytesText } from '../../lib/text/bytes.js'
import { WINDOW_BYTES } from '../log-dir/disk-file.js'
import type { SegmentCopier, SegmentScan } from '../log-dir/stored-segment.js'
import { CHUNK_BYTES, ChunkCache } from './chunks.js'
import { type WriteOptions, writeVerified } from './owned-files.js'
import { PartitionRefusal } from './request.js'

/**
 * Maximum bytes of a segment that are cached until the scan has verified them. The limit is needed because a damaged
 * batch length, or a preallocated file, can make the scan read far ahead.
 */
const KEPT_BYTES = 64 * 1024 * 1024

/**
 * Copies a segment up to its last intact batch while it is scanned. The scan and the copy share the bytes of one read,
 * because a failing disk can return different bytes each time.
 */
export async function copySegment(
  writing: WriteOptions,
  path: string,
  ...[name, scan]: Parameters<SegmentCopier>
): Promise<SegmentScan> {
  const modifiedAt = (await name.files.stat(name.path).catch(unusable))?.modifiedAt ?? null
  let [chunks, verified, taken, flushed] = [null as ChunkCache | null, 0, 0, Promise.resolve()]
  const files: Files = {
    ...name.files,
    async open(source) {
      const file = await name.files.open(source)
      const kept = new ChunkCache(file)
      chunks = kept
      const read = async (at: number, length: number): Promise<Buffer> =>
        at < taken || at >= taken + KEPT_BYTES ? file.read(at, length) : (await kept.from(at)).subarray(0, length)
      return { ...file, read }
    },
  }
  return writeVerified(writing, path, modifiedAt, async (append) => {
    const flush = async (end: number): Promise<void> => {
      for (; chunks !== null && taken < end; taken += CHUNK_BYTES) {
        await append((await chunks.take(taken)).subarray(0, end - taken))
      }
    }
    const scanned = await scan(files, ({ at, end }) => {
      if (at !== verified) return undefined
      verified = end
      if (end + WINDOW_BYTES > taken + KEPT_BYTES) {
        flushed = Promise.reject(new PartitionRefusal(`${name.path} has a batch of ${bytesText(end - at)}: too large`))
      } else if (at >= taken + CHUNK_BYTES) {
        // The newest batch is not written yet, because the next batches may still contradict its offsets.
        flushed = flush(at - (at % CHUNK_BYTES))
      }
      return flushed
    })
    // The scan treats a failed write as damage of the source, so the write's own error is thrown here.
    await flushed
    await flush(Math.min(verified, scanned.runs.at(-1)?.end ?? 0))
    return scanned
  })
}

import { type Files, unusable } from '../../hosts/files.js'
import { bytesText } from '../../lib/text/bytes.js'
import { WINDOW_BYTES } from '../log-dir/disk-file.js'
import type { SegmentCopier, SegmentScan } from '../log-dir/stored-segment.js'
import { CHUNK_BYTES, Chunks } from './chunks.js'
import { type Writing, writeVerified } from './owned-files.js'
import { PartitionRefusal } from './request.js'

/** Kept in memory until it is verified. A damaged length, or preallocation, makes a scan read much further. */
const KEPT_BYTES = 64 * 1024 * 1024

/**
 * Writes a segment up to its last intact batch while it is scanned. Scan and writing share the bytes of one read, since
 * a failing disk can return other bytes on each.
 */
export async function copySegment(
  writing: Writing,
  path: string,
  ...[name, scan]: Parameters<SegmentCopier>
): Promise<SegmentScan> {
  const modifiedAt = (await name.files.stat(name.path).catch(unusable))?.modifiedAt ?? null
  let [chunks, verified, taken, flushed] = [null as Chunks | null, 0, 0, Promise.resolve()]
  const files: Files = {
    ...name.files,
    async open(source) {
      const file = await name.files.open(source)
      const kept = new Chunks(file)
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
        // The newest batch waits, since its neighbours may yet contradict its offsets.
        flushed = flush(at - (at % CHUNK_BYTES))
      }
      return flushed
    })
    // The scan has taken a failure to write for damage.
    await flushed
    await flush(Math.min(verified, scanned.runs.at(-1)?.end ?? 0))
    return scanned
  })
}

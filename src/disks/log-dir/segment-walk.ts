import pLimit from 'p-limit'
import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { AT } from '../../kafka/records/layout.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { DiskFile } from './disk-file.js'
import { hostSegmentCheck, type IntactPrefix } from './host-segment-check.js'
import { intactBatches, type Tail, tailFrom, WHOLE_FILE } from './intact-batches.js'
import { oldFormatOf, type SegmentName } from './stored-segment.js'

/** The intact batches at the beginning of a segment, or of its tail, and what follows them. */
export interface Walk extends Omit<IntactPrefix, 'isRestZero'> {
  /** The byte at which the reading began. */
  readonly from: number
  /** `repeats` and `records` are more batches, with earlier or later offsets. */
  readonly rest: Tail | 'repeats' | 'records'
}

/** Maximum segments that this machine reads at once. Each keeps a window in memory. */
const WALKS_AT_ONCE = 8

/** Reads whole segments of any size. Those of a broker's host are checked there, up to their first bad batch. */
export class SegmentWalker {
  readonly #limit = pLimit(WALKS_AT_ONCE)
  readonly #hostChecks = new Map<number, ReturnType<typeof hostSegmentCheck>>()

  /** @param onBytes gets the number of bytes that were read since the last call */
  constructor(
    private readonly disks: Disks,
    private readonly onBytes: (bytes: number) => void,
    private readonly stop?: AbortSignal,
  ) {}

  async walk(name: SegmentName, size: number): Promise<Walk | null> {
    const found = await this.#checkOnHost(name.path, size)
    // The host does not know where the next segment begins, so it can take a damaged base offset for a valid one.
    const prefix = found !== undefined && found.endOffset <= name.endOffset ? found : undefined
    return this.#limit(() => walkSegment(name, prefix, this.onBytes, this.stop))
  }

  async #checkOnHost(path: string, size: number): Promise<IntactPrefix | undefined> {
    const broker = parseHostPath(path)?.broker
    if (broker === undefined) return undefined
    const check = this.#hostChecks.get(broker) ?? hostSegmentCheck(this.disks.shellOf(broker), this.onBytes)
    this.#hostChecks.set(broker, check)
    return check({ path, size })
  }
}

/**
 * Reads a segment from the end of `prefix` on. A file that cannot be opened counts as damaged from its first byte.
 * Returns null if it begins with messages from before Kafka 0.11, which Kafka loads but this program cannot check.
 */
export async function walkSegment(
  name: SegmentName,
  prefix: IntactPrefix = { intactBytes: 0, endOffset: name.baseOffset, showsCompaction: false, isRestZero: false },
  onBytes: (bytes: number) => void = () => {},
  stop?: AbortSignal,
): Promise<Walk | null> {
  const { isRestZero, ...start } = { ...prefix, from: 0 }
  const read = async (file: DiskFile): Promise<Walk | null> => {
    if (isRestZero) return { ...start, rest: start.intactBytes === file.size ? 'none' : 'zeros' }
    if (start.intactBytes === 0 && oldFormatOf(await file.bytes(0, AT.records)) !== null) return null
    const walk = { ...start }
    let rest: 'repeats' | null = null
    const range = { ...WHOLE_FILE, from: start.intactBytes }
    for await (const { at, end, from, to, records } of intactBatches(file, name, range)) {
      if (stop?.aborted) return null
      onBytes(end - at)
      if (from < walk.endOffset) rest = 'repeats'
      if (to < walk.endOffset) continue
      if (rest !== null || at !== walk.intactBytes) return { ...walk, rest: 'records' }
      walk.showsCompaction ||= from > walk.endOffset || records <= to - from
      walk.intactBytes = end
      walk.endOffset = to + 1
    }
    return { ...walk, rest: rest ?? (await tailFrom(file, walk.intactBytes)) }
  }
  return DiskFile.use(name.files, name.path, read).catch(
    (error: unknown) => unusable(error) ?? { ...start, rest: 'damaged' },
  )
}

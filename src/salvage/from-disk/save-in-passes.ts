import { join } from 'node:path'
import { foldersOf } from '../../disks/log-dir/folder-names.js'
import type { MountedLogDir } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { DEFAULT_REQUEST_TIMEOUT_MS } from '../../kafka/config/resolve-connection.js'
import { ResumingDisks, type ResumingOptions } from './resuming-disks.js'

interface PassOptions extends Pick<ResumingOptions, 'clock' | 'stop' | 'notice'> {
  /** How long the first pass waits for a read. */
  readonly requestTimeoutMs?: number | undefined
  /** The time limit for both passes together. */
  readonly timeLimitMs?: number | undefined
}

/** The second pass waits this many times as long, by default two minutes. A failing disk can take a minute per read. */
const SECOND_PATIENCE = 12

/**
 * Saves from disks that may be dying. The first pass skips reads that do not answer quickly, to secure everything else.
 * If it skipped any, a second pass retries them, waits longer and skips less.
 * @param pass reads the logs from scratch within the remaining time, and saves into the same folder each time
 */
export async function saveInPasses<Result>(
  disks: Disks,
  dirs: readonly MountedLogDir[],
  { requestTimeoutMs = DEFAULT_REQUEST_TIMEOUT_MS, timeLimitMs, clock, stop, notice }: PassOptions,
  pass: (dirs: readonly MountedLogDir[], timeLimitMs: number | undefined) => Promise<Result>,
): Promise<Result> {
  const begunMs = clock.monotonicMs()
  // These disks skip the page at which a read hangs. If the next page hangs too, they skip `skipGrowth` times as much.
  const first = new ResumingDisks(disks, { clock, stop, notice, patienceMs: requestTimeoutMs, skipGrowth: 16 })
  const result = await pass(readThrough(first, dirs), timeLimitMs)
  const leftMs = timeLimitMs && Math.round(timeLimitMs - (clock.monotonicMs() - begunMs))
  if (!first.hasSkipped || stop.aborted || (leftMs !== undefined && leftMs <= 0)) return result
  const patienceMs = SECOND_PATIENCE * requestTimeoutMs
  notice(`Returning to what did not answer. Each read now gets ${patienceMs / 1000} s.`)
  return pass(readThrough(new ResumingDisks(disks, { clock, stop, notice, patienceMs, skipGrowth: 2 }), dirs), leftMs)
}

function readThrough(resuming: ResumingDisks, dirs: readonly MountedLogDir[]): MountedLogDir[] {
  return dirs.map((dir) => ({
    ...dir,
    files: resuming.files,
    hasUnread: (partition) =>
      foldersOf(dir.folders, partition).some((name) => resuming.hasUnread(join(dir.path, name))),
  }))
}

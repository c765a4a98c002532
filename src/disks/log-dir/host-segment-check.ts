import { dirname } from 'node:path'
import { MAX_PATHS_PER_COMMAND, progressByDots, type Shell, setPathArguments } from '../../hosts/shell.js'
import { batched } from '../../lib/batched.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { SEGMENT_CHECK_CLASS } from '../scripts/segment-check-class.js'

/** The intact batches with ascending offsets at the start of a segment. More of them may follow. */
export interface IntactPrefix {
  readonly intactBytes: number
  /** The offset that follows the last of these batches. */
  readonly endOffset: number
  readonly showsCompaction: boolean
  /** Whether the rest of the file is known to hold only zeros, as a preallocated segment does. */
  readonly isRestZero: boolean
}

export interface SegmentOnHost {
  readonly path: string
  readonly size: number
}

/** The host prints a dot per this many bytes. The dots move the progress bar, and show that the shell is alive. */
const BYTES_PER_DOT = 4 * 1024 * 1024
/** More threads for one log directory would make the head of a spinning disk move all the time. */
const THREADS_PER_LOG_DIR = 4
/** Each thread has a buffer of 1 MiB, which segments.sh has to allow. */
const MAX_THREADS = 64

/**
 * Returns a function that checks a segment on its host, so that its bytes do not cross the network. Segments that are
 * asked for together share one start of Java. The function gives undefined if the host has no Java 9 or later.
 * @param onBytes gets the number of bytes that the host has read since the last call
 */
export function hostSegmentCheck(
  shell: Shell,
  onBytes: (bytes: number) => void,
): (segment: SegmentOnHost) => Promise<IntactPrefix | undefined> {
  const checkAll = async (segments: readonly SegmentOnHost[]): Promise<IntactPrefix[]> => {
    const paths = setPathArguments(segments.map(({ path }) => pathOnHost(path)))
    const totalBytes = segments.reduce((sum, { size }) => sum + size, 0)
    const onOutput = progressByDots(totalBytes, BYTES_PER_DOT, onBytes)
    const logDirs = new Set(segments.map(({ path }) => dirname(dirname(path))))
    const threads = Math.min(MAX_THREADS, THREADS_PER_LOG_DIR * logDirs.size)
    const script = `${paths}; check_segments ${SEGMENT_CHECK_CLASS} ${threads} ${BYTES_PER_DOT} "$@"`
    const { status, output } = await shell.run(script, { uses: 'disks/scripts/segments.sh', onOutput })
    const lines = [...String(output).matchAll(/^(\d+) (\d+) (true|false) (true|false)$/gm)]
    if (status !== 0 || lines.length !== segments.length) return []
    return lines.map(([, intactBytes, endOffset, showsCompaction, isRestZero]) => ({
      intactBytes: Number(intactBytes),
      endOffset: Number(endOffset),
      showsCompaction: showsCompaction === 'true',
      isRestZero: isRestZero === 'true',
    }))
  }
  return batched(checkAll, { fits: (batch) => batch.length < MAX_PATHS_PER_COMMAND, isSerial: true })
}

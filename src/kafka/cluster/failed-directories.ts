import { errorText } from '../../lib/text/error-text.js'
import type { LogDirsRead } from './answers.js'

/**
 * Says in one line why a broker should not be made to read its segments, or returns null if all its directories are
 * online. A read error on a failing disk takes the whole log directory offline.
 */
export function readingDanger(broker: number, dirs: LogDirsRead): string | null {
  if (dirs.kind !== 'read') {
    const why = dirs.kind === 'notAllowed' ? 'DescribeLogDirs needs DESCRIBE on the cluster' : dirs.text
    return `whether broker ${broker} has failed log directories is not known: ${why}`
  }
  const failed = dirs.logDirs.filter(({ state }) => state !== 'online').map(({ path }) => path)
  return failed.length === 0 ? null : `broker ${broker} has a failed log directory: ${failed.join(', ')}`
}

/** Asks the broker for its directories, and applies `readingDanger`. A failed request counts as a danger too. */
export function readReadingDanger(
  cluster: { directories(broker: number): Promise<LogDirsRead> },
  broker: number,
): Promise<string | null> {
  return cluster.directories(broker).then(
    (dirs) => readingDanger(broker, dirs),
    (error: unknown) => `broker ${broker}: ${errorText(error)}`,
  )
}

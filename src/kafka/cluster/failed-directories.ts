import { errorText } from '../../lib/text/error-text.js'
import type { LogDirsRead } from './answers.js'

/**
 * Why a broker should not be made to read its segments, one line; null: all its directories are online. A disk that is going bad takes its directory
 * offline at the first error.
 */
export function readingDanger(broker: number, dirs: LogDirsRead): string | null {
  if (dirs.kind !== 'read') {
    const why = dirs.kind === 'notAllowed' ? 'DescribeLogDirs needs DESCRIBE on the cluster' : dirs.text
    return `whether broker ${broker} has failed log directories is not known: ${why}`
  }
  const failed = dirs.logDirs.filter(({ state }) => state !== 'online').map(({ path }) => path)
  return failed.length === 0 ? null : `broker ${broker} has a failed log directory: ${failed.join(', ')}`
}

/** The same, asked of the broker now. Never rejects: what it does not answer is a reason, too. */
export function readReadingDanger(
  cluster: { directories(broker: number): Promise<LogDirsRead> },
  broker: number,
): Promise<string | null> {
  return cluster.directories(broker).then(
    (dirs) => readingDanger(broker, dirs),
    (error: unknown) => `broker ${broker}: ${errorText(error)}`,
  )
}

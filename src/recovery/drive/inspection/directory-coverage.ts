import type { Assessment } from '../../../assessment/assessment.js'
import { type Inspection, inspectedLogDirsOf } from '../../../disks/inspection/inspection.js'

/**
 * Whether an inspection has all log directories of its broker, and how that is known.
 * - registered: it has as many as the broker has registered with the controllers.
 * - configured: they were taken from the broker's own settings.
 * - guessed: it has as many as any broker was seen with. That is no proof, since a broker can have more than its peers.
 * - partial: it has fewer than that, so one is probably left out.
 */
export type DirectoryCoverage = 'registered' | 'configured' | 'guessed' | 'partial'

export function isEveryDirectoryRead(coverage: DirectoryCoverage): boolean {
  return coverage === 'registered' || coverage === 'configured'
}

/** @param isConfigured the directories were taken from the broker's own settings */
export function directoryCoverageOf(
  assessment: Assessment,
  inspection: Inspection,
  isConfigured = false,
): DirectoryCoverage {
  const { partitions, failedDirs } = assessment.incident.progress
  const seen = [
    ...(assessment.reading.snapshot.logDirs ?? []),
    ...failedDirs,
    ...partitions.flatMap(({ logs }) =>
      logs.flatMap(({ log, source }) =>
        source === 'broker' && log.logDir !== null ? { broker: log.broker, path: log.logDir } : [],
      ),
    ),
  ]
  const counts = [...Map.groupBy(seen, (dir) => dir.broker).values()].map(
    (dirs) => new Set(dirs.map(({ path }) => path)).size,
  )
  // A broker exits once all of its directories have failed, so one that has reported failures has a further one.
  const atLeast = failedDirs.filter(({ broker }) => broker === inspection.broker).length + 1
  // A directory and an image of it have the same id, and count once.
  const read = new Set(inspectedLogDirsOf(inspection).map(({ directoryId, path }) => directoryId ?? path)).size
  const registered = registeredDirsOf(assessment, inspection.broker).length
  if (read < (registered || Math.max(atLeast, ...counts))) return 'partial'
  if (registered > 0) return 'registered'
  return isConfigured ? 'configured' : 'guessed'
}

/**
 * Whether a directory without logs may be a replaced disk. One that the broker has registered with the controllers is
 * merely unused.
 */
export function mayHaveReplacedDisk(assessment: Assessment, inspection: Inspection): boolean {
  const registered = registeredDirsOf(assessment, inspection.broker)
  return inspectedLogDirsOf(inspection).some(
    ({ logs, directoryId }) => logs.length === 0 && !registered.includes(directoryId ?? ''),
  )
}

/** The ids of the log directories with which the broker last registered. Empty if the controllers do not show them. */
export function registeredDirsOf({ reading }: Assessment, broker: number): readonly string[] {
  return reading.snapshot.controllers?.history?.brokers.get(broker)?.directories ?? []
}

/**
 * How to keep the segments that followers cut. No Kafka API lists segments, so only the disk shows whether any are
 * left. A hard link outlives both the delayed deletion and a restart, so no broker has to stop. Measured on 4.4.0 by
 * test/kafka/log-dirs-wiped.test.ts.
 */
export const CUT_SEGMENTS_ADVICE: string = [
  'Look for *.log.deleted files in the partition folders on every follower, and hard-link each (ln FILE FILE.keep).',
  'No broker needs to stop. Whether any exist is unknown: a log with one segment from offset 0 leaves none.',
  'Kafka deletes them file.delete.delay.ms after the cut (60 s by default), or when a stopped broker starts.',
].join(' ')

/** The same advice for a header line. */
export const CUT_SEGMENTS_SHORT: string = 'Hard-link their *.log.deleted files now, if any exist (ln FILE FILE.keep)'

import { type EpochSpan, epochSpans, type ReplicaLog } from '../../../simulator/model/replica-log.js'

/** How many records (distinct epoch and offset) were in some log before and are in none after. */
export function lostRecords(before: Iterable<ReplicaLog>, after: Iterable<ReplicaLog>): number {
  const kept = [...after].flatMap(epochSpans)
  // What is lost is kept from then on: the next log that had it does not count it again.
  let lost = 0
  for (const span of [...before].flatMap(epochSpans)) {
    const gone = without(span, kept)
    for (const { start, end } of gone) lost += end - start
    kept.push(...gone)
  }
  return lost
}

/** The parts of a span that none of the others covers. */
function without(span: EpochSpan, others: readonly EpochSpan[]): EpochSpan[] {
  let parts = [span]
  for (const { epoch, start, end } of others) {
    if (epoch !== span.epoch) continue
    parts = parts.flatMap((part) =>
      [
        { epoch, start: part.start, end: Math.min(part.end, start) },
        { epoch, start: Math.max(part.start, end), end: part.end },
      ].filter((rest) => rest.end > rest.start),
    )
  }
  return parts
}

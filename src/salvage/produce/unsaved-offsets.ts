import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import type { EpochHistory } from '../../kafka/replication/truncation.js'
import { PlaceSet, type Span } from '../reading/places.js'
import { spansFrom } from './log-places.js'
import type { SavedSource } from './saved-history.js'

/**
 * The offsets that neither the leader nor a folder holds: those that a take reported as missing, and those that lead
 * up to saved records. The latter were usually left to a folder that has since been moved or deleted.
 * @param restored the originals of the copies in the topic
 */
export function unsavedOffsets(
  sources: readonly SavedSource[],
  log: EpochHistory,
  restored: readonly Span[],
): readonly Span[] {
  const savedIn = (some: readonly SavedSource[]): Span[] =>
    withEpochs(some.flatMap(({ saved }) => saved.files.flatMap(({ ranges }) => ranges)))
  const named = sources.filter(({ isNamed }) => isNamed)
  const known = new PlaceSet([...spansFrom(log, log.logStartOffset), ...savedIn(sources), ...restored]).spans
  const gaps = new PlaceSet(savedIn(named)).spans.flatMap(({ epoch, from }) => {
    const before = known.filter((span) => span.epoch <= epoch && span.from < from)
    const end = before.reduce((highest, { to }) => Math.max(highest, to + 1), log.logStartOffset)
    return end < from ? { epoch, from: end, to: from - 1 } : []
  })
  const reported = named.flatMap(({ salvage, saved }) =>
    salvage.manifest.missing.flatMap((hole) => (partitionName(hole) === partitionName(saved) ? hole.ranges : [])),
  )
  return new PlaceSet([...gaps, ...withEpochs(withoutRanges(reported, known))]).spans
}

function withEpochs(ranges: readonly LostRange[]): Span[] {
  return ranges.flatMap(({ epoch, from, to }) => (epoch === null ? [] : { epoch, from, to }))
}

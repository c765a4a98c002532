import type { MetadataImage } from '../../../../../src/kafka/cluster/controllers/replay/image.js'
import { MetadataReplay } from '../../../../../src/kafka/cluster/controllers/replay/replay.js'
import type { DecodedMetadataLog } from '../../../../../src/kafka/protocol/metadata-log/record-schemas.js'
import { runAtOnce } from '../../../../../src/lib/slices.js'

/** The image of a whole log, at once. @param unclean ControllerFacts.uncleanLeaderElection */
export function replayMetadata({ snapshot, log }: DecodedMetadataLog, unclean: boolean | null = null): MetadataImage {
  const replay = new MetadataReplay()
  replay.since = snapshot?.at ?? null
  for (const record of snapshot?.records ?? []) replay.apply(record, null)
  for (const { at, record } of log) {
    replay.advanceTo(at)
    replay.apply(record, at)
  }
  return runAtOnce(replay.image(unclean))
}

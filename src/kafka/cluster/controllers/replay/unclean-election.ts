import { decodeMetadataRecord } from '../../../protocol/metadata-log/record-frame.js'
import type { RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import type { RecordBatch } from '../../../records/batch.js'
import { recordsOf } from '../../../records/read-records.js'
import type { UncleanElection } from '../facts.js'

/** The leader recovery state with which the controller marks an unclean election (KIP-704). */
const RECOVERING = 1

/** The unclean election in this change, or null if it has none. `at` is in ms since 1970. */
export function uncleanElectionOf(change: RecordData<'PartitionChange'>, at: number): UncleanElection | null {
  const { topicId, partitionId: partition, leader, leaderRecoveryState } = change
  return leader >= 0 && leaderRecoveryState === RECOVERING ? { topicId, partition, leader, at: new Date(at) } : null
}

/** Finds the unclean elections in a batch, without needing a snapshot. Throws what `decodeMetadataRecord` throws. */
export function* uncleanElectionsIn(batch: RecordBatch): Generator<UncleanElection> {
  for (const { value } of batch.isControl ? [] : recordsOf(batch)) {
    const record = value && decodeMetadataRecord(value)
    const election = record?.type === 'PartitionChange' && uncleanElectionOf(record.data, batch.maxTimestamp ?? 0)
    if (election) yield election
  }
}

import type { ReplicaLog } from '../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { groupBrokersByDeclaration } from './detectors/declarations.js'
import { hasRecordsBeforeEpoch, isTrimmed } from './detectors/held-logs.js'
import { firstRecordEpochKind, MIN_EPOCH_OF_EMPTIED_LEADER } from './detectors/led-to-read.js'
import { isSurelyEmptied, seenEmptyLogLookup } from './detectors/seen-empty.js'
import { isSoleIsrLeaderWithSuspectLog } from './log-shapes.js'
import type { Reading } from './reading.js'
import type { Incident, SeenLog, WatchedPartition } from './record.js'

/** The signs of emptied logs in a reading and in the incident state, indexed for `showsRefill`. */
export interface RefillEvidence {
  /** The names of the partitions for which an alarm reports that an empty log leads. */
  readonly leadsEmpty: ReadonlySet<string>
  readonly seenEmpty: ReturnType<typeof seenEmptyLogLookup>
  /** The brokers that are declared emptied. */
  readonly emptied: ReadonlySet<number>
  readonly topicConfigs: Reading['snapshot']['topicConfigs']
}

export function refillEvidenceOf({ remembered }: Incident, { alarms, snapshot }: Reading): RefillEvidence {
  return {
    leadsEmpty: new Set(
      alarms.flatMap(({ code, partitions }) => (code === 'emptyLogLeads' ? partitions.map(partitionName) : [])),
    ),
    seenEmpty: seenEmptyLogLookup(remembered.seenEmpty),
    emptied: groupBrokersByDeclaration(remembered.declarations).emptied,
    topicConfigs: snapshot.topicConfigs,
  }
}

/**
 * Whether there is evidence that the replica's log was emptied and began again at offset 0.
 *
 * Kafka's metadata does not show this: a broker with a replaced disk recreates its logs, can be elected as the last
 * known leader, and accepts writes. Its log then has the newest epoch and would rank first, although it lacks all older
 * records. Example: broker 2 holds offsets 0-12 from epoch 0. Broker 1 was declared emptied, and leads alone with
 * offsets 0-3 from epoch 5. The log of broker 1 is refilled, and broker 2 must not follow it.
 */
export function showsRefill(
  broker: number,
  state: PartitionState,
  name: string,
  log: ReplicaLog | null,
  watched: WatchedPartition | undefined,
  facts: RefillEvidence,
): boolean {
  // An alarm reports that an empty log leads, and every member of the ISR has followed that log.
  if (facts.leadsEmpty.has(name) && state.isr.includes(broker)) return true
  const seen = facts.seenEmpty(broker, state)
  // A log that was once seen empty counts as refilled until it shows records from before that time.
  if (seen !== undefined && isSurelyEmptied(seen)) return log === null || !hasRecordsBeforeEpoch(seen.leaderEpoch, log)
  const { emptied } = facts
  // The remaining signs all need a log that begins at offset 0. Each also needs some broker to be declared emptied.
  const config = facts.topicConfigs.get(state.topic)
  if (log === null || isTrimmed(log, config)) return false
  const [first] = log.epochs
  // The partition was seen with records of an epoch that is older than anything in this log.
  const lacksHistory =
    (first === undefined ? log.logEndOffset : first.startOffset) === 0 &&
    watched?.held.some(({ epoch }) => epoch !== null && epoch < (first?.epoch ?? state.leaderEpoch)) === true
  if (state.leader !== null) {
    return (
      emptied.has(broker) &&
      (isSoleIsrLeaderWithSuspectLog(broker, state, log, config) || (state.leader === broker && lacksHistory))
    )
  }
  if (first === undefined) return isEmptyLog(log) && emptied.has(broker)
  // A follower that kept its disk is refilled too if it has copied the log of an emptied leader.
  const isOfEmptied = ({ log: other }: SeenLog): boolean =>
    emptied.has(other.broker) && other.epochs[0]?.epoch === first.epoch
  if (lacksHistory && watched.logs.some(isOfEmptied)) return true
  // Otherwise the log is refilled if a broker of the partition is declared emptied, and the first record's epoch is at
  // least `MIN_EPOCH_OF_EMPTIED_LEADER` and at most `LATE_EPOCHS` older than the last leader's epoch. An emptied leader
  // may then have written the whole log.
  const beginsLate =
    first.epoch >= MIN_EPOCH_OF_EMPTIED_LEADER && firstRecordEpochKind(first.epoch, state.leaderEpoch - 1) !== 'older'
  return beginsLate && state.replicas.some((id) => emptied.has(id))
}

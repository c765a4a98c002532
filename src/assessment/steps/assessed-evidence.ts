import { ofThisIncident, seenRangesOutside } from '../../incident/ledger/ledger.js'
import { rangesShownOnlyByCommits } from '../../incident/losses/unknown-losses.js'
import { passedOverBrokerOf, seemsUnwritten } from '../../incident/origin/log-origin.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { knownLogsOf, type PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { sameList } from '../../kafka/cluster/same-reads.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { committedIn } from '../../kafka/replication/committed.js'
import { compactedGaps } from '../../kafka/replication/log-ranges.js'
import { rangesOf, unknownLossesOf } from '../../kafka/replication/loss.js'
import { mergeRanges, type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { sharedLosses } from '../../kafka/replication/unknown-losses.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { heldLogsOf } from './cost.js'
import { mayReturnWithRecords, type Partition } from './partition.js'
import { withStanding } from './ranking.js'
import { brokersWithUnknownLoss, unknownLossOn } from './unknown-loss.js'
import type { World } from './world.js'

/**
 * Adds what the incident state remembers to the logs of an offline partition, so that an election's loss is not
 * understated. It adds offsets that were seen earlier or that only consumer commits show (`elsewhere`), and the
 * replicas whose loss is unknown. The `replicas` command, plans and election reports all use the result, and so agree
 * with the dry run. It returns the given object if there is nothing to add.
 *
 * Example: a step has saved offsets 0-29 from the emptied broker 1, and has stopped it. No log that can be read now has
 * them, but the election of broker 2 truncates them.
 */
export function assessedEvidence(world: World, partition: Partition, evidence: PartitionEvidence): PartitionEvidence {
  const consumed = rangesShownOnlyByCommits(findPartition(world.incident.progress.partitions, partition.state))
  const standing = withStanding(world, partition, evidence)
  const ranked = withUnknownLosses(world, partition, withCommittedEarlier(partition, standing, consumed))
  const elsewhere = rangesElsewhere(world, partition, evidence).concat(consumed)
  if (elsewhere.length > 0) return { ...ranked, elsewhere }
  // An empty only replica seems unwritten only if its loss is not in doubt, since no other log can confirm that.
  return hasNothingToLose(world, partition) && (evidence.replicas.length > 1 || ranked.unknownOn === undefined)
    ? { ...ranked, seemsUnwritten: true }
    : ranked
}

/** Lists, for each replica that could be elected, the replicas that may then lose records which no one has read. */
function withUnknownLosses(world: World, partition: Partition, evidence: PartitionEvidence): PartitionEvidence {
  const unknownOn = partition.replicas.flatMap((candidate) => {
    const { access, broker: leader, log } = candidate
    if (access !== 'live' || partition.state.leader !== null) return []
    const unknown = brokersWithUnknownLoss(world, partition, candidate)
    const replicas = sharedLosses(unknown.map((broker) => unknownLossOn(partition, broker, log)))
    const shown = unknownLossesOf({ evidence, designatedLeader: leader })
    return sameList(replicas, shown, (a, b) => a.broker === b.broker && a.cause === b.cause) ? [] : { leader, replicas }
  })
  return unknownOn.length === 0 ? evidence : { ...evidence, unknownOn: orNone(unknownOn) }
}

/** Adds the offsets that are known to have been committed, although the logs that can be read now do not show that. */
function withCommittedEarlier(
  { state, replicas }: Partition,
  evidence: PartitionEvidence,
  consumed: readonly OffsetRange[],
): PartitionEvidence {
  if (consumed.length === 0 && replicas.every(({ access, held }) => access === 'live' || held === null)) return evidence
  const known = knownLogsOf(evidence)
  const committed = committedIn(state, heldLogsOf(replicas)).concat(consumed)
  const committedEarlier = mergeRanges(withoutRanges(committed, committedIn(state, known)))
  return committedEarlier.length === 0 ? evidence : { ...evidence, committedEarlier }
}

/** The offsets that a replica was once seen with (`held`), and that no log which can be read now has. */
function rangesElsewhere(
  { incident, reading }: World,
  { state, replicas }: Partition,
  evidence: PartitionEvidence,
): readonly OffsetRange[] {
  const watched = findPartition(incident.progress.partitions, state)
  if (watched === undefined) return NONE
  const known = knownLogsOf(evidence)
  const seen = replicas.flatMap(({ broker, held }) =>
    held === null || known.some((log) => log.broker === broker)
      ? []
      : withoutRanges(
          rangesOf(held),
          known.flatMap((log) => rangesOf(log).concat(compactedGaps(log, [held], NONE))),
        ),
  )
  return ofThisIncident(watched, mergeRanges(seen.concat(seenRangesOutside(known, watched, reading.missingFolders))))
}

/**
 * Whether an empty leader is no special risk: the partition seems unwritten, and no other replica may bring records. That
 * does not hold during a reassignment, where a new replica is empty although the partition may have records. Nor does it
 * hold while the directory of an in-sync replica is missing, until that is declared lost: it may only be left out of log.dirs.
 */
export function hasNothingToLose(world: World, partition: Partition): boolean {
  const { reading, incident } = world
  return (
    brokerWithMissingDirectory(world, partition) === null &&
    seemsUnwritten(partition) &&
    !findPartition(incident.progress.partitions, partition.state)?.held.length &&
    !partition.replicas.some((one) => mayReturnWithRecords(one) || (one.fate === 'readable' && !one.isExact)) &&
    !reading.moveTargets.has(partitionName(partition.state))
  )
}

/** A running broker whose empty log stands in for one in a missing directory, which no one has declared lost. Null if none. */
export function brokerWithMissingDirectory({ declared }: World, { evidence }: Partition): number | null {
  const broker = evidence && passedOverBrokerOf(evidence)
  return broker === null || declared.emptied.has(broker) ? null : broker
}

import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  hasRole,
  isInSyncFollower,
  knownLeader,
  lastLeader,
  mayElectUncleanly,
  mayHideTopics,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import {
  firstEpochOfLog,
  hasLedWithOriginalRecords,
  hasRecordsBeforeEpoch,
  isOriginalDiskBack,
  logEndsOfOtherReplicas,
  logOfLeader,
  logReadFromBroker,
  type ReplicaLogLookup,
} from './held-logs.js'
import { isUnelectableUntilCaughtUp } from './replaced-disks.js'
import { type BrokerSeenEmpty, emptyReplicaLookup, rememberedEmptyReplicaLookup } from './seen-empty.js'
import {
  partitionAtEpoch,
  partitionStatesOfTopics,
  type ReplicaLogEnd,
  type SeenEmptyPartition,
  type WipedPartition,
} from './seen-partition.js'
import {
  detectWipeSinceSeenEmpty,
  hasRejoinedIsrWithNoRecordsAtRisk,
  hasRetentionPassed,
  haveAllReplicasLostOldRecords,
  highestEndOfOtherReplicas,
  isLossAlreadyReported,
  wipedPartition,
} from './wiped-partition.js'

export interface SeenEmptyLogsUpdate {
  readonly seenEmpty: readonly BrokerSeenEmpty[]
  /** The partitions that this reading shows to be wiped. */
  readonly wiped: readonly WipedPartition[]
}

/**
 * Updates the remembered empty logs after a reading, and detects wipes. It adds the empty logs that the reading shows.
 * It forgets a broker's empty log when the danger has passed, mainly in these cases:
 * - The broker is in sync under a leader that has the old records, or every replica is in sync.
 * - The broker's log has records from before it was seen empty, and they cannot have been copied from a leader.
 * - Another replica's log shows that the broker has led with the old records.
 * - The broker is in sync or led last, and retention has passed the old records.
 *
 * A place in the ISR, ELR or last known ELR of an offline partition does not end the danger, because an empty log that
 * led for a moment is listed there too (test/real-brokers/emptied-leader.test.ts). Nor do newly written records.
 */
export function updateSeenEmptyLogs(
  before: readonly BrokerSeenEmpty[],
  shown: EmptyLogFindings,
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'topicConfigs' | 'controllers' | 'problems'>,
  logs: ReplicaLogLookup,
  now: Date,
): SeenEmptyLogsUpdate {
  const fresh = sightings(shown, logs)
  if (before.length === 0 && fresh.length === 0) return { seenEmpty: [], wiped: [] }
  const states = statesOf(snapshot, before, fresh)
  const found = new Map<number, EmptyLogsOfBroker>()
  const wiped: WipedPartition[] = []
  const note = (broker: number, seenAt: Date, seen: SeenEmptyPartition) => {
    const entry = found.get(broker) ?? { seenAt, partitions: new Map() }
    found.set(broker, entry)
    if (seenAt > entry.seenAt) entry.seenAt = seenAt
    const name = partitionName(seen)
    const earlier = entry.partitions.get(name)
    entry.partitions.set(name, earlier === undefined ? seen : mergeSightings(earlier, seen))
  }
  const hadNothing = rememberedEmptyReplicaLookup(before)
  const knownLosses = knownLossEpochs(before, logs)
  for (const { broker, seenAt, partitions, elected } of before) {
    for (const one of [...partitions, ...elected]) {
      const state = states.get(partitionName(one))
      if (state === undefined && mayHideTopics(snapshot)) note(broker, seenAt, one)
      if (state === undefined || !sameTopic(one, state.topicId) || !state.replicas.includes(broker)) continue
      const evidence = logs.evidenceOf(one)
      const held = updatedLogEnds(broker, one, state, evidence)
      const { unsure, lossKnownEpoch: _, followsFirst: followed, ...rest } = one
      const seen: SeenEmptyPartition = {
        ...rest,
        topicId: one.topicId ?? state.topicId,
        replicas: state.replicas,
        held,
        // Once another replica is seen with records, the log was certainly emptied and not just never written to.
        // An outdated sighting stays a doubt, unless this reading shows the empty log again.
        ...(unsure === true && (one.isOutdated || highestEndOfOtherReplicas({ held }) === 0) ? { unsure } : {}),
        ...((isUnelectableUntilCaughtUp(broker, state, snapshot) ?? followed) && { followsFirst: true }),
      }
      if (hasRejoinedIsrWithNoRecordsAtRisk(broker, seen, state)) continue
      if (hasRetentionPassed(seen, leadingLogOn(broker, state, evidence))) continue
      if (isOriginalDiskBack(broker, seen, state, evidence) || hasLedWithOriginalRecords(broker, seen, state, evidence))
        continue
      const log = logOfLeader(state, evidence)
      const lossKnownEpoch = knownLosses.get(partitionName(one))
      const settled = log !== null && isSettled(broker, seen, state, log)
      const leadsEmpty = !settled && log?.logEndOffset === 0 && log.broker !== broker && lossKnownEpoch === undefined
      // `held` keeps each other replica's highest log end, so it does not show that a replica has since dropped to
      // offset 0. Such a replica is therefore remembered as an empty log of its own. This applies only if the partition
      // is offline, or if another broker leads it with an empty log while the entry is not `settled` and no loss was
      // reported (`leadsEmpty`).
      for (const { broker: cut, logDir } of state.leader === null || leadsEmpty ? emptiedSince(held, evidence) : []) {
        note(cut, now, { ...partitionAtEpoch(state), replicas: state.replicas, logDir, held: [] })
      }
      // An entry is dropped if its old records are safe or lost for good (`settled`), and is kept otherwise. Unless the
      // loss was reported before, a wipe is reported in two cases: the entry is `settled` and the leader's log shows a
      // wipe, or it is not `settled` but every replica has lost the old records.
      if (lossKnownEpoch !== undefined) {
        if (!settled) note(broker, seenAt, { ...seen, lossKnownEpoch })
      } else if (settled) {
        wiped.push(
          ...detectWipeSinceSeenEmpty({
            broker,
            seenAt,
            seen,
            state,
            log,
            hadNothing: (id) => hadNothing(id, one),
            now,
          }),
        )
      } else if (haveAllReplicasLostOldRecords(seen, evidence, (id) => hadNothing(id, one))) {
        wiped.push(wipedPartition(broker, seen, seenAt, now))
        note(broker, seenAt, { ...seen, lossKnownEpoch: state.leaderEpoch })
      } else note(broker, seenAt, seen)
    }
  }
  for (const { broker, partition, leaderEpoch, logDir, held, unsure } of fresh) {
    const state = states.get(partitionName(partition))
    if (state === undefined) continue
    const seen = {
      ...partitionAtEpoch(state),
      leaderEpoch: leaderEpoch ?? state.leaderEpoch,
      replicas: state.replicas,
      logDir,
      held,
    }
    note(broker, now, unsure ? { ...seen, unsure } : seen)
  }
  const hasNothing = emptyReplicaLookup(
    [...found].map(([broker, { partitions }]) => [broker, [...partitions.values()]]),
  )
  const earlierDangers = new Set(before.flatMap(({ partitions }) => partitions))
  const dangerous = (broker: number, seen: SeenEmptyPartition) => {
    // If every replica is empty, no start can lose a record.
    if (seen.replicas.length > 0 && seen.replicas.every((id) => hasNothing(id, seen))) return false
    const state = states.get(partitionName(seen))
    if (state === undefined) return earlierDangers.has(seen)
    const unclean = mayElectUncleanly(snapshot.topicConfigs.get(seen.topic))
    return seen.unsure !== true && mayLeadOnStart(broker, state, unclean)
  }
  return {
    // Only the last entry of each partition is stored, so the one with the highest known log end goes last.
    wiped: wiped.sort((a, b) => highestEndOfOtherReplicas(a) - highestEndOfOtherReplicas(b)),
    seenEmpty: [...found]
      .sort(([a], [b]) => a - b)
      .map(([broker, { seenAt, partitions }]) => {
        const all = [...partitions.values()]
        return {
          broker,
          seenAt,
          partitions: all.filter((seen) => dangerous(broker, seen)),
          elected: all.filter((seen) => !dangerous(broker, seen)),
        }
      }),
  }
}

/**
 * Maps each partition's name to the epoch in which its loss was reported, so that a partition with several empty
 * replicas is reported only once.
 */
function knownLossEpochs(before: readonly BrokerSeenEmpty[], logs: ReplicaLogLookup): Map<string, number | undefined> {
  const known = before
    .flatMap(({ partitions, elected }) => [...partitions, ...elected])
    .filter((seen) => isLossAlreadyReported(seen, logs.evidenceOf(seen)))
  return new Map(known.map((seen) => [partitionName(seen), seen.lossKnownEpoch]))
}

interface EmptyLogsOfBroker {
  seenAt: Date
  readonly partitions: Map<string, SeenEmptyPartition>
}

/**
 * Returns the updated `held`, the log ends of the other replicas. While the partition is offline, it adds the ends that
 * were just read. Under a leader with records, it drops the in-sync replicas listed at offset 0, as they have caught
 * up.
 */
function updatedLogEnds(
  broker: number,
  { held, leaderEpoch }: SeenEmptyPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
): readonly ReplicaLogEnd[] {
  if (state.leader === null) {
    const fresh = logEndsOfOtherReplicas(broker, evidence, leaderEpoch)
    const read = new Set(fresh.map((one) => one.broker))
    return fresh.length === 0 ? held : withHighestEnds(held, [...fresh, ...held.filter((one) => !read.has(one.broker))])
  }
  const log = logOfLeader(state, evidence)
  if (log === null || isEmptyLog(log)) return held
  return held.filter((one) => one.logEndOffset > 0 || !state.isr.includes(one.broker))
}

/** Keeps each broker's highest log end, because after a truncation it is the only evidence of the lost records. */
function withHighestEnds(earlier: readonly ReplicaLogEnd[], later: readonly ReplicaLogEnd[]): ReplicaLogEnd[] {
  const highest = new Map(later.map((log) => [log.broker, log]))
  for (const log of earlier) {
    if (log.logEndOffset > (highest.get(log.broker)?.logEndOffset ?? 0)) highest.set(log.broker, log)
  }
  return [...highest.values()]
}

/** Finds the logs that had records in an earlier reading, and now end at offset 0. */
function emptiedSince(held: readonly ReplicaLogEnd[], evidence: PartitionEvidence | undefined): ReplicaLog[] {
  return held.flatMap(({ broker, logEndOffset }) => {
    const log = logReadFromBroker(broker, evidence)
    return logEndOffset > 0 && log?.logEndOffset === 0 ? [log] : []
  })
}

/** Merges two observations of one empty log. The result has the later epoch, and is `unsure` only if both are. */
function mergeSightings(earlier: SeenEmptyPartition, later: SeenEmptyPartition): SeenEmptyPartition {
  const { unsure, ...rest } = later
  const { lossKnownEpoch } = earlier
  return {
    ...(unsure && earlier.followsFirst && { followsFirst: true }),
    ...(lossKnownEpoch === undefined ? {} : { lossKnownEpoch }),
    ...rest,
    ...(unsure === true && earlier.unsure === true ? { unsure } : {}),
    leaderEpoch: Math.max(earlier.leaderEpoch, later.leaderEpoch),
    logDir: later.logDir ?? earlier.logDir,
    held: later.held.length > 0 ? withHighestEnds(earlier.held, later.held) : earlier.held,
  }
}

function statesOf(
  snapshot: Pick<ClusterSnapshot, 'partitions'>,
  before: readonly BrokerSeenEmpty[],
  fresh: readonly Sighting[],
): ReadonlyMap<string, PartitionState> {
  const topics = new Set([
    ...before.flatMap((one) => [...one.partitions, ...one.elected].map(({ topic }) => topic)),
    ...fresh.map(({ partition }) => partition.topic),
  ])
  return partitionStatesOfTopics(snapshot, topics)
}

/**
 * Whether the old records of an emptied replica are either safe or lost for good, so that its entry can be dropped.
 * Example: broker 1 was seen empty in epoch 7, and now follows broker 2. If broker 2 has records of epoch 5, the old
 * records are safe. If broker 2's log begins with epoch 7, that log was truncated too. The entry then stays, because an
 * unavailable broker 3 may still hold the only copy.
 * @param log the leader's log
 */
function isSettled(broker: number, seen: SeenEmptyPartition, state: PartitionState, log: ReplicaLog): boolean {
  if (allInSync(state)) return true
  return isInSyncFollower(broker, state) && hasRecordsBeforeEpoch(seen.leaderEpoch, log)
}

/** The log of the leader if the broker is in its ISR, or the broker's own if it led an offline partition last. */
function leadingLogOn(broker: number, state: PartitionState, evidence?: PartitionEvidence): ReplicaLog | null {
  if (state.leader !== null) return state.isr.includes(broker) ? logOfLeader(state, evidence) : null
  return lastLeader(state) === broker ? logReadFromBroker(broker, evidence) : null
}

function allInSync({ replicas, isr }: PartitionState): boolean {
  return replicas.every((id) => isr.includes(id))
}

/**
 * Whether Kafka may elect the broker when it starts: it is in the ISR, ELR or last known ELR, those lists are unknown,
 * or the topic may allow unclean elections. If the partition has a leader, the result is true only for that leader, which
 * stays in one of those lists when it stops.
 */
function mayLeadOnStart(broker: number, state: PartitionState, unclean: boolean): boolean {
  if (state.leader !== null) return state.leader === broker
  const rolesUnknown = state.isr.length === 0 && (state.elr === null || state.lastKnownElr === null)
  return rolesUnknown || unclean || hasRole(broker, state)
}

/** The emptied logs, certain or suspected, that `judgeReading` has found in one reading. */
export interface EmptyLogFindings {
  /** The brokers that lead these partitions with an emptied log, or would lead them with an empty or shorter one. */
  readonly emptied: readonly { readonly broker: number; readonly partitions: readonly TopicPartition[] }[]
  /** Partitions whose leader may have been emptied. For an offline partition, this means its last leader. */
  readonly doubtful: readonly TopicPartition[]
}

interface Sighting {
  readonly broker: number
  readonly partition: TopicPartition
  /** The epoch of the first record written since the log was emptied, or null if it is still empty. */
  readonly leaderEpoch: number | null
  readonly logDir: string | null
  readonly held: readonly ReplicaLogEnd[]
  readonly unsure?: true
}

/**
 * Collects the empty logs to remember from one reading: those that were judged emptied or doubtful, with their in-sync
 * followers, which have truncated to them. It also adds any empty log of an offline partition for which another replica
 * has records, because a change of the ELR or the next election can make that log just as dangerous.
 */
function sightings({ emptied, doubtful }: EmptyLogFindings, { evidenceOf, offline }: ReplicaLogLookup): Sighting[] {
  const found: Sighting[] = []
  for (const { broker, partitions } of emptied) {
    for (const partition of partitions) {
      const evidence = evidenceOf(partition)
      const log = logReadFromBroker(broker, evidence)
      const own = sightingOf(broker, partition, log, evidence)
      if (evidence?.state.leader != null) found.push(own, ...followersOf(broker, evidence))
      // If the broker does not lead yet, only a log that it has reported as empty is remembered.
      else if (log !== null && isEmptyLog(log)) found.push(own)
    }
  }
  for (const evidence of doubtful.flatMap((partition) => evidenceOf(partition) ?? [])) {
    const { state } = evidence
    const log = logReadFromBroker(knownLeader(state.leader) ?? lastLeader(state) ?? -1, evidence)
    if (log === null) continue
    for (const one of [sightingOf(log.broker, state, log, evidence), ...followersOf(log.broker, evidence)])
      found.push({ ...one, unsure: true })
  }
  for (const evidence of offline()) {
    for (const log of evidence.replicas) {
      if (log.kind !== 'read' || log.logEndOffset > 0) continue
      const sighting = sightingOf(log.broker, evidence.state, log, evidence)
      if (highestEndOfOtherReplicas(sighting) > 0) found.push(sighting)
    }
  }
  const byLog = Map.groupBy(found, ({ broker, partition }) => `${broker} ${partitionName(partition)}`)
  return [...byLog.values()].flatMap(([first]) => first ?? [])
}

function sightingOf(
  broker: number,
  partition: TopicPartition,
  log: ReplicaLog | null,
  evidence?: PartitionEvidence,
): Sighting {
  const leaderEpoch = firstEpochOfLog(log)
  const held = logEndsOfOtherReplicas(broker, evidence, leaderEpoch)
  return { broker, partition, leaderEpoch, logDir: log?.logDir ?? null, held }
}

function followersOf(leader: number, { state, replicas }: PartitionEvidence): Sighting[] {
  return replicas.flatMap((log) =>
    log.kind === 'read' && log.broker !== leader && state.isr.includes(log.broker)
      ? sightingOf(log.broker, state, log)
      : [],
  )
}

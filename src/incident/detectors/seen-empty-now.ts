import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  hasRole,
  isInSyncFollower,
  lastLeader,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { Alarm } from './alarm.js'
import {
  firstEpoch,
  hadRecordsBack,
  hasOlderThan,
  heldByOthers,
  type LogsOfReading,
  leaderLog,
  oldDiskIsBack,
  readLog,
} from './held-logs.js'
import { followsFirst } from './replaced-disks.js'
import { emptyReplicaLookup, replicasWithNothing, type SeenEmpty } from './seen-empty.js'
import {
  type HeldLog,
  type SeenEmptyPartition,
  seenPartition,
  statesOfTopics,
  type WipedPartition,
} from './seen-partition.js'
import {
  areHoldersTruncated,
  furthestHeld,
  hasCaughtUp,
  isLossKnown,
  wipedPartition,
  wipedSince,
} from './wiped-partition.js'

export interface SeenEmptyNow {
  readonly seenEmpty: readonly SeenEmpty[]
  /** What this reading shows to be wiped. */
  readonly wiped: readonly WipedPartition[]
}

/**
 * What is to be remembered after this reading: what alarms show now, and what was remembered and still holds. Forgotten is what is settled: the broker is
 * in sync under another leader (or leads, with every replica in sync); its own log, without another leader to copy from, shows records from before it was
 * seen empty; or another log shows that it had them back. Being named in ISR, ELR or last known ELR without a leader proves nothing, after however many
 * epochs: an empty log that led for a moment is named there, too (measured: test/kafka/emptied-leader.test.ts). Nor do records that were
 * written since.
 */
export function seenEmptyNow(
  before: readonly SeenEmpty[],
  { alarms, doubtful }: ShownEmpty,
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'topicConfigs' | 'controllers'>,
  logs: LogsOfReading,
  now: Date,
): SeenEmptyNow {
  const fresh = sightings(alarms, doubtful, logs)
  if (before.length === 0 && fresh.length === 0) return { seenEmpty: [], wiped: [] }
  const states = statesOf(snapshot, before, fresh)
  const found = new Map<number, Found>()
  const wiped: WipedPartition[] = []
  const note = (broker: number, seenAt: Date, seen: SeenEmptyPartition) => {
    const entry = found.get(broker) ?? { seenAt, partitions: new Map() }
    found.set(broker, entry)
    if (seenAt > entry.seenAt) entry.seenAt = seenAt
    const name = partitionName(seen)
    const earlier = entry.partitions.get(name)
    entry.partitions.set(name, earlier === undefined ? seen : merged(earlier, seen))
  }
  const hadNothing = replicasWithNothing(before)
  const knownLosses = knownLossEpochs(before, logs)
  for (const { broker, seenAt, partitions, elected } of before) {
    for (const one of [...partitions, ...elected]) {
      const state = states.get(partitionName(one))
      if (state === undefined || !sameTopic(one, state.topicId) || !state.replicas.includes(broker)) continue
      const evidence = logs.evidenceOf(one)
      const held = heldNow(broker, one, state, evidence)
      const { unsure, lossKnownEpoch: _, followsFirst: followed, ...rest } = one
      const seen: SeenEmptyPartition = {
        ...rest,
        topicId: one.topicId ?? state.topicId,
        replicas: state.replicas,
        held,
        // Where another has records there is no doubt any more.
        ...(unsure === true && furthestHeld({ held }) === 0 ? { unsure } : {}),
        ...((followsFirst(broker, state, snapshot) ?? followed) && { followsFirst: true }),
      }
      if (hasCaughtUp(broker, seen, state)) continue
      if (oldDiskIsBack(broker, seen, state, evidence) || hadRecordsBack(broker, seen, state, evidence)) continue
      const log = leaderLog(state, evidence)
      const lossKnownEpoch = knownLosses.get(partitionName(one))
      const settled = log !== null && isSettled(broker, seen, state, log)
      // `held` keeps the earlier end of a log that was cut to nothing, so that log gets an entry of its own.
      const leadsEmpty = !settled && log?.logEndOffset === 0 && log.broker !== broker && lossKnownEpoch === undefined
      for (const { broker: cut, logDir } of state.leader === null || leadsEmpty ? emptiedSince(held, evidence) : []) {
        note(cut, now, { ...seenPartition(state), replicas: state.replicas, logDir, held: [] })
      }
      if (lossKnownEpoch !== undefined) {
        if (!settled) note(broker, seenAt, { ...seen, lossKnownEpoch })
      } else if (settled) {
        wiped.push(...wipedSince({ broker, seenAt, seen, state, log, hadNothing: (id) => hadNothing(id, one), now }))
      } else if (areHoldersTruncated(seen, evidence, (id) => hadNothing(id, one))) {
        wiped.push(wipedPartition(broker, seen, seenAt, now))
        note(broker, seenAt, { ...seen, lossKnownEpoch: state.leaderEpoch })
      } else note(broker, seenAt, seen)
    }
  }
  for (const { broker, partition, leaderEpoch, logDir, held, unsure } of fresh) {
    const state = states.get(partitionName(partition))
    if (state === undefined) continue
    const seen = {
      ...seenPartition(state),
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
  const dangerous = (broker: number, seen: SeenEmptyPartition) => {
    if (seen.replicas.length > 0 && seen.replicas.every((id) => hasNothing(id, seen))) return false
    const state = states.get(partitionName(seen))
    const unclean = snapshot.topicConfigs.get(seen.topic)?.uncleanLeaderElection === true
    return state !== undefined && seen.unsure !== true && mayLeadOnStart(broker, state, unclean)
  }
  return {
    // The last entry of a partition is kept: the one that knows most of what was held.
    wiped: wiped.sort((a, b) => furthestHeld(a) - furthestHeld(b)),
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

/** By partition name, since a loss is reported once however many of its replicas were seen empty. */
function knownLossEpochs(before: readonly SeenEmpty[], logs: LogsOfReading): Map<string, number | undefined> {
  const known = before
    .flatMap(({ partitions, elected }) => [...partitions, ...elected])
    .filter((seen) => isLossKnown(seen, logs.evidenceOf(seen)))
  return new Map(known.map((seen) => [partitionName(seen), seen.lossKnownEpoch]))
}

interface Found {
  seenAt: Date
  readonly partitions: Map<string, SeenEmptyPartition>
}

/** The most that others were read with. One that had nothing and is in sync with a log that has records now has them, too. */
function heldNow(
  broker: number,
  { held, leaderEpoch }: SeenEmptyPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
): readonly HeldLog[] {
  if (state.leader === null) {
    const fresh = heldByOthers(broker, evidence, leaderEpoch)
    const read = new Set(fresh.map((one) => one.broker))
    return fresh.length === 0 ? held : withHighestEnds(held, [...fresh, ...held.filter((one) => !read.has(one.broker))])
  }
  const log = leaderLog(state, evidence)
  if (log === null || isEmptyLog(log)) return held
  return held.filter((one) => one.logEndOffset > 0 || !state.isr.includes(one.broker))
}

/** A log end never shrinks in memory: the earlier end is the only evidence of the records that were lost. */
function withHighestEnds(earlier: readonly HeldLog[], later: readonly HeldLog[]): HeldLog[] {
  const highest = new Map(later.map((log) => [log.broker, log]))
  for (const log of earlier) {
    if (log.logEndOffset > (highest.get(log.broker)?.logEndOffset ?? 0)) highest.set(log.broker, log)
  }
  return [...highest.values()]
}

/** The logs that had records, and now end at offset 0. */
function emptiedSince(held: readonly HeldLog[], evidence: PartitionEvidence | undefined): ReplicaLog[] {
  return held.flatMap(({ broker, logEndOffset }) => {
    const log = readLog(broker, evidence)
    return logEndOffset > 0 && log?.logEndOffset === 0 ? [log] : []
  })
}

/** The last epoch it was seen empty in; of the rest what is known. What was certain once stays so. */
function merged(earlier: SeenEmptyPartition, later: SeenEmptyPartition): SeenEmptyPartition {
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
  before: readonly SeenEmpty[],
  fresh: readonly Sighting[],
): ReadonlyMap<string, PartitionState> {
  const topics = new Set([
    ...before.flatMap((one) => [...one.partitions, ...one.elected].map(({ topic }) => topic)),
    ...fresh.map(({ partition }) => partition.topic),
  ])
  return statesOfTopics(snapshot, topics)
}

/**
 * Whatever its log lacked is there again, or is lost: every replica that could hold more follows the same leader. Or it follows another leader that has
 * older records, or begins beyond what others held. A leader without older records was cut to the emptied log before: then those that are
 * unavailable may still hold them. `log`: the leader's.
 */
function isSettled(broker: number, seen: SeenEmptyPartition, state: PartitionState, log: ReplicaLog): boolean {
  if (allInSync(state)) return true
  if (!isInSyncFollower(broker, state)) return false
  const held = furthestHeld(seen)
  return hasOlderThan(seen.leaderEpoch, log) || (held > 0 && log.logStartOffset >= held)
}

function allInSync({ replicas, isr }: PartitionState): boolean {
  return replicas.every((id) => isr.includes(id))
}

/**
 * Whether its start may make it leader: without a leader, where it has a role, its roles are unknown, or the topic elects by order. So it is while it
 * leads: then nothing else is needed for it to have a role once it is stopped.
 */
function mayLeadOnStart(broker: number, state: PartitionState, unclean: boolean): boolean {
  if (state.leader !== null) return state.leader === broker
  const rolesUnknown = state.isr.length === 0 && (state.elr === null || state.lastKnownElr === null)
  return rolesUnknown || unclean || hasRole(broker, state)
}

/** What a reading shows of emptied logs. */
export interface ShownEmpty {
  readonly alarms: readonly Alarm[]
  /** Partitions whose leader, or last leader where they have none, may have been emptied. */
  readonly doubtful: readonly TopicPartition[]
}

interface Sighting {
  readonly broker: number
  readonly partition: TopicPartition
  /** Of the first record that was written since; null: the log is empty. */
  readonly leaderEpoch: number | null
  readonly logDir: string | null
  readonly held: readonly HeldLog[]
  readonly unsure?: true
}

/**
 * What alarms show empty, with what follows an emptied leader; what may be so (`doubtful`); and every log without a record of a partition
 * without a leader of which others hold some: another role, or the next election, makes that as dangerous.
 */
function sightings(
  alarms: readonly Alarm[],
  doubtful: readonly TopicPartition[],
  { evidenceOf, offline }: LogsOfReading,
): Sighting[] {
  const found: Sighting[] = []
  const known = new Set<string>()
  const add = (sighting: Sighting) => {
    const name = `${sighting.broker} ${partitionName(sighting.partition)}`
    if (!known.has(name)) found.push(sighting)
    known.add(name)
  }
  for (const { code, broker, partitions } of alarms) {
    if (broker === null || !EMPTIED.has(code)) continue
    for (const partition of partitions) {
      const evidence = evidenceOf(partition)
      const log = readLog(broker, evidence)
      if (code !== 'emptyLogLeads' && (log === null ? code === 'shorterLogMayLead' : !isEmptyLog(log))) continue
      add(sightingOf(broker, partition, log, evidence))
      if (code === 'emptyLogLeads') for (const one of followersOf(broker, partition, evidence)) add(one)
    }
  }
  for (const partition of doubtful) {
    const evidence = evidenceOf(partition)
    if (evidence === undefined) continue
    const log =
      evidence.state.leader === null
        ? readLog(lastLeader(evidence.state) ?? -1, evidence)
        : leaderLog(evidence.state, evidence)
    if (log === null) continue
    add({ ...sightingOf(log.broker, partition, log, evidence), unsure: true })
    for (const one of followersOf(log.broker, partition, evidence)) add({ ...one, unsure: true })
  }
  for (const evidence of offline()) {
    const { topic, partition } = evidence.state
    for (const log of evidence.replicas) {
      if (log.kind !== 'read' || log.logEndOffset > 0) continue
      const sighting = sightingOf(log.broker, { topic, partition }, log, evidence)
      if (furthestHeld(sighting) > 0) add(sighting)
    }
  }
  return found
}

function sightingOf(
  broker: number,
  partition: TopicPartition,
  log: ReplicaLog | null,
  evidence: PartitionEvidence | undefined,
): Sighting {
  const leaderEpoch = firstEpoch(log)
  return {
    broker,
    partition,
    leaderEpoch,
    logDir: log?.logDir ?? null,
    held: heldByOthers(broker, evidence, leaderEpoch),
  }
}

/** Replicas in sync with an emptied leader have its log, and no other. */
function followersOf(leader: number, partition: TopicPartition, evidence: PartitionEvidence | undefined): Sighting[] {
  if (evidence === undefined) return []
  return evidence.replicas.flatMap((log) => {
    if (log.kind !== 'read' || log.broker === leader || !evidence.state.isr.includes(log.broker)) return []
    return [{ broker: log.broker, partition, leaderEpoch: firstEpoch(log), logDir: log.logDir, held: [] }]
  })
}

const EMPTIED: ReadonlySet<Alarm['code']> = new Set(['emptyLogMayLead', 'shorterLogMayLead', 'emptyLogLeads'])

import { findPartition } from '../../kafka/cluster/partition-map.js'
import {
  type PartitionEvidence,
  type ReplicaLog,
  replicaLogOf,
  type UnknownLoss,
  type UnknownLossCause,
} from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  hasRole,
  isInIsrOrElr,
  knownLeader,
  lastLeader,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { olderThan } from '../../kafka/replication/log-ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasUnknownEpochs } from '../../kafka/replication/truncation.js'
import { hasRecordsBeforeEpoch, isTrimmed, logReadFromBroker } from '../detectors/held-logs.js'
import { beginsInThisOutage, isLateEnoughToBeEmptied } from '../detectors/led-to-read.js'
import type { BrokerDisks, ReplicaDataFate } from '../disks/disks.js'
import type { Incident, SeenLog, WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { isLateLogOfLostDisk } from './late-log.js'
import { beganAgain, isSoleIsrLeaderWithSuspectLog, mayHaveBegunAgain } from './log-shapes.js'
import { leadingLog, type OriginSigns, originSignsOf } from './origin-signs.js'
import { isPassedOverWhileUp, isUnwritten } from './unwritten-logs.js'

/**
 * Where the records of a replica's log come from. The first kind that applies counts.
 * - emptied: the log began again at offset 0, or has copied one that did. It lacks the older records.
 * - replaced: its broker has lost a disk, and may have copied the log from a leader since. The log can be whole, but it
 *   does not show what the replica held before.
 * - suspect: it leads or led last, has no record from before the outage, and nothing vouches for its directory. A log
 *   that was never written looks the same.
 * - unknown: the log was not read, and nothing else is known about it.
 * - original: it was read, and nothing suggests any of these.
 *
 * Kafka's metadata does not show this: a broker with a replaced disk recreates its logs, can be elected as the last
 * known leader, and accepts writes. Its log then has the newest epoch, although it lacks all older records. Example:
 * broker 2 holds offsets 0-12 from epoch 0. Broker 1 was declared emptied, and leads alone with offsets 0-3 from epoch
 * 5. The log of broker 1 is `emptied`, and broker 2 must not follow it.
 *
 * The more a conclusion costs, the more it needs. Only an `emptied` log ranks lower, or has its broker stopped. A
 * `replaced` one also loses the trust that its place in the ISR or ELR gives it. A `suspect` one makes a loss unknown.
 */
export type Origin = 'emptied' | 'replaced' | 'suspect' | 'unknown' | 'original'

/** Whether the replica's place in the ISR or ELR is from before its log was lost, and so proves nothing about that log. */
export function hasLostItsLog(origin: Origin): boolean {
  return origin === 'emptied' || origin === 'replaced'
}

/** Whether the log itself shows that it never began again at offset 0: it was trimmed, or has records of the first leader epochs. */
export function showsOriginalStart(log: ReplicaLog): boolean {
  return !mayHaveBegunAgain(log, undefined)
}

/**
 * Decides for one reading which logs were emptied or never written to. The steps and the ledger both use it, so they
 * agree.
 */
export class LogOrigins {
  readonly #signs: OriginSigns

  constructor(
    private readonly incident: Incident,
    reading: Reading,
    private readonly disks: (broker: number) => BrokerDisks,
  ) {
    this.#signs = originSignsOf(incident, reading)
  }

  /**
   * The origin of a replica's log, which is null if it was not read. The log itself matters, because a broker can lose
   * one directory and keep another.
   */
  of(broker: number, log: ReplicaLog | null, state: PartitionState, watched: WatchedPartition | undefined): Origin {
    const signs = this.#signs
    // If the leader's log was emptied, every ISR member has truncated to it.
    if (state.isr.includes(broker) && this.leaderEmptiedIn(state) !== undefined) return 'emptied'
    const since = signs.rememberedFactsIn(broker, state)
    if (since !== undefined) return originAfterSighting(since, log)
    if (log === null) return signs.declared.emptied.has(broker) ? 'replaced' : 'unknown'
    const config = signs.configOf(state)
    if (isTrimmed(log, config)) return 'original'
    if (signs.declared.emptied.size > 0 && fitsDeclaredLoss(log, state, watched, signs)) return 'emptied'
    if (signs.declared.emptied.has(broker) && mayHaveBegunAgain(log, config)) return 'replaced'
    return leadsWithoutOldRecords(log, state, watched, signs) ? 'suspect' : 'original'
  }

  /**
   * The id of the leader or last leader, if its log may not be the one with which it led, and null otherwise. The
   * earlier log may have held records that no follower has.
   */
  doubtedLeaderOf(
    watched: WatchedPartition | undefined,
    state: PartitionState,
    evidence: PartitionEvidence | undefined,
  ): number | null {
    const log = leadingLog(state, evidence, watched?.logs ?? [])
    // A broker on which a lost partition was recreated has an empty log, and never had another.
    if (log === null || watched?.lost?.brokers.includes(log.broker) === false) return null
    return isPassedOverWhileUp(log, state, evidence) || this.of(log.broker, log, state, watched) !== 'original'
      ? log.broker
      : null
  }

  /**
   * The cause of an unknown loss as of this reading. A lost disk explains a log that is missing, empty or short, until
   * the operator declares something else. It explains no damage, because that was read on the old disk. Example: a log
   * that is damaged from its first batch on loads as empty as one on a new disk, and stays `damaged`.
   */
  causeOf(
    { broker, cause }: UnknownLoss,
    watched: WatchedPartition | undefined,
    state: PartitionState,
    evidence: PartitionEvidence | undefined,
  ): UnknownLossCause {
    if (cause === 'damaged') return cause
    const { fateOf, pending } = this.disks(broker)
    const seen = watched?.logs.find(({ log }) => log.broker === broker)
    const log = logReadFromBroker(broker, evidence)
    const isLost =
      fateOf(state, seen) === 'lost' ||
      this.emptiedIn(broker, state) !== undefined ||
      (log !== null && this.isOnNewDisk(log, state)) ||
      (seen?.source === 'disk' && this.of(broker, seen.log, state, undefined) === 'emptied')
    if (isLost) return 'diskLost'
    return cause === 'diskLost' && pending.some(({ by }) => by !== 'stop') ? 'unread' : cause
  }

  /** Whether an emptied log may lead, now or after a start. That is reason enough to ask before a broker starts. */
  mayBeLedByEmptiedLog(state: PartitionState, leaderLog: ReplicaLog | null): boolean {
    return this.#signs.isDoubted(state) || (leaderLog !== null && this.mayLeadAloneEmptied(state, leaderLog))
  }

  /** Whether the log may be an emptied one that has taken writes, of which no follower has a copy. */
  mayLeadAloneEmptied(state: PartitionState, log: ReplicaLog): boolean {
    return isSoleIsrLeaderWithSuspectLog(log, state, this.#signs.configOf(state))
  }

  /**
   * Whether the log's directory has old records of other partitions that its broker leads. That suggests an original
   * disk, but does not prove it.
   */
  isBesideOldRecords(log: ReplicaLog, state: PartitionState): boolean {
    return this.#signs.hasHistory(log, state)
  }

  /** Whether it is proven that nothing was ever written to the partition. */
  isUnwritten(watched: WatchedPartition, state: PartitionState, evidence: PartitionEvidence | undefined): boolean {
    return isUnwritten(watched, state, evidence, {
      signs: this.#signs,
      disks: this.disks,
      progress: this.incident.progress,
      isLost: (log) => hasLostItsLog(this.of(log.broker, log, state, watched)),
    })
  }

  /** Whether the operator or the controllers say that the log is on a new disk. An empty log alone may be an unmounted one. */
  isOnNewDisk(log: ReplicaLog, state: PartitionState): boolean {
    return this.#signs.isInLostDir(log) || this.#signs.wasReplaced(log.broker, state)
  }

  /** Whether the controllers saw the broker start without this replica's directory, and not catch up since. */
  wasReplaced(broker: number, state: PartitionState): boolean {
    return this.#signs.wasReplaced(broker, state)
  }

  /** The leader epoch from which the log began again at offset 0, or undefined if it was not seen emptied. */
  emptiedIn(broker: number, state: PartitionState): number | undefined {
    return this.#signs.rememberedFactsIn(broker, state)
  }

  /** The same for the present leader, unless its log has got the older records back since. */
  leaderEmptiedIn(state: PartitionState): number | undefined {
    const since = typeof state.leader === 'number' ? this.emptiedIn(state.leader, state) : undefined
    if (since === undefined) return undefined
    return originAfterSighting(since, this.#signs.leaderLogOf(state)) === 'emptied' ? since : undefined
  }
}

/** A log that was seen empty (a sighting) stays `emptied` until it shows records from before that leader epoch. */
export function originAfterSighting(leaderEpoch: number, log: ReplicaLog | null): Origin {
  return log !== null && hasRecordsBeforeEpoch(leaderEpoch, log) ? 'replaced' : 'emptied'
}

/**
 * Whether a log from which nothing was deleted looks as if it began on a new disk: a broker that the operator has
 * declared emptied has written it, or has replicated it to this follower. `watched.held` has every offset that any
 * replica was seen with.
 */
function fitsDeclaredLoss(
  log: ReplicaLog,
  state: PartitionState,
  watched: WatchedPartition | undefined,
  { declared }: OriginSigns,
): boolean {
  const {
    broker,
    epochs: [first],
  } = log
  const firstEpoch = first?.epoch ?? state.leaderEpoch
  // The partition was seen with records of an epoch that is older than anything in this log.
  const lacksHistory =
    beginsAgain(log, firstEpoch) && watched !== undefined && olderThan(firstEpoch, watched.held).length > 0
  // A leader without that proof is judged by `findEmptiedLeaders`, whose verdict arrives here as a sighting.
  if (state.leader !== null) return lacksHistory && state.leader === broker && declared.emptied.has(broker)
  if (first === undefined) return isEmptyLog(log) && declared.emptied.has(broker)
  const isOfEmptied = ({ log: other }: SeenLog): boolean =>
    declared.emptied.has(other.broker) && other.epochs[0]?.epoch === firstEpoch
  if (lacksHistory && watched.logs.some(isOfEmptied)) return true
  // An emptied leader may have written the whole log, if that begins shortly before the last leader's epoch.
  if (!isLateEnoughToBeEmptied(firstEpoch) || !beginsInThisOutage(firstEpoch, state.leaderEpoch - 1)) return false
  if (lacksHistory) return state.replicas.some((id) => declared.emptied.has(id))
  const isCompared = (id: number): boolean => watched?.logs.some((seen) => seen.log.broker === id) === true
  return isLateLogOfLostDisk(broker, state, declared, isCompared)
}

/**
 * The test for `suspect`. The last leader's log has no record from before the outage, and either some replica was seen
 * with records, or nothing shows that its directory is the original one.
 */
function leadsWithoutOldRecords(
  log: ReplicaLog,
  state: PartitionState,
  watched: WatchedPartition | undefined,
  signs: OriginSigns,
): boolean {
  const outage = watched?.state?.leader === null ? watched.state : state
  if (outage.leader !== null || log.broker !== (knownLeader(state.leader) ?? lastLeader(state))) return false
  return (
    hasRole(log.broker, outage) &&
    !hasUnknownEpochs(log) &&
    mayHaveBegunAgain(log, signs.configOf(state), outage.leaderEpoch) &&
    ((watched?.held.length ?? 0) > 0 || !signs.isInOriginalDir(log, state))
  )
}

/**
 * The brokers whose logs have records, but rank as emptied. The other logs can show that even without a sighting or a
 * declaration.
 */
export function emptiedAmong(
  replicas: readonly { readonly log: ReplicaLog; readonly isRefilled: boolean }[],
): number[] {
  const logs = replicas.map(({ log }) => log)
  return replicas
    .filter(({ log, isRefilled }) => !isEmptyLog(log) && (isRefilled || beganAgain(log, logs)))
    .map(({ log }) => log.broker)
}

/** A log in a directory of a stopped broker. `offsets` is null if it is unreadable. */
interface LogInDirectory extends TopicPartition {
  readonly offsets: (Parameters<typeof replicaLogOf>[2] & { readonly latestEpoch: number | null }) | null
}

/**
 * Whether a directory may be a new disk on which the broker has already run. Kafka creates missing logs empty, and
 * refills only those whose partition has a leader. For example, orders-0 is offline and empty here, and orders-1 has
 * offsets 0 to 500, all from leader epoch 4 on. That fits a replaced disk, and also a partition that was never written.
 * A log that is unreadable, starts above offset 0 or has records of leader epoch 0 or 1 is a sign of an old disk.
 */
export function mayBeNewDisk(broker: number, logs: readonly LogInDirectory[], snapshot: ClusterSnapshot): boolean {
  const offline = logs.flatMap((log) => {
    const state = findPartition(snapshot.partitions, log)
    return state?.leader === null ? { ...log, state } : []
  })
  const ledLast = offline.filter(({ state }) => lastLeader(state) === broker)
  const isOld = ({ topic, offsets }: LogInDirectory): boolean => {
    const log = offsets && replicaLogOf(broker, null, offsets)
    return log === null || hasUnknownEpochs(log) || !mayHaveBegunAgain(log, snapshot.topicConfigs.get(topic))
  }
  // A leader records its epoch even in an empty log. If an empty log that this broker led last has no epoch, only
  // other logs that it led last can prove an old disk. The broker may have copied the remaining logs as a follower.
  const lacksEpoch = ledLast.some(({ offsets }) => offsets?.logEndOffset === 0 && offsets.latestEpoch === null)
  return offline.some(({ offsets }) => offsets?.logEndOffset === 0) && !(lacksEpoch ? ledLast : logs).some(isOld)
}

/**
 * A running broker with an empty log that Kafka has not elected, although it is in the ISR or ELR, or is the last known
 * leader. Kafka elects such a replica at once unless its directory is missing, so that log says nothing about what was
 * written. Null if there is none.
 */
export function passedOverBrokerOf(evidence: PartitionEvidence): number | null {
  const { state, replicas } = evidence
  const isPassedOver = (log: ReplicaLog): boolean =>
    log.logEndOffset === 0 && (isInIsrOrElr(log.broker, state) || isPassedOverWhileUp(log, state, evidence))
  return (
    (state.leader === null ? replicas.find((log) => log.kind === 'read' && isPassedOver(log))?.broker : null) ?? null
  )
}

/** A replica with its last known log. `isSuspect` means that this log was emptied or has shrunk. */
interface SeenReplica {
  readonly held: ReplicaLog | null
  readonly isSuspect: boolean
  readonly fate: ReplicaDataFate
}

/**
 * Whether the partition seems never to have been written: no replica was seen with a record, and a replica that kept
 * its disk is empty. This is no proof, since an emptied leader may have accepted records that no follower copied.
 */
export function seemsUnwritten({ replicas }: { readonly replicas: readonly SeenReplica[] }): boolean {
  const isBlank = ({ held }: SeenReplica): boolean => held?.logEndOffset === 0
  return (
    replicas.every((replica) => replica.held === null || isBlank(replica)) &&
    replicas.some((replica) => isBlank(replica) && (!replica.isSuspect || replica.fate === 'readable'))
  )
}

/** Whether the log starts at offset 0, and is known to have no record from before this epoch. */
export function beginsAgain(log: ReplicaLog, leaderEpoch: number): boolean {
  const [first] = log.epochs
  return (
    log.logStartOffset === 0 && (log.logEndOffset === 0 || (first?.startOffset === 0 && first.epoch >= leaderEpoch))
  )
}

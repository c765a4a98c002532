import { type Declared, declaredBrokers } from '../../incident/detectors/declarations.js'
import { hasOlderThan } from '../../incident/detectors/held-logs.js'
import { beginning, LEAST_EPOCH } from '../../incident/detectors/led-to-read.js'
import { isSurelyEmpty, seenEmptyIndex } from '../../incident/detectors/seen-empty.js'
import { truncatedByStart } from '../../incident/detectors/unread-disks.js'
import { type BrokerDisks, disksIn } from '../../incident/disks.js'
import type { Reading } from '../../incident/reading.js'
import type { CopyTarget, Incident, Progress, SeenLog, WatchedPartition } from '../../incident/record.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  hasRole,
  isCountedOn,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { isInternal } from '../../kafka/cluster/system-topics.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { emptyLog, type StopKind } from '../../kafka/replication/return-effect.js'
import { NONE } from '../../lib/shared-lists.js'
import { runAtOnce } from '../../lib/slices.js'
import { type Choices, checkedChoice, NO_CHOICES } from './choices.js'
import { classKey, type Partition, type PartitionClass, type Replica } from './partition.js'

export interface Host {
  readonly id: number
  readonly state: BrokerState
  readonly disks: BrokerDisks
  readonly failedDirs: readonly string[]
}

/** The cluster as the rules see it: as it is, or as it is expected to be after some steps. */
export interface World {
  readonly reading: Reading
  readonly incident: Incident
  readonly declared: Declared
  /** Brokers that hold replicas or could. */
  readonly hosts: ReadonlyMap<number, Host>
  readonly partitions: readonly Partition[]
  /** Keys of steps that need not be given again: the forecast has done them, or the operator has skipped them. */
  readonly settled: ReadonlySet<string>
  /** Why the saved choices could not be read. */
  readonly choicesProblem: string | null
  readonly settings: Progress['settings']
  readonly copies: readonly CopyTarget[]

  /** Offsets that the forecast has saved and expects to be cut. */
  readonly expectedTruncation: number
  readonly isForecast: boolean
  /** What the forecast takes a stop of unknown kind for. */
  readonly assumedStop: StopKind
  /** By `classKey`. */
  readonly classes: Map<string, PartitionClass>
}

/** Partitions between two points at which the caller may pause. */
export const STRIDE = 128

/** A world before its partitions are listed, and the means to describe them one at a time. */
export interface LazyWorld {
  readonly world: World
  readonly choices: Choices
  /** Whether some step may be about the partition. */
  isAtRisk(state: PartitionState): boolean
  describe(state: PartitionState): Partition
}

/** Lists the partitions of a scene. Yields where a caller can pause. */
export function* describing({ world, isAtRisk, describe }: LazyWorld): Generator<void, World> {
  const partitions: Partition[] = []
  for (const state of world.reading.snapshot.partitions) {
    if (isAtRisk(state) && partitions.push(describe(state)) % STRIDE === 0) yield
  }
  return { ...world, partitions }
}

export function worldOf(reading: Reading, incident: Incident): World {
  return runAtOnce(describing(lazyWorldOf(reading, incident, NO_CHOICES)))
}

export function classOf(
  { classes }: Pick<World, 'classes'>,
  partition: Parameters<typeof classKey>[0],
): PartitionClass {
  const key = classKey(partition)
  if (key === null) return { findings: null }
  const known = classes.get(key)
  if (known !== undefined) return known
  const peers = { findings: null }
  classes.set(key, peers)
  return peers
}

export function lazyWorldOf(reading: Reading, incident: Incident, choices: Choices): LazyWorld {
  const { snapshot, alarms, doubts } = reading
  const { remembered, progress } = incident
  const disks = disksIn(incident)
  // A dead broker leaves the metadata with its last replica, and its disk may still have to be saved.
  const unlisted = (remembered.declarations ?? []).map(({ broker }) => ({ id: broker, state: 'down' as const }))
  const hosts = new Map(
    [...unlisted, ...snapshot.brokers]
      .sort((a, b) => a.id - b.id)
      .map(({ id, state }): [number, Host] => [id, { id, state, disks: disks(id), failedDirs: disks(id).failedDirs }]),
  )
  const namesOf = (lists: readonly { readonly partitions: readonly { topic: string; partition: number }[] }[]) =>
    new Set(lists.flatMap(({ partitions }) => partitions.map(partitionName)))
  const unread = truncatedByStart(remembered.unreadDisks, snapshot)
  const facts: Facts = {
    choices,
    classes: new Map(),
    reading,
    hosts,
    disks,
    declared: declaredBrokers(remembered.declarations),
    seenEmpty: seenEmptyIndex(remembered.seenEmpty),
    owed: new Set(
      unread.flatMap(({ broker, partitions }) => partitions.map((log) => `${broker} ${partitionName(log)}`)),
    ),
    leadsEmpty: namesOf(alarms.filter(({ code }) => code === 'emptyLogLeads')),
    doubtful: namesOf(doubts.filter(({ why }) => why !== 'unread')),
  }
  const watched = new PartitionMap<WatchedPartition>()
  for (const partition of progress.partitions) watched.set(partition, partition)
  const named = new PartitionMap<true>()
  for (const { partitions } of [...unread, ...doubts]) for (const partition of partitions) named.set(partition, true)
  const { declared, classes } = facts
  const world: World = {
    reading,
    incident,
    declared,
    hosts,
    partitions: NONE,
    classes,
    settled: skippedKeys(incident),
    choicesProblem: choices.problem ?? null,
    settings: progress.settings,
    copies: progress.copies ?? NONE,

    expectedTruncation: 0,
    isForecast: false,
    assumedStop: choices.assumesKills ? 'unclean' : 'clean',
  }
  return {
    world,
    choices,
    isAtRisk: (state) => state.leader === null || watched.get(state) !== undefined || named.get(state) !== undefined,
    describe: (state) => partitionOf(state, watched.get(state), facts),
  }
}

/**
 * The id of a step that can be skipped is its key, with a number behind it if the step was done before. Skipping a save
 * gives up its records alone: later saves are still needed.
 */
export function skippedKeys({ progress }: Incident): ReadonlySet<string> {
  return new Set(
    progress.timeline.flatMap(({ step }) =>
      step?.result === 'skipped' && step.kind !== 'save' ? [step.id.split('.')[0] ?? ''] : [],
    ),
  )
}

interface Facts extends Pick<World, 'classes'> {
  readonly choices: Choices
  readonly reading: Reading
  readonly hosts: ReadonlyMap<number, Host>
  readonly disks: (broker: number) => BrokerDisks
  readonly declared: Declared
  readonly seenEmpty: ReturnType<typeof seenEmptyIndex>
  /** "broker partitionName" of the logs that an election left unread. */
  readonly owed: ReadonlySet<string>
  readonly leadsEmpty: ReadonlySet<string>
  readonly doubtful: ReadonlySet<string>
}

function partitionOf(state: PartitionState, watched: WatchedPartition | undefined, facts: Facts): Partition {
  const name = partitionName(state)
  const evidence = facts.reading.logs.get(name) ?? null
  const saved = watched?.saved.filter(({ folder }) => !facts.reading.missingFolders.has(folder)) ?? NONE
  const isWatched = watched !== undefined
  const givenUp = watched?.givenUp ?? NONE
  const replicas = holdersOf(state, watched).map((broker) => replicaOf(broker, state, name, evidence, watched, facts))
  return {
    state,
    replicas,
    secured: saved.length === 0 ? givenUp : givenUp.concat(...saved.map(({ ranges }) => ranges)),
    saves: saved.filter(({ leaderEpoch }) => leaderEpoch === state.leaderEpoch).length,
    evidence,
    choice:
      state.leader === null
        ? checkedChoice(facts.choices.entries.get(name)?.choice, evidence, facts.reading.planning)
        : null,
    peers: classOf(facts, { state, replicas, isWatched }),
    findings: null,
    isWatched,
    isInternal: isInternal(state.topic, facts.reading.planning.internalTopics),
    isDoubtful:
      facts.doubtful.has(name) || replicas.some(({ broker, log }) => leadsAloneWithoutHistory(broker, state, log)),
  }
}

/** The replicas, and the brokers that were moved out of the assignment while their mounted disks still hold a log. */
function holdersOf({ replicas }: PartitionState, watched: WatchedPartition | undefined): readonly number[] {
  const former = watched?.logs.map(({ log }) => log.broker).filter((broker) => !replicas.includes(broker)) ?? []
  return former.length === 0 ? replicas : [...replicas, ...former]
}

function replicaOf(
  broker: number,
  state: PartitionState,
  name: string,
  evidence: PartitionEvidence | null,
  watched: WatchedPartition | undefined,
  facts: Facts,
): Replica {
  const read = evidence?.replicas.find((candidate) => candidate.broker === broker)
  const reported = reportedLog(read) ?? null
  const seen = watched?.logs.find(({ log }) => log.broker === broker)
  const isAway =
    !isCountedOn(facts.hosts.get(broker)?.state) ||
    !state.replicas.includes(broker) ||
    state.offlineReplicas.includes(broker) ||
    (read?.kind === 'notRead' && read.cause === 'offlineLogDir')
  const disks = facts.disks(broker)
  const fate = isAway && reported === null ? disks.fateOf(state, seen) : 'kept'
  const stored = isAway && fate !== 'lost' ? seen : undefined
  const held = reported ?? stored?.salvageable ?? stored?.log ?? null
  const isOnDisk = reported === null && seen?.source === 'disk' && disks.mounts.length > 0
  const isTrusted = reported !== null || seen?.source === 'disk' || disks.isAsLastRead
  const log =
    fate === 'kept'
      ? isTrusted
        ? (reported ?? stored?.log ?? null)
        : null
      : fate === 'unsure'
        ? null
        : emptyLog(broker)
  const isRefilled = fate !== 'kept' || showsRefill(broker, state, name, log, watched, facts)
  return {
    broker,
    access: isAway ? 'away' : reported === null && evidence !== null ? 'silent' : 'live',
    returns: !isAway || disks.returns,
    fate,
    log,
    held,
    isExact: reported === null && seen?.source === 'disk' && seen.isDamaged !== true,
    source: reported !== null ? 'broker' : isOnDisk ? 'disk' : null,
    isRefilled,
    isSuspect: isRefilled || seen?.hasShrunk === true,
    hasFollowed: isAway && held === null && disks.wasOnline(state),
    // Producers may have written to an emptied leader between its last salvage and its stop.
    isOwed:
      isAway &&
      fate !== 'lost' &&
      !isOnDisk &&
      ((facts.owed.size > 0 && facts.owed.has(`${broker} ${name}`)) || (isRefilled && seen?.isGrowing === true)),
    mayHaveGrown:
      reported === null && seen?.source === 'broker' && seen.leaderEpoch < state.leaderEpoch && hasRole(broker, state),
    stop: isAway ? disks.stop : null,
    isFlushed: isAway && disks.isFlushed,
    awaitsRepair: isAway && disks.failedDirs.length > 0,
  }
}

/** Whether the only replica in sync has a log that begins at offset 0 after at least one outage, as an emptied one does. */
export function leadsAloneWithoutHistory(broker: number, state: PartitionState, log: ReplicaLog | null): boolean {
  if (state.leader !== broker || state.isr.length > 1 || state.replicas.length === 1) return false
  return log?.logStartOffset === 0 && (log.epochs[0]?.epoch ?? 0) >= LEAST_EPOCH
}

function showsRefill(
  broker: number,
  state: PartitionState,
  name: string,
  log: ReplicaLog | null,
  watched: WatchedPartition | undefined,
  facts: Facts,
): boolean {
  if (facts.leadsEmpty.has(name) && state.isr.includes(broker)) return true
  const seen = facts.seenEmpty(broker, state)
  if (seen !== undefined && isSurelyEmpty(seen)) return log === null || !hasOlderThan(seen.leaderEpoch, log)
  const { emptied } = facts.declared
  if (log === null || log.logStartOffset > 0) return false
  const [first] = log.epochs
  const lacksHistory =
    (first === undefined ? log.logEndOffset : first.startOffset) === 0 &&
    watched?.held.some(({ epoch }) => epoch !== null && epoch < (first?.epoch ?? state.leaderEpoch)) === true
  if (state.leader !== null) {
    return (
      emptied.has(broker) && (leadsAloneWithoutHistory(broker, state, log) || (state.leader === broker && lacksHistory))
    )
  }
  if (first === undefined) return isEmptyLog(log) && emptied.has(broker)
  // A follower with its original disk has copied the log of an emptied leader.
  const isOfEmptied = ({ log: other }: SeenLog): boolean =>
    emptied.has(other.broker) && other.epochs[0]?.epoch === first.epoch
  if (lacksHistory && watched.logs.some(isOfEmptied)) return true
  const beginsLate = first.epoch >= LEAST_EPOCH && beginning(first.epoch, state.leaderEpoch - 1) !== 'older'
  return beginsLate && state.replicas.some((id) => emptied.has(id))
}

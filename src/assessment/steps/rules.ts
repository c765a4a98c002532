import { missingFrom } from '../../incident/observe-partitions.js'
import type { WatchedPartition } from '../../incident/record.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, knownLeader, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { isUnderMinIsr, neededInSync } from '../../kafka/replication/in-sync.js'
import { commonRanges, type LostRange, offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'
import { rankOrder } from '../../kafka/replication/rank.js'
import { addTo } from '../../lib/groups.js'
import { askForMounts, findReadableDisk, startBroker, stopDangerous } from './broker-rules.js'
import { alarmOf, brokersToStop, doubtedBrokers, uncleanTopics } from './check-start.js'
import { openCopy } from './copy-offers.js'
import { copyLogs } from './copy-rules.js'
import { chooseLeader, electDecided, reassign, recreate } from './elect-rules.js'
import { indexOf } from './findings.js'
import { lookAtHosts, remedyFaults } from './host-rules.js'
import { inspect } from './inspect-rules.js'
import { replicaOn } from './partition.js'
import { brokersToRepair, missingHosts } from './path.js'
import { saveAhead, saveFromDisk } from './save-rules.js'
import { type DiskQuestion, type ProposedStep, stepKey } from './step.js'
import type { World } from './world.js'

/** Gives its steps, which may be done in any order; null or empty: it has nothing to say. */
type Rule = (world: World) => ProposedStep | readonly ProposedStep[] | null

/** The order of a recovery. The first rule that has a step gives the next one. */
const RULES: readonly Rule[] = [
  fixRecord,
  // Records can be lost at any moment.
  disableUnclean,
  stopDangerous,
  saveAhead,
  acknowledgeWiped,
  // What is known decides the rest.
  restoreAssignments,
  awaitAnswers,
  lookAtHosts,
  remedyFaults,
  declare,
  askForMounts,
  inspect,
  // Partitions come back.
  electDecided,
  saveFromDisk,
  startBroker,
  copyLogs,
  findReadableDisk,
  recreate,
  reassign,
  chooseLeader,
  // The cluster is put as it was.
  awaitMinIsr,
  produce,
  restoreUnclean,
  awaitFreshView,
]

/** The steps that can be done next; empty: none is left. */
export function nextProposals(world: World): readonly ProposedStep[] {
  for (const rule of RULES) {
    const drafts = [rule(world) ?? []].flat().filter(({ action }) => !world.settled.has(stepKey(action)))
    if (drafts.length > 0) return drafts
  }
  return []
}

function fixRecord(world: World): ProposedStep | null {
  const alarm = alarmOf(world, 'memoryFails')
  return alarm === undefined ? null : { action: { kind: 'fixRecord', problem: alarm.text }, partitions: [] }
}

function disableUnclean(world: World): ProposedStep | null {
  const repaired = brokersToRepair(world).filter(({ disks }) => disks.pending.length > 0)
  const copy = openCopy(world)
  const restarted = [...repaired.map(({ id }) => id), ...(copy === null ? [] : [copy.target.broker])]
  const { on, unknown } = uncleanTopics(world, [[...brokersToStop(world).keys()], ...restarted.map((id) => [id])])
  const topics = [...on, ...unknown].sort()
  return topics.length === 0
    ? null
    : { action: { kind: 'disableUnclean', topics, isKnownOn: on.length > 0 }, partitions: [] }
}

function restoreUnclean({ settings, partitions, reading, isForecast }: World): ProposedStep | null {
  const offline = new Set(partitions.filter(({ state }) => state.leader === null).map(({ state }) => state.topic))
  const safe = settings.filter(({ topic }) => !offline.has(topic))
  return safe.length === 0 || !(reading.isLive || isForecast)
    ? null
    : { action: { kind: 'restoreUnclean', settings: safe }, partitions: [] }
}

function acknowledgeWiped({ incident, reading }: World): ProposedStep | null {
  const { wiped } = incident.remembered
  return wiped.length === 0 || !reading.isLive
    ? null
    : { action: { kind: 'acknowledgeWiped' }, partitions: wiped, accept: ['wiped'] }
}

function restoreAssignments({ reading }: World): ProposedStep | null {
  const { ordersLeft, hasUnfinishedJournal } = reading
  return ordersLeft.length === 0 && !hasUnfinishedJournal
    ? null
    : { action: { kind: 'restoreAssignments' }, partitions: ordersLeft }
}

/** Longer than a broker session, after which the controller fences a broker that has died. ms */
const SILENCE_MS = 30_000

function awaitAnswers({ incident, reading, partitions }: World): ProposedStep[] {
  return incident.progress.silent
    .filter(({ since }) => reading.snapshot.readAt.getTime() - since.getTime() < SILENCE_MS)
    .map(({ broker }) => {
      const unread = partitions.filter(({ replicas }) =>
        replicas.some((replica) => replica.broker === broker && replica.access === 'silent'),
      )
      return { action: { kind: 'wait', until: 'answers', broker }, partitions: unread.map(({ state }) => state) }
    })
}

/** Metadata that lags behind the controller cannot show that no step is left. */
function awaitFreshView({ reading, isForecast }: World): ProposedStep | null {
  const isStale = !isForecast && reading.snapshot.problems.some(({ code }) => code === 'staleView')
  return isStale ? { action: { kind: 'wait', until: 'freshView', broker: null }, partitions: [] } : null
}

function declare(world: World): ProposedStep[] {
  const { hosts, reading, incident, declared, settled } = world
  const ask = (
    broker: number,
    question: DiskQuestion,
    logDir: string | null,
    partitions: ProposedStep['partitions'] = [],
  ): ProposedStep => ({
    action: { kind: 'declare', broker, question, logDir },
    partitions,
  })
  const doubted = new Map<number, ProposedStep['partitions'][number][]>()
  for (const partition of indexOf(world).doubtful)
    for (const broker of doubtedBrokers(world, partition)) addTo(doubted, broker, partition.state)
  for (const { code, broker, partitions } of reading.alarms) {
    if (code === 'allLogsEmpty' && broker !== null && !declared.explained.has(broker))
      doubted.set(broker, [...partitions])
  }
  for (const { broker, phase, contradiction } of incident.remembered.declarations ?? []) {
    if (contradiction !== undefined && phase === 'returned' && !doubted.has(broker)) doubted.set(broker, [])
  }
  const offlineOn = (broker: number): ProposedStep['partitions'] =>
    indexOf(world)
      .offline.filter(({ state }) => state.offlineReplicas.includes(broker))
      .map(({ state }) => state)
  const down = missingHosts(world).filter(
    ({ id, state, disks }) => state === 'down' && disks.pending.length === 0 && !settled.has(`declare-${id}-down`),
  )
  const directories = [...hosts.values()]
    .filter(({ state, disks }) => state === 'up' || disks.isAsLastRead)
    .flatMap(({ id, failedDirs, disks }) =>
      failedDirs
        .filter((path) => !disks.pending.some(({ logDir }) => logDir === path))
        .map((path) => ask(id, 'directory', path, offlineOn(id))),
    )
  return [
    ...[...doubted]
      .filter(([broker]) => hosts.get(broker)?.state === 'up')
      .sort(([a], [b]) => a - b)
      .map(([broker, partitions]) => ask(broker, 'returned', null, partitions)),
    ...down.map(({ id }) => ask(id, 'down', null, offlineOn(id))),
    ...directories,
  ]
}

function awaitMinIsr({ reading, hosts, isForecast }: World): ProposedStep | null {
  const { snapshot } = reading
  const behind = (isForecast ? [] : snapshot.partitions).filter((state) => {
    if (state.leader === null || !isUnderMinIsr(state, snapshot)) return false
    const running = state.replicas.filter((id) => hosts.get(id)?.state === 'up' && !state.offlineReplicas.includes(id))
    return (
      running.length > state.isr.length &&
      running.length >=
        Math.min(
          neededInSync(state, snapshot.topicConfigs) ?? 0,
          (reading.moveTargets.get(partitionName(state)) ?? state.replicas).length,
        )
    )
  })
  return behind.length === 0 ? null : { action: { kind: 'wait', until: 'minIsr', broker: null }, partitions: behind }
}

/** The saved offsets of a partition that its leader lacks, and that no run has produced yet. */
export function rangesToReplay(
  { topic, cut, saved, produced }: WatchedPartition,
  missing: ReadonlySet<string>,
): readonly LostRange[] {
  if (INTERNAL_TOPICS.has(topic) || cut.length === 0) return []
  const atHand = saved.filter(({ folder }) => !missing.has(folder)).flatMap(({ ranges }) => ranges)
  return withoutRanges(commonRanges(cut, atHand), produced)
}

/** Whether the leader that a forecast gives an offline partition lacks saved records. The best log stands in for an unread one. */
function willLackSaved({ topic, logs, saved }: WatchedPartition, state: PartitionState, leader?: ReplicaLog): boolean {
  if (state.leader !== null || saved.length === 0 || INTERNAL_TOPICS.has(topic)) return false
  const log = leader ?? logs.map(({ log }) => log).sort(rankOrder(state, 'rank'))[0]
  return log !== undefined && saved.some(({ ranges }) => missingFrom(log, ranges).length > 0)
}

function produce({ incident, reading, partitions, expectedTruncation, isForecast }: World): ProposedStep | null {
  const offline = new Set(
    partitions.filter(({ state }) => state.leader === null).map(({ state }) => partitionName(state)),
  )
  // The records of a deleted topic have nowhere to go.
  const existing = incident.progress.partitions.flatMap((watched) => {
    const state = findPartition(reading.snapshot.partitions, watched)
    return state === undefined ? [] : [{ watched, state }]
  })
  const due = existing
    .filter(({ watched }) => !offline.has(partitionName(watched)))
    .map(({ watched }) => ({ watched, ranges: rangesToReplay(watched, reading.missingFolders) }))
    .filter(({ ranges }) => ranges.length > 0)
  const leaders = new Map<string, ReplicaLog>()
  for (const { state, replicas } of isForecast ? partitions : []) {
    const log = replicaOn(replicas, knownLeader(state.leader))?.log
    if (log != null) leaders.set(partitionName(state), log)
  }
  const isExpected =
    expectedTruncation > 0 ||
    (isForecast &&
      existing.some(({ watched, state }) => willLackSaved(watched, state, leaders.get(partitionName(state)))))
  if (!(reading.isLive || isForecast) || (due.length === 0 && !isExpected)) return null
  const folders = due
    .flatMap(({ watched }) => watched.saved.map(({ folder }) => folder))
    .filter((folder) => !reading.missingFolders.has(folder))
  const offsets = due.reduce((sum, { ranges }) => sum + offsetsIn(ranges), 0)
  return {
    action: { kind: 'produce', folders: [...new Set(folders)], offsets },
    partitions: due.map(({ watched }) => watched),
  }
}

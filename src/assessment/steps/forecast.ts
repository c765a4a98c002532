import { copiesAfterTry } from '../../incident/copies.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { byTopicPartition, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { isInternal } from '../../kafka/cluster/system-topics.js'
import { stateAfterReturn, winnerOfReturn } from '../../kafka/replication/return-effect.js'
import { brokerLists, NONE } from '../../lib/shared-lists.js'
import { withSecured } from './findings.js'
import { type Draft, stepKey, type WantedRecords } from './step.js'
import type { Host, Partition, Replica, World } from './world.js'

/**
 * The world that is expected after a step. It assumes the best: undeclared disks are intact, and unread logs hold what
 * their roles promise. Only the list of later steps rests on it; each step is advised again from a fresh reading.
 */
export function after(before: World, { action, partitions }: Draft): World {
  const world: World = { ...before, isForecast: true }
  const settled = (): World => ({ ...world, settled: new Set([...world.settled, stepKey(action)]) })
  switch (action.kind) {
    case 'stop':
      return afterStop(world, action.broker)
    case 'start':
      return afterStart(world, action.broker)
    case 'save': {
      const wanted = new PartitionMap<WantedRecords>()
      for (const records of action.records) wanted.set(records, records)
      const cases = world.cases.map((partition) => {
        const replicas = wanted.get(partition.state)?.replicas ?? NONE
        return replicas.reduce((saved, { ranges }) => withSecured(saved, ranges), partition)
      })
      return { ...world, cases, expectedCut: world.expectedCut + action.offsets }
    }
    case 'elect':
    case 'recreate': {
      const chosen = new Map(action.kind === 'elect' ? action.leaders.map((at) => [partitionName(at), at.leader]) : [])
      const names = new Set(partitions.map(partitionName))
      const cases = world.cases.flatMap((partition) => {
        const name = partitionName(partition.state)
        if (!names.has(name)) return [partition]
        const leader = chosen.get(name) ?? partition.copies.find(({ access }) => access === 'live')?.broker
        return leader === undefined || action.kind === 'recreate' ? [] : [ledBy(partition, leader)]
      })
      return { ...(action.kind === 'recreate' ? settled() : world), cases }
    }
    case 'copy': {
      const copied = new Map(action.logs.map((log) => [partitionName(log), { ...log.source, broker: action.broker }]))
      const cases = world.cases.map((partition) => {
        const log = copied.get(partitionName(partition.state))
        const replaced = (copy: Replica): Replica => ({
          ...copy,
          log: log ?? null,
          held: log ?? null,
          isRefilled: false,
          isSuspect: false,
        })
        return log === undefined ? partition : withCopy(partition, action.broker, replaced)
      })
      return { ...world, cases, copies: copiesAfterTry(world.copies, action.broker, action.logs) }
    }
    case 'inspect':

    case 'giveUp':
      return withHost(world, action.broker, (host) => ({
        ...host,
        disks: { ...host.disks, unreadMounts: [], isGivenUp: true },
      }))
    case 'declare': {
      const { broker, question } = action
      if (question === 'copy') return settled()
      const explained = new Set([...world.declared.explained, broker])
      if (question !== 'mount') return { ...settled(), declared: { ...world.declared, explained } }
      return withHost(settled(), broker, (host) => ({ ...host, disks: { ...host.disks, isGivenUp: true } }))
    }
    case 'disableUnclean':
      return { ...world, settings: [...world.settings, ...action.topics.map((topic) => ({ topic, before: null }))] }
    case 'fixRecord':
      return {
        ...world,
        view: { ...world.view, alarms: world.view.alarms.filter(({ code }) => code !== 'memoryFails') },
      }
    case 'restoreQuorum':
    case 'restoreUnclean':
    case 'restoreAssignments':
    case 'acknowledgeWiped':
    case 'chooseLeader':
    case 'reassign':
    case 'wait':
    case 'produce':
      return settled()
  }
}

function withHost(world: World, broker: number, change: (host: Host) => Host): World {
  const host = world.hosts.get(broker)
  return host === undefined ? world : { ...world, hosts: new Map([...world.hosts, [broker, change(host)]]) }
}

function withCopy(partition: Partition, broker: number, change: (copy: Replica) => Replica): Partition {
  return { ...partition, copies: partition.copies.map((copy) => (copy.broker === broker ? change(copy) : copy)) }
}

/** Live replicas follow the leader, and are expected to catch up before anything else happens. */
function ledBy(partition: Partition, leader: number): Partition {
  const { state, copies } = partition
  const { log = null } = copies.find(({ broker }) => broker === leader) ?? {}
  const following = copies.map((copy): Replica => {
    if (copy.access !== 'live') return copy
    const own = log === null || log.broker === copy.broker ? log : { ...log, broker: copy.broker }
    return { ...copy, log: own, held: own, isRefilled: false, isSuspect: false }
  })
  const isr = brokerLists.of(copies.filter(({ access }) => access === 'live').map(({ broker }) => broker))
  const led = { ...state, leader, leaderEpoch: state.leaderEpoch + 1, isr, elr: NONE, lastKnownElr: NONE }
  return { ...partition, state: led, copies: following, evidence: null, choice: null, isDoubtful: false }
}

/** The state of a partition after a controlled shutdown of one replica's broker. */
function stateAfterStop(state: PartitionState, broker: number): PartitionState {
  const offlineReplicas = [...new Set([...state.offlineReplicas, broker])]
  if (state.leader === null || !state.isr.includes(broker)) return { ...state, offlineReplicas }
  const isr = state.isr.filter((id) => id !== broker)
  // Without ELR the last leader stays in the ISR, and with it Kafka elects by the same rule.
  if (isr.length === 0) return { ...state, leader: null, leaderEpoch: state.leaderEpoch + 1, offlineReplicas }
  return { ...state, leader: state.leader === broker ? (isr[0] ?? null) : state.leader, isr, offlineReplicas }
}

export function afterStop(world: World, broker: number): World {
  const cases = [...world.cases, ...soleCases(world, broker)].sort((a, b) => byTopicPartition(a.state, b.state))
  const stopped = (partition: Partition): Partition => {
    if (!partition.state.replicas.includes(broker)) return partition
    const away = withCopy(partition, broker, (copy) =>
      copy.access === 'away' ? copy : { ...copy, access: 'away', source: null },
    )
    return { ...away, state: stateAfterStop(partition.state, broker), evidence: null }
  }
  const down = withHost(world, broker, (host) => ({
    ...host,
    state: 'down',
    disks: { ...host.disks, isAsLastRead: true },
  }))
  return {
    ...down,
    isForecast: true,
    settled: new Set([...world.settled, `declare-${broker}-down`]),
    cases: cases.map(stopped),
  }
}

/** Healthy partitions that go offline with this broker, since no other running one is in sync. */
function soleCases({ view, cases, hosts }: World, broker: number): Partition[] {
  const isUp = (id: number): boolean => hosts.get(id)?.state === 'up'
  const isSole = ({ leader, isr, replicas, offlineReplicas }: PartitionState): boolean =>
    leader !== null &&
    isr.includes(broker) &&
    // A broker that the forecast has started is expected to be in sync by now.
    !replicas.some(
      (id) =>
        id !== broker &&
        isUp(id) &&
        (isr.includes(id) || (offlineReplicas.includes(id) && view.planning.brokers.get(id) !== 'up')),
    )
  const sole = view.snapshot.partitions.filter(isSole)
  const known = new Set(sole.length === 0 ? [] : cases.map(({ state }) => partitionName(state)))
  return sole
    .filter((state) => !known.has(partitionName(state)))
    .map((state): Partition => {
      const copies = state.replicas.map((id): Replica => {
        const access = isUp(id) && !state.offlineReplicas.includes(id) ? 'live' : 'away'
        const returns = hosts.get(id)?.disks.returns ?? true
        const nothing = {
          log: null,
          held: null,
          isExact: false,

          source: null,
          isRefilled: false,
          isSuspect: false,
          hasFollowed: false,
          isOwed: false,
          mayHaveGrown: false,
          stop: null,
          awaitsRepair: false,
        }
        return { broker: id, access, returns, fate: 'kept', ...nothing }
      })
      const alone = { ...state, leader: broker, isr: [broker] }
      const unwatched = { secured: [], saves: 0, evidence: null, choice: null, isWatched: false, isDoubtful: false }
      return { state: alone, copies, ...unwatched, isInternal: isInternal(state.topic, view.planning.internalTopics) }
    })
}

function afterStart(world: World, broker: number): World {
  const started = (partition: Partition): Partition => {
    const { state, copies } = partition
    const away = copies.find((copy) => copy.broker === broker && copy.access === 'away')
    if (away === undefined) return partition
    const returning = { broker, stop: away.stop ?? 'clean' }
    const back = withCopy(partition, broker, (copy) => ({
      ...copy,
      access: 'live',
      fate: 'kept',
      held: copy.log,
      source: copy.log === null ? null : 'broker',
      isOwed: false,
      mayHaveGrown: false,
      awaitsRepair: false,
    }))
    const next = stateAfterReturn(state, returning)
    const online = {
      ...back,
      evidence: null,
      state: { ...next, offlineReplicas: brokerLists.of(next.offlineReplicas) },
    }
    if (typeof state.leader === 'number') return ledBy(online, state.leader)
    const isLive = (id: number): boolean => copies.some((copy) => copy.broker === id && copy.access !== 'away')
    const winner = winnerOfReturn(state, returning, isLive, 'touch')
    return winner.kind === 'broker' && state.leader === null ? ledBy(online, winner.broker) : online
  }
  const up = withHost(world, broker, (host) => ({
    ...host,
    state: 'up',
    failedDirs: [],
    disks: { ...host.disks, pending: [] },
  }))
  const explained = new Set([...world.declared.explained, broker])
  return { ...up, declared: { ...world.declared, explained }, cases: world.cases.map(started) }
}

import { addTo } from '../../src/lib/groups.js'
import type { Scenario } from '../../src/simulator/scenario.js'
import { canMount, type Incident, played } from './incident.js'
import { Random } from './random.js'
import { nameOf, placesIn } from './records.js'
import type { Disk, Move, World } from './world.js'

/** Draws; those that repeat a world or change what the operator sees are dropped. */
const DRAWS = 80

export interface LookAlike {
  readonly incident: Incident
  readonly world: World
}

/** The disks that will return with logs that the operator cannot read before. */
export function unreadDisks(world: World, incident: Incident): Disk[] {
  return world.disks.filter((disk) => {
    const isInspected = incident.inspects && !world.broker(disk.broker).isUp
    const isKnown = world.isLive(disk) || canMount(world, incident, disk) || isInspected
    return !isKnown && world.fateOf(disk) === 'intact' && world.cluster.partitionsOn(disk.broker).length > 0
  })
}

/**
 * Incidents that the operator cannot tell from this one when the recovery begins. Their histories have other kinds of
 * stop, other lost tails, more writes, and replicas in other directories, so each is a state that a cluster can reach.
 */
export async function lookAlikes(incident: Incident, world: World): Promise<LookAlike[]> {
  const random = new Random(incident.seed + 2 ** 29)
  const unread = unreadDisks(world, incident)
  const seen = factsOf(world, incident, unread).join()
  const writes = await hiddenWrites(incident, world, unread)
  const found = new Map<string, LookAlike>()
  for (let draw = 0; draw < (unread.length === 0 ? 8 : DRAWS); draw++) {
    const [writeShare, lossShare] = [random.pick([0, 0.2, 0.6])!, random.pick([0, 0.3, 0.7])!]
    const history = incident.history.flatMap((move, index): Move[] => {
      const more = (writes.get(index) ?? []).filter(() => random.chance(writeShare))
      return [...more.map((write) => write(random.between(1, 12))), move]
    })
    const hidden = new Set(unread.map(({ broker }) => broker).filter((id) => !world.broker(id).isUp))
    const drawn: Move[] = [{ electsEmptiedAtOnce: random.chance(0.5) }]
    const isRedrawn = (move: Move, index: number) =>
      'loseTail' in move &&
      hidden.has(move.loseTail.broker) &&
      !history.slice(index).some((later) => 'brokerUp' in later && later.brokerUp === move.loseTail.broker)
    drawn.push(...history.filter((move, index) => !isRedrawn(move, index) && !('electsEmptiedAtOnce' in move)))
    for (const broker of hidden) {
      const disks = world.disksOf(broker)
      // A lost directory that is taken out of log.dirs does not make the stop unclean.
      const isClean = random.chance(0.4)
      drawn.push({ stopWas: { broker, isClean } })
      const intact = disks.filter((disk) => world.fateOf(disk) === 'intact')
      for (const { partition } of isClean ? [] : intact.flatMap((disk) => world.replicasOn(disk))) {
        const place = { broker, topic: partition.topic.name, partition: partition.index }
        if (random.chance(lossShare)) drawn.push({ loseTail: { ...place, records: random.between(1, 12) } })
      }
      const path = disks.find((disk) => world.fateOf(disk) === 'emptied')?.path
      for (const { topic, index } of world.cluster.partitionsOn(broker)) {
        if (path !== undefined && random.chance(lossShare))
          drawn.push({ wasIn: { broker, topic: topic.name, partition: index, path } })
      }
    }
    const halfEmptied = [...hidden].filter((id) => world.disksOf(id).some((disk) => world.fateOf(disk) === 'emptied'))
    const scenario = random.chance(0.5) ? shuffled(incident.scenario, halfEmptied, random) : incident.scenario
    const other = { ...incident, scenario, history: drawn }
    const otherWorld = await played(other)
    if (factsOf(otherWorld, other, unread).join() !== seen) continue
    const key = [...factsOf(otherWorld, other, []), otherWorld.electsEmptiedAtOnce].join()
    found.set(key, { incident: other, world: otherWorld })
  }
  return [...found.values()]
}

/** A down broker does not show which of its replicas were in the directory that it has lost. */
function shuffled(scenario: Scenario, brokers: readonly number[], random: Random): Scenario {
  const copy = structuredClone(scenario)
  for (const { id, logDirs } of copy.brokers.filter((broker) => brokers.includes(broker.id))) {
    for (const { logs } of copy.topics.flatMap(({ partitions }) => partitions ?? [])) {
      const log = logs?.[id]
      if (log !== undefined && random.chance(0.5)) log.logDir = random.pick(logDirs)!
    }
  }
  return copy
}

type Write = (records: number) => Move

/** By the index of a move that ends a leadership: the writes before it that would change only unread disks. */
async function hiddenWrites(incident: Incident, world: World, unread: readonly Disk[]): Promise<Map<number, Write[]>> {
  const seen = factsOf(world, incident, unread)
  const truth = factsOf(world, incident, [])
  const places = world.partitions.map(({ topic, index }) => ({ topic: topic.name, partition: index }))
  const replicated = places.map(
    (place): Write =>
      (records) => ({ appendRecords: { ...place, records } }),
  )
  // A tail that a later leader has superseded is left out. It could be on any disk, and would excuse any order of starts.
  const isSuperseded = (broker: number, at: number): boolean => {
    const { leader, elr, lastKnownElr } = world.partitions[at]!.registration.current
    return leader < 0 && elr.includes(broker) && lastKnownElr.length > 0 && !lastKnownElr.includes(broker)
  }
  const tailsOf = (broker: number) =>
    places.map(
      (place, at): Write =>
        (records) => ({ unreplicated: { ...place, broker, records: isSuperseded(broker, at) ? 0 : records } }),
    )
  const found = new Map<number, Write[]>()
  for (const [index, move] of unread.length === 0 ? [] : incident.history.entries()) {
    const stopped = stoppedBy(move)
    if (stopped.length === 0 && !('failLogDir' in move)) continue
    for (const writes of [
      replicated,
      ...stopped.filter((id) => unread.some(({ broker }) => broker === id)).map(tailsOf),
    ]) {
      const history = [...incident.history]
      history.splice(index, 0, ...writes.map((write) => write(1)))
      const other = await played({ ...incident, history })
      const [otherSeen, otherTruth] = [factsOf(other, incident, unread), factsOf(other, incident, [])]
      for (const [at, write] of writes.entries()) {
        if (otherSeen[at] === seen[at] && otherTruth[at] !== truth[at]) addTo(found, index, write)
      }
    }
  }
  return found
}

function stoppedBy(move: Move): readonly number[] {
  if ('killTogether' in move) return move.killTogether
  const stop = 'brokerDown' in move ? move.brokerDown : undefined
  return stop === undefined ? [] : [typeof stop === 'number' ? stop : stop.broker]
}

/** One text for each partition, without the logs on `unread` and their brokers' kinds of stop. */
function factsOf(world: World, incident: Incident, unread: readonly Disk[]): string[] {
  return world.partitions.map((partition) => {
    const logs = partition.registration.current.replicas.map((broker) => {
      const log = partition.log(broker)!
      const disk = world.disksOf(broker, log.logDir)[0]!
      const isUnread =
        !world.isLive(disk) &&
        unread.some((one) => one.broker === broker && (one.path === disk.path || !world.broker(broker).isUp))
      const isLost = !world.isLive(disk) && !canMount(world, incident, disk) && world.fateOf(disk) !== 'intact'
      if (isUnread || isLost) return isUnread ? 'unread' : 'lost'
      return [placesIn(partition, log), log.highWatermark, world.broker(broker).stoppedCleanly]
    })
    return JSON.stringify([nameOf(partition), partition.registration.current, logs])
  })
}

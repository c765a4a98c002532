import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { type Cost, compareCosts, sumOf } from './cost.js'
import { Course, type HostAct, type PartitionAct, type Position } from './course.js'
import type { Incident } from './incident.js'
import { unreadDisks } from './look-alikes.js'
import { idsIn, nameOf } from './records.js'
import type { Disk, World } from './world.js'

/** What is done to one partition. Entry n precedes host act n, and one more may follow the last. */
type Script = readonly (readonly PartitionAct[])[]

/** A whole recovery. What is still offline at its end gets the newest live log. */
export interface Order {
  readonly hosts: readonly HostAct[]
  /** In the order of the world's partitions. */
  readonly scripts: readonly Script[]
}

export interface PricedOrder extends Order {
  readonly cost: Cost
}

const ELECT_NEWEST: PartitionAct = { kind: 'elect', broker: null }

/**
 * Tries every order of starts, elections and copies on a world in which the recovery begins. It shares no code with
 * the program's advice. Partitions meet only in the starts and stops, so each order of those is solved for each
 * partition alone. A broker starts once at most, except an unread last leader, which may be started just to be read.
 */
export class Search {
  readonly #courses: readonly Course[]
  readonly #unread: readonly Disk[]
  #cheapest: PricedOrder | undefined

  constructor(
    private readonly world: World,
    private readonly incident: Incident,
  ) {
    this.#unread = unreadDisks(world, incident)
    this.#courses = world.partitions.map((partition) => new Course(world, incident, partition))
  }

  /** The best that an operator can do who knows every log and every kind of stop. */
  cheapest(): PricedOrder {
    this.#cheapest ??= leastOf(
      this.#hostOrders().map((hosts) => this.#cheapestWith(hosts)),
      (a, b) => compareCosts(a.cost, b.cost) || lengthOf(a) - lengthOf(b),
    )
    return this.#cheapest
  }

  /**
   * Orders that cost less than `limit` here, and are fixed before any hidden fact is seen. For each order of the hosts
   * there are three: the elections and copies that are best here, those that are best over all of `others`, and none.
   */
  blindOrders(limit: Cost, others: readonly Search[]): PricedOrder[] {
    const promising = this.#hostOrders().filter((hosts) => compareCosts(this.#cheapestWith(hosts).cost, limit) < 0)
    const orders = promising.flatMap((hosts) => {
      const choices = this.#courses.map((course, index) =>
        this.#blindScripts(course, hosts).map((script) => ({
          script,
          here: costAfter(course, hosts, script),
          elsewhere: sumOf(others.map((other) => costAfter(other.#courses[index]!, hosts, script))),
        })),
      )
      const unaided = choices.map(([none]) => none!)
      const best = (['here', 'elsewhere'] as const).map((first) => {
        const second = first === 'here' ? 'elsewhere' : 'here'
        return choices.map((all) =>
          leastOf(all, (a, b) => compareCosts(a[first], b[first]) || compareCosts(a[second], b[second])),
        )
      })
      return [...best, unaided].map((chosen) => ({
        hosts,
        scripts: chosen.map(({ script }) => script),
        cost: sumOf(chosen.map(({ here }) => here)),
      }))
    })
    return orders.filter(({ cost }) => compareCosts(cost, limit) < 0).sort((a, b) => lengthOf(a) - lengthOf(b))
  }

  costOf({ hosts, scripts }: Order): Cost {
    return sumOf(this.#courses.map((course, index) => costAfter(course, hosts, scripts[index]!)))
  }

  /** The number of partitions that keep none of their records. */
  wipesOf({ hosts, scripts }: Order): number {
    return this.#courses.filter((course, index) => course.isWiped(endOf(course, hosts, scripts[index]!))).length
  }

  /** The outage that an order causes for the sake of an unread log that has no role. Null: it causes none. */
  guessIn({ hosts }: Order): string | null {
    const { world } = this
    for (const [at, { kind, broker }] of hosts.entries()) {
      if (kind !== 'stop') continue
      const unread = this.#unread.filter((disk) => disk.broker === broker).flatMap((disk) => world.replicasOn(disk))
      const precedesStart = hosts.slice(at).some((later) => !world.broker(later.broker).isUp)
      if (unread.length > 0 && precedesStart && !unread.some(({ partition }) => isNextInLine(partition, broker))) {
        return 'repairing first for an unread replica without a role'
      }
      const isEmptied = world.disksOf(broker).some((disk) => world.fateOf(disk) === 'emptied')
      const back = hosts.findIndex((later, index) => index > at && later.broker === broker)
      const started = hosts.slice(at + 1, back).map((later) => later.broker)
      const shielded = this.#unread
        .filter((disk) => started.includes(disk.broker))
        .flatMap((disk) => world.replicasOn(disk))
      if (!isEmptied && shielded.some(({ partition }) => partition.registration.current.leader === broker)) {
        return 'stopping an intact leader for an unread log'
      }
    }
    return null
  }

  /** One line for each act. */
  describe({ hosts, scripts }: Order): string[] {
    const before = (slot: number) =>
      this.#courses.flatMap(({ partition }, index) =>
        (scripts[index]![slot] ?? []).map((act) =>
          act.kind === 'copy'
            ? `copy ${nameOf(partition)} from broker ${act.from} to broker ${act.broker}`
            : `elect ${act.broker === null ? 'the newest live log' : `broker ${act.broker}`} for ${nameOf(partition)}`,
        ),
      )
    return [
      'switch unclean election off; before each act, save all that is live or mounted',
      ...hosts.flatMap(({ kind, broker }, slot) => [...before(slot), `${kind} broker ${broker}`]),
      ...before(hosts.length),
      'elect the newest live log of what is still offline',
    ].map((line) => `  ${line}`)
  }

  #hostOrders(): HostAct[][] {
    const { brokers, dead } = this.world
    const orders: HostAct[][] = []
    const start = (broker: number): HostAct => ({ kind: 'start', broker })
    const stop = (broker: number): HostAct => ({ kind: 'stop', broker })
    const extend = (done: HostAct[], down: readonly number[], running: readonly number[]): void => {
      const without = (ids: readonly number[], id: number) => ids.filter((other) => other !== id)
      if (down.length === 0 && running.every((id) => !mustRestart.includes(id))) orders.push(done)
      for (const id of down) extend([...done, start(id)], without(down, id), running)
      for (const id of done.length === 0 && down.length > 1 ? down.filter((one) => this.#mayBeRead(one)) : [])
        extend([start(id), stop(id)], down, running)
      for (const id of running) {
        if (mayWait.includes(id)) extend([...done, stop(id)], [...down, id], without(running, id))
        else extend([...done, stop(id), start(id)], down, without(running, id))
      }
    }
    const up = brokers.filter(({ isUp }) => isUp).map(({ id }) => id)
    const mustRestart = up.filter((id) => this.world.broker(id).failedLogDirs.size > 0)
    const mayWait = up.filter((id) => this.#mayLeadWithLess(id))
    const takesCopy = (id: number) => this.#courses.some((course) => this.#copiesTo(course, id).length > 0)
    extend(
      [],
      brokers.filter(({ id, isUp }) => !isUp && !dead.has(id)).map(({ id }) => id),
      up.filter((id) => mustRestart.includes(id) || mayWait.includes(id) || takesCopy(id)),
    )
    return orders
  }

  /** A voter is left out, since the stop of one can end the quorum. */
  #mayBeRead(broker: number): boolean {
    const { partitions, cluster } = this.world
    const ledLast = partitions.some(({ registration: { current } }) => {
      return current.leader < 0 && current.lastKnownElr[0] === broker && current.elr.length > 1
    })
    return ledLast && !cluster.quorum.voters.includes(broker) && this.#unread.some((disk) => disk.broker === broker)
  }

  /** Only such a broker is worth keeping down while others start: it leads an emptied log, or is next in line. */
  #mayLeadWithLess(broker: number): boolean {
    return this.world.partitions.some((partition) => {
      const { leader, isr, replicas } = partition.registration.current
      if (leader < 0) return isNextInLine(partition, broker)
      const firstOn = (id: number) => idsIn(partition, partition.log(id))[0]
      return isr.includes(broker) && replicas.some((id) => ![undefined, firstOn(leader)].includes(firstOn(id)))
    })
  }

  /** A target needs its partition folders and all of its directories, and no one replaces a log unread. */
  #copiesTo({ partition }: Course, broker: number): PartitionAct[] {
    const { world } = this
    const { replicas, leader } = partition.registration.current
    const isWhole = world
      .disksOf(broker)
      .every((disk) => (world.isLive(disk) || world.fateOf(disk) === 'intact') && !this.#unread.includes(disk))
    const canTake = isWhole && replicas.includes(broker) && world.broker(broker).failedLogDirs.size === 0
    if (!this.incident.acceptsCopy || !canTake || leader >= 0) return []
    const sources = replicas.filter((id) => world.dead.has(id) && world.disksOf(id)[0]!.ruin === 'readable')
    return sources.map((from) => ({ kind: 'copy', broker, from }))
  }

  #cheapestWith(hosts: readonly HostAct[]): PricedOrder {
    const best = this.#courses.map((course) => {
      // The first script that reaches a position is kept.
      let reached = new Map<Position, Script>([[course.start, []]])
      for (const host of [...hosts, null]) {
        const copies = host?.kind === 'start' ? this.#copiesTo(course, host.broker) : []
        const choices = [[], ...[...electionsOf(course), ...copies].map((act) => [act])]
        const next = new Map<Position, Script>()
        for (const acts of choices) {
          for (const [position, script] of reached) {
            const after = course.after(acts.reduce(course.after.bind(course), position), host ?? ELECT_NEWEST)
            if (!next.has(after)) next.set(after, [...script, acts])
          }
        }
        reached = next
      }
      const ends = [...reached].map(([position, script]) => ({ script, cost: course.costOf(position) }))
      return leastOf(ends, (a, b) => compareCosts(a.cost, b.cost))
    })
    return { hosts, scripts: best.map(({ script }) => script), cost: sumOf(best.map(({ cost }) => cost)) }
  }

  /** One copy and one election at most. */
  #blindScripts(course: Course, hosts: readonly HostAct[]): Script[] {
    const slots = [...hosts, null]
    const elections = slots.flatMap((_, slot) => [ELECT_NEWEST, ...electionsOf(course)].map((act) => ({ slot, act })))
    const copies = slots.flatMap((host, slot) =>
      host?.kind === 'start' ? this.#copiesTo(course, host.broker).map((act) => ({ slot, act })) : [],
    )
    return [null, ...copies].flatMap((copy) =>
      [null, ...elections].map((election) =>
        slots.map((_, slot) => [copy, election].flatMap((one) => (one?.slot === slot ? one.act : []))),
      ),
    )
  }
}

function isNextInLine({ registration }: SimulatedPartition, broker: number): boolean {
  const { leader, isr, elr, lastKnownElr } = registration.current
  return leader < 0 && [...isr, ...elr, ...lastKnownElr].includes(broker)
}

function electionsOf({ partition }: Course): PartitionAct[] {
  return partition.registration.current.replicas.map((broker) => ({ kind: 'elect', broker }))
}

function costAfter(course: Course, hosts: readonly HostAct[], script: Script): Cost {
  return course.costOf(endOf(course, hosts, script))
}

function endOf(course: Course, hosts: readonly HostAct[], script: Script): Position {
  let position = course.start
  script.forEach((acts, slot) => {
    for (const act of acts) position = course.after(position, act)
    position = course.after(position, hosts[slot] ?? ELECT_NEWEST)
  })
  return position
}

function lengthOf({ hosts, scripts }: Order): number {
  return hosts.length + scripts.flat(2).length
}

function leastOf<T>(items: readonly T[], compare: (a: T, b: T) => number): T {
  return items.reduce((least, item) => (compare(item, least) < 0 ? item : least))
}

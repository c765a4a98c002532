import { countUp } from '../../lib/groups.js'
import { copyOffers } from './copy-offers.js'
import { type Cost, plus } from './cost.js'
import { findingsOf } from './findings.js'
import { type Outlook, outlookOf } from './outlook.js'
import { cheapestOrder, type StartOrder, within } from './start-order.js'
import type { Host, Partition, World } from './world.js'

/** Running brokers with a failed directory, unless the operator has put their repair off. */
export function brokersToRepair({ hosts, settled }: World): Host[] {
  return [...hosts.values()].filter(
    ({ id, state, failedDirs }) => state === 'up' && failedDirs.length > 0 && !settled.has(`stop-${id}`),
  )
}

/** Brokers that are down or fenced and hold replicas, or are needed for those of a broker that will not return. */
export function missingHosts({ hosts, view }: World): Host[] {
  const missing = [...hosts.values()].filter(({ state }) => state === 'down' || state === 'fenced')
  if (!view.isLive || missing.some(({ disks }) => !disks.returns)) return missing
  return missing.filter(({ id }) => view.snapshot.partitions.some(({ replicas }) => replicas.includes(id)))
}

/**
 * The cheapest way to a leader for every offline partition: an order of starts, in which each partition is elected at
 * its best moment or left to Kafka. A partition that a copy can restore costs nothing, and is left out.
 */
export class Path {
  readonly partitions: readonly Partition[]
  /** The brokers that must not start before a copy is made or declined, since a leader would end that chance. */
  readonly awaitCopy: ReadonlySet<number>
  readonly best: StartOrder
  readonly #outlooks = new Map<Outlook, number>()
  readonly #orders = new Map<Outlook, readonly number[]>()
  readonly #starting = new Map<number, StartOrder>()

  constructor(private readonly world: World) {
    const offered = new Set(copyOffers(world).map(({ partition }) => partition))
    this.awaitCopy = new Set([...offered].flatMap(({ state }) => state.replicas))
    this.partitions = world.cases.filter((partition) => partition.state.leader === null && !offered.has(partition))
    const leads = new Map<number, number>()
    for (const partition of this.partitions) {
      countUp(this.#outlooks, outlookOf(world, partition))
      for (const { broker, leaders } of findingsOf(partition).starts) if (leaders.length > 0) countUp(leads, broker)
    }
    // Where the costs are equal: brokers that are down before repairs, intact ones first, then the most useful one.
    const lateness = ({ id, state, disks }: Host): number =>
      this.awaitCopy.has(id) ? 3 : state === 'up' ? 2 : Number(disks.pending.some((fact) => fact.disks !== 'intact'))
    const brokers = [...missingHosts(world).filter(({ disks }) => disks.returns), ...brokersToRepair(world)]
      .sort((a, b) => lateness(a) - lateness(b) || (leads.get(b.id) ?? 0) - (leads.get(a.id) ?? 0) || a.id - b.id)
      .map(({ id }) => id)
    this.best = cheapestOrder(this.#outlooks, brokers, (outlook, order) => outlook.least(order))
  }

  /** Whether the partition is to be elected before the next start. */
  electsNow(partition: Partition): boolean {
    const outlook = outlookOf(this.world, partition)
    return outlook.electsNow(this.#bestOrderOf(outlook))
  }

  costOf(partition: Partition): Cost {
    const outlook = outlookOf(this.world, partition)
    return outlook.least(this.#bestOrderOf(outlook))
  }

  /** The cheapest order if this broker starts now, before any election. */
  starting(broker: number): StartOrder {
    const brokers = this.best.brokers.includes(broker) ? this.best.brokers : [broker, ...this.best.brokers]
    const order = this.#starting.get(broker) ?? cheapestOrder(this.#outlooks, brokers, priceStarting(broker), broker)
    this.#starting.set(broker, order)
    return order
  }

  costStarting(broker: number, partition: Partition): Cost {
    const outlook = outlookOf(this.world, partition)
    return priceStarting(broker)(outlook, within(this.starting(broker).brokers, outlook.brokers))
  }

  /** The cheapest order of these partitions' brokers if they wait for a start, and what it adds. Null: none returns. */
  waiting(partitions: readonly Partition[]): { readonly brokers: readonly number[]; readonly extra: Cost } | null {
    const held = new Set(partitions.map((partition) => outlookOf(this.world, partition)))
    const awaited = [...new Set([...held].flatMap((outlook) => this.#bestOrderOf(outlook)))]
    if (awaited.length === 0) return null
    const price = (outlook: Outlook, order: readonly number[]): Cost =>
      (held.has(outlook) ? outlook.waiting(order) : null) ?? outlook.least(order)
    const { brokers, cost } = cheapestOrder(this.#outlooks, this.best.brokers, price)
    return { brokers: within(brokers, awaited), extra: plus(cost, this.best.cost, -1) }
  }

  #bestOrderOf(outlook: Outlook): readonly number[] {
    const order = this.#orders.get(outlook) ?? within(this.best.brokers, outlook.brokers)
    this.#orders.set(outlook, order)
    return order
  }
}

function priceStarting(broker: number): (outlook: Outlook, order: readonly number[]) => Cost {
  return (outlook, order) => (order[0] === broker ? outlook.waiting(order) : null) ?? outlook.least(order)
}

const paths = new WeakMap<World, Path>()

export function pathOf(world: World): Path {
  const path = paths.get(world) ?? new Path(world)
  paths.set(world, path)
  return path
}

import { brokersToFence } from '../../kafka/cluster/nodes.js'
import { addTo, countUp } from '../../lib/groups.js'
import { copyOffers } from './copy-offers.js'
import { type Cost, FREE, isCheaper, plus } from './cost.js'
import { findingsOf, indexOf } from './findings.js'
import { type Outlook, outlookOf } from './outlook.js'
import { lacks, type Partition, replicaOn } from './partition.js'
import type { Host, World } from './world.js'

/** Running brokers with a failed directory, unless the operator has put their repair off. */
export function brokersToRepair({ hosts, settled }: World): Host[] {
  return [...hosts.values()].filter(
    ({ id, state, failedDirs }) => state === 'up' && failedDirs.length > 0 && !settled.has(`stop-${id}`),
  )
}

/**
 * Brokers that are down or fenced and hold replicas, or are needed for those of a broker that will not return.
 * A node that a step has started as a controller only counts too, since a later one has to restore its roles.
 */
export function missingHosts({ hosts, reading, incident }: World): Host[] {
  const missing = [...hosts.values()].filter(({ state }) => state === 'down' || state === 'fenced')
  if (!reading.isLive || reading.snapshot.nodes !== undefined || missing.some(({ disks }) => !disks.returns))
    return missing
  const isAsked = (id: number): boolean =>
    incident.progress.voters?.some((one) => one.id === id && one.isAsked) === true
  return missing.filter(
    ({ id }) => isAsked(id) || reading.snapshot.partitions.some(({ replicas }) => replicas.includes(id)),
  )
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
  /**
   * The brokers that would lead with a shorter log as the first start after a blackout. Any other start makes the
   * controllers fence them, which leaves the choice of those leaders open. The costs of the orders do not show that.
   */
  readonly truncatingFirst = new Set<number>()
  readonly #outlooks = new Map<Outlook, number>()
  readonly #orders = new Map<Outlook, readonly number[]>()
  readonly #starting = new Map<number, StartOrder>()

  constructor(private readonly world: World) {
    const offered = new Set(copyOffers(world).map(({ partition }) => partition))
    this.awaitCopy = new Set([...offered].flatMap(({ state }) => state.replicas))
    this.partitions = indexOf(world).offline.filter((partition) => !offered.has(partition))
    const leads = new Map<number, number>()
    const isFirstStart =
      brokersToFence(world.reading.snapshot.nodes).length > 0 &&
      [...world.hosts.values()].every(({ state }) => state !== 'up')
    const harms = this.truncatingFirst
    for (const partition of this.partitions) {
      countUp(this.#outlooks, outlookOf(world, partition))
      for (const { broker, leaders } of findingsOf(partition).starts) {
        if (leaders.length === 0) continue
        countUp(leads, broker)
        const log = isFirstStart ? replicaOn(partition.replicas, broker)?.log : null
        if (log != null && partition.replicas.some((other) => lacks(log, other))) harms.add(broker)
      }
    }
    // Where the costs are equal: brokers that are down before repairs, intact ones first, then the most useful one.
    const lateness = ({ id, state, disks }: Host): number =>
      this.awaitCopy.has(id) ? 3 : state === 'up' ? 2 : Number(disks.pending.some((fact) => fact.disks !== 'intact'))
    const brokers = [...missingHosts(world).filter(({ disks }) => disks.returns), ...brokersToRepair(world)]
      .sort(
        (a, b) =>
          lateness(a) - lateness(b) ||
          Number(harms.has(a.id)) - Number(harms.has(b.id)) ||
          (leads.get(b.id) ?? 0) - (leads.get(a.id) ?? 0) ||
          a.id - b.id,
      )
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
    const known = this.#starting.get(broker)
    if (known !== undefined) return known
    const { brokers } = this.best
    const waits = (outlook: Outlook): boolean => !outlook.electsNow(this.#bestOrderOf(outlook))
    const isBest = brokers[0] === broker && [...this.#outlooks.keys()].every(waits)
    const all = brokers.includes(broker) ? brokers : [broker, ...brokers]
    const order = isBest ? this.best : cheapestOrder(this.#outlooks, all, priceStarting(broker), broker)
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

/** Every order of this many brokers is tried. */
const ALL_ORDERS = 5
/** With more, each broker in turn moves to its best place, at most this many times. */
const PASSES = 4

/** An order of starts, with what all offline partitions cost under it. */
interface StartOrder {
  readonly brokers: readonly number[]
  readonly cost: Cost
}

/** The partitions that wait for the same brokers. Only the order among these changes their cost. */
interface Group {
  readonly brokers: readonly number[]
  readonly partitions: Map<Outlook, number>
  readonly costs: Map<string, Cost>
}

/** What a partition costs if its brokers start in this order. */
type Price = (outlook: Outlook, order: readonly number[]) => Cost

/**
 * The cheapest order of `brokers`. Their given order is always a candidate, and decides between equal ones.
 * `outlooks`: with the number of partitions of each. `first`: this broker starts first, whatever that costs.
 */
export function cheapestOrder(
  outlooks: ReadonlyMap<Outlook, number>,
  brokers: readonly number[],
  price: Price,
  first: number | null = null,
): StartOrder {
  const groups = new Map<string, Group>()
  for (const [outlook, partitions] of outlooks) {
    const awaited = outlook.brokers.filter((id) => brokers.includes(id))
    const group = groups.get(awaited.join()) ?? { brokers: awaited, partitions: new Map(), costs: new Map() }
    groups.set(awaited.join(), group)
    countUp(group.partitions, outlook, partitions)
  }
  const costIn = ({ partitions, costs }: Group, order: readonly number[]): Cost => {
    const key = order.join()
    const cost = costs.get(key) ?? [...partitions].reduce((sum, [one, n]) => plus(sum, price(one, order), n), FREE)
    costs.set(key, cost)
    return cost
  }
  const priced = (order: readonly number[]): StartOrder => {
    let cost = FREE
    for (const group of groups.values()) cost = plus(cost, costIn(group, within(order, group.brokers)))
    return { brokers: order, cost }
  }
  const shared = new Map<number, Group[]>()
  for (const group of groups.values()) {
    if (group.brokers.length > 1) for (const id of group.brokers) addTo(shared, id, group)
  }
  const given = first === null ? brokers : [first, ...brokers.filter((id) => id !== first)]
  const movable = given.filter((id) => id !== first && shared.has(id))
  if (movable.length <= ALL_ORDERS) {
    const placed = (order: readonly number[]): number[] => given.map((id) => order[movable.indexOf(id)] ?? id)
    return permutations(movable)
      .map((order) => priced(placed(order)))
      .reduce((best, other) => (isCheaper(other.cost, best.cost) ? other : best))
  }
  let order = given
  for (let pass = 0; pass < PASSES; pass += 1) {
    const before = order
    for (const id of movable) order = withBestPlace(order, id, shared.get(id) ?? [], costIn, first === null ? 0 : 1)
    if (order === before) break
  }
  return priced(order)
}

/** The members of `order` that are among `brokers`. */
export function within(order: readonly number[], brokers: readonly number[]): number[] {
  return order.filter((id) => brokers.includes(id))
}

function permutations(ids: readonly number[]): (readonly number[])[] {
  if (ids.length < 2) return [ids]
  return ids.flatMap((id, index) => permutations(ids.toSpliced(index, 1)).map((rest) => [id, ...rest]))
}

/** Moving a broker past another changes only the groups that have both, so one sweep prices every place. */
function withBestPlace(
  order: readonly number[],
  broker: number,
  groups: readonly Group[],
  costIn: (group: Group, order: readonly number[]) => Cost,
  earliest: number,
): readonly number[] {
  const present = order.indexOf(broker)
  const others = order.toSpliced(present, 1)
  const passing = new Map<number, Cost>()
  for (const group of groups) {
    const rest = within(others, group.brokers)
    const at = (place: number): Cost => costIn(group, rest.toSpliced(place, 0, broker))
    for (const [place, id] of rest.entries()) {
      passing.set(id, plus(plus(passing.get(id) ?? FREE, at(place + 1)), at(place), -1))
    }
  }
  const costs = [FREE]
  for (const id of others) costs.push(plus(costs.at(-1) ?? FREE, passing.get(id) ?? FREE))
  let best = present
  for (const [place, cost] of costs.entries()) {
    if (place >= earliest && isCheaper(cost, costs[best] ?? FREE)) best = place
  }
  return best === present ? order : others.toSpliced(best, 0, broker)
}

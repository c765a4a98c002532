import { areDisksUndeclared } from '../../incident/disks/disks.js'
import { nodeStateOf } from '../../incident/nodes/node-state.js'
import { brokersToFence } from '../../kafka/cluster/nodes.js'
import { hasReplicas } from '../../kafka/cluster/snapshot.js'
import { addTo, countUp } from '../../lib/groups.js'
import { logCopyOffers } from './copy-offers.js'
import { addCosts, isCheaper, type RecoveryCost, ZERO_COST } from './cost.js'
import { partitionsByRisk, risksOfPartition } from './findings.js'
import { type ElectOrWaitCosts, electOrWaitCostsOf } from './outlook.js'
import { lacksRecordsOf, type Partition, replicaOnBroker } from './partition.js'
import { type BrokerWithDisks, runsWithoutGoneDirs, type World } from './world.js'

/** The running brokers that have a failed log directory, unless the operator has skipped the stop for their repair. */
export function runningBrokersWithFailedLogDirs({ hosts, settled }: World): BrokerWithDisks[] {
  return [...hosts.values()].filter(
    (host) =>
      host.state === 'up' &&
      host.failedDirs.length > 0 &&
      !settled.has(`stop-${host.id}`) &&
      !runsWithoutGoneDirs(host),
  )
}

/**
 * The down or fenced brokers that the recovery needs: those with a replica, and those asked to run as controllers only.
 * Every down or fenced broker is needed if one of them will not return, if no metadata can be read, or if the snapshot
 * has `nodes`, which are read on the hosts while no broker answers or there is no quorum.
 */
export function neededDownOrFencedBrokers({ hosts, reading, incident }: World): BrokerWithDisks[] {
  const missing = [...hosts.values()].filter(({ state }) => state === 'down' || state === 'fenced')
  if (!reading.isLive || reading.snapshot.nodes !== undefined || missing.some(({ disks }) => !disks.returns))
    return missing
  const isAsked = (id: number): boolean => nodeStateOf({ reading, incident }, id).voter?.isAsked === true
  return missing.filter(({ id }) => isAsked(id) || hasReplicas(reading.snapshot, id))
}

/** The needed brokers that are down, and whose disks the operator has yet to be asked about. */
export function downBrokersToAskAbout(world: World): BrokerWithDisks[] {
  return neededDownOrFencedBrokers(world).filter(
    ({ id, state, disks }) => areDisksUndeclared(state, disks) && !world.settled.has(`declare-${id}-down`),
  )
}

/**
 * The cheapest plan that gives every offline partition a leader: an order of starts, in which each partition is either
 * elected at its best moment or left to Kafka. Partitions that a log copy can restore cost nothing, and are left out.
 *
 * The order matters because Kafka elects an eligible replica as soon as it returns, without comparing logs. Example:
 * brokers 1 (offsets 0-14) and 2 (0-12) stopped cleanly and are in the ELR. If 2 starts first, it leads, and 1 later
 * truncates 13-14. If 1 starts first, nothing is lost. Other partitions may prefer 2, so their costs are added up.
 */
export class CheapestRecovery {
  readonly partitions: readonly Partition[]
  /**
   * The brokers that must not start until a log copy is made or declined, because a new leader would rule the copy out.
   * These are the replicas' brokers, or all brokers if Kafka would elect a running replica at any start. Example: broker 1
   * led last, and runs with an empty log. The return of broker 3, which has no replica, would make it the leader.
   */
  readonly awaitCopy: ReadonlySet<number>
  readonly best: StartOrder
  /**
   * The brokers that would lead with a shorter log if they were the first to start after all nodes were down. If
   * another broker starts first, the controllers fence these brokers, and a step can still choose the leaders of their
   * partitions. The costs do not include this effect.
   */
  readonly truncatingFirst = new Set<number>()
  readonly #outlooks = new Map<ElectOrWaitCosts, number>()
  readonly #orders = new Map<ElectOrWaitCosts, readonly number[]>()
  readonly #starting = new Map<number, StartOrder>()

  constructor(private readonly world: World) {
    const offered = new Set(logCopyOffers(world).map(({ partition }) => partition))
    const replicas = [...offered].flatMap(({ state }) => state.replicas)
    const isElectedAtAnyStart = [...offered].some((partition) => risksOfPartition(partition).touched !== null)
    this.awaitCopy = new Set(isElectedAtAnyStart ? world.hosts.keys() : replicas)
    this.partitions = partitionsByRisk(world).offline.filter((partition) => !offered.has(partition))
    const leads = new Map<number, number>()
    const isFirstStart =
      brokersToFence(world.reading.snapshot.nodes).length > 0 &&
      [...world.hosts.values()].every(({ state }) => state !== 'up')
    const truncating = this.truncatingFirst
    for (const partition of this.partitions) {
      countUp(this.#outlooks, electOrWaitCostsOf(world, partition))
      for (const { broker, leaders } of risksOfPartition(partition).starts) {
        if (leaders.length === 0) continue
        countUp(leads, broker)
        const log = isFirstStart ? replicaOnBroker(partition.replicas, broker)?.log : null
        if (log != null && partition.replicas.some((other) => lacksRecordsOf(log, other))) truncating.add(broker)
      }
    }
    // The search keeps this order if costs are equal. Brokers with intact disks come first, then those with changed
    // disks, then running brokers that need a repair, then those in `awaitCopy`. Within each group, brokers in
    // `truncatingFirst` come last. Among equals, a broker is earlier if its start may give more partitions a leader.
    const lateness = ({ id, state, disks }: BrokerWithDisks): number => {
      if (this.awaitCopy.has(id)) return 3
      if (state === 'up') return 2
      return Number(disks.pending.some((fact) => fact.disks !== 'intact'))
    }
    const brokers = [
      ...neededDownOrFencedBrokers(world).filter(({ disks }) => disks.returns),
      ...runningBrokersWithFailedLogDirs(world),
    ]
      .sort(
        (a, b) =>
          lateness(a) - lateness(b) ||
          Number(truncating.has(a.id)) - Number(truncating.has(b.id)) ||
          (leads.get(b.id) ?? 0) - (leads.get(a.id) ?? 0) ||
          a.id - b.id,
      )
      .map(({ id }) => id)
    this.best = cheapestStartOrder(this.#outlooks, brokers, (outlook, order) => outlook.leastCost(order))
  }

  /** What a start or an election says if the search was not exhaustive, and its best order costs records. */
  get reachedCap(): string | undefined {
    return !this.best.isExhaustive && isCheaper(ZERO_COST, this.best.cost, 'tailMoved')
      ? 'Too many brokers are down to compare every order of starts, so another order may truncate less.'
      : undefined
  }

  /** Whether the cheapest plan elects a leader for this partition before the next start. */
  electsNow(partition: Partition): boolean {
    const outlook = electOrWaitCostsOf(this.world, partition)
    return outlook.electsNow(this.#bestOrderOf(outlook))
  }

  costOf(partition: Partition): RecoveryCost {
    const outlook = electOrWaitCostsOf(this.world, partition)
    return outlook.leastCost(this.#bestOrderOf(outlook))
  }

  /** The cheapest order if this broker starts now, before any election. */
  orderStartingWith(broker: number): StartOrder {
    const known = this.#starting.get(broker)
    if (known !== undefined) return known
    const { brokers } = this.best
    const waits = (outlook: ElectOrWaitCosts): boolean => !outlook.electsNow(this.#bestOrderOf(outlook))
    const isBest = brokers[0] === broker && [...this.#outlooks.keys()].every(waits)
    const all = brokers.includes(broker) ? brokers : [broker, ...brokers]
    const order = isBest ? this.best : cheapestStartOrder(this.#outlooks, all, priceStarting(broker), broker)
    this.#starting.set(broker, order)
    return order
  }

  costIfStartedFirst(broker: number, partition: Partition): RecoveryCost {
    const outlook = electOrWaitCostsOf(this.world, partition)
    return priceStarting(broker)(outlook, orderRestrictedTo(this.orderStartingWith(broker).brokers, outlook.brokers))
  }

  /**
   * The alternative to electing these partitions now: the cheapest order in which to start their brokers first, and how
   * much more that costs. Null if none of their brokers will return.
   */
  orderIfWaiting(
    partitions: readonly Partition[],
  ): { readonly brokers: readonly number[]; readonly extra: RecoveryCost } | null {
    const held = new Set(partitions.map((partition) => electOrWaitCostsOf(this.world, partition)))
    const awaited = [...new Set([...held].flatMap((outlook) => this.#bestOrderOf(outlook)))]
    if (awaited.length === 0) return null
    const price = (outlook: ElectOrWaitCosts, order: readonly number[]): RecoveryCost =>
      (held.has(outlook) ? outlook.costOfWaiting(order) : null) ?? outlook.leastCost(order)
    const { brokers, cost } = cheapestStartOrder(this.#outlooks, this.best.brokers, price)
    return { brokers: orderRestrictedTo(brokers, awaited), extra: addCosts(cost, this.best.cost, -1) }
  }

  #bestOrderOf(outlook: ElectOrWaitCosts): readonly number[] {
    const order = this.#orders.get(outlook) ?? orderRestrictedTo(this.best.brokers, outlook.brokers)
    this.#orders.set(outlook, order)
    return order
  }
}

function priceStarting(broker: number): (outlook: ElectOrWaitCosts, order: readonly number[]) => RecoveryCost {
  return (outlook, order) => (order[0] === broker ? outlook.costOfWaiting(order) : null) ?? outlook.leastCost(order)
}

const paths = new WeakMap<World, CheapestRecovery>()

export function cheapestRecoveryOf(world: World): CheapestRecovery {
  const path = paths.get(world) ?? new CheapestRecovery(world)
  paths.set(world, path)
  return path
}

/** Up to this many brokers that share partitions, the search tries every order of starts. */
const MAX_BROKERS_TO_PERMUTE = 5
/** With more brokers, the search moves each one to its best place in turn, and repeats that at most this many times. */
const MAX_PASSES = 4

/** An order in which to start brokers, with the total cost of all offline partitions under that order. */
interface StartOrder {
  readonly brokers: readonly number[]
  readonly cost: RecoveryCost
  /** Whether every order was tried. */
  readonly isExhaustive: boolean
}

/** The partitions that wait for the same brokers. Their cost depends only on the order among those brokers. */
interface Group {
  readonly brokers: readonly number[]
  readonly partitions: Map<ElectOrWaitCosts, number>
  readonly costs: Map<string, RecoveryCost>
}

/** What a partition costs if its brokers start in this order. */
type Price = (outlook: ElectOrWaitCosts, order: readonly number[]) => RecoveryCost

/**
 * Searches for the cheapest order in which to start `brokers`. Their given order is always a candidate, and wins a tie.
 * Only brokers that share an offline partition with another one are moved. For up to `MAX_BROKERS_TO_PERMUTE` of them,
 * every order is tried. For more, a local search is used, which can miss the cheapest order.
 * @param outlooks each distinct `ElectOrWaitCosts`, with the number of partitions that share it
 * @param first a broker that has to start first, whatever that costs
 */
export function cheapestStartOrder(
  outlooks: ReadonlyMap<ElectOrWaitCosts, number>,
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
  const costIn = ({ partitions, costs }: Group, order: readonly number[]): RecoveryCost => {
    const key = order.join()
    const cost =
      costs.get(key) ?? [...partitions].reduce((sum, [one, n]) => addCosts(sum, price(one, order), n), ZERO_COST)
    costs.set(key, cost)
    return cost
  }
  const priced = (order: readonly number[]): StartOrder => {
    let cost = ZERO_COST
    for (const group of groups.values()) cost = addCosts(cost, costIn(group, orderRestrictedTo(order, group.brokers)))
    return { brokers: order, cost, isExhaustive: true }
  }
  const shared = new Map<number, Group[]>()
  for (const group of groups.values()) {
    if (group.brokers.length > 1) for (const id of group.brokers) addTo(shared, id, group)
  }
  const given = first === null ? brokers : [first, ...brokers.filter((id) => id !== first)]
  const movable = given.filter((id) => id !== first && shared.has(id))
  if (movable.length <= MAX_BROKERS_TO_PERMUTE) {
    const placed = (order: readonly number[]): number[] => given.map((id) => order[movable.indexOf(id)] ?? id)
    return permutations(movable)
      .map((order) => priced(placed(order)))
      .reduce((best, other) => (isCheaper(other.cost, best.cost) ? other : best))
  }
  let order = given
  for (let pass = 0; pass < MAX_PASSES; pass += 1) {
    const before = order
    for (const id of movable) order = withBestPlace(order, id, shared.get(id) ?? [], costIn, first === null ? 0 : 1)
    if (order === before) break
  }
  return { ...priced(order), isExhaustive: false }
}

/** Restricts `order` to the members of `brokers`: [3, 1, 2] among [2, 3] is [3, 2]. */
export function orderRestrictedTo(order: readonly number[], brokers: readonly number[]): number[] {
  return order.filter((id) => brokers.includes(id))
}

function permutations(ids: readonly number[]): (readonly number[])[] {
  if (ids.length < 2) return [ids]
  return ids.flatMap((id, index) => permutations(ids.toSpliced(index, 1)).map((rest) => [id, ...rest]))
}

/**
 * Moves `broker` to its cheapest place in `order`, at index `earliest` or later. Moving it past another broker changes
 * only the cost of the groups that contain both brokers. A running sum of these changes gives the cost of every place.
 */
function withBestPlace(
  order: readonly number[],
  broker: number,
  groups: readonly Group[],
  costIn: (group: Group, order: readonly number[]) => RecoveryCost,
  earliest: number,
): readonly number[] {
  const present = order.indexOf(broker)
  const others = order.toSpliced(present, 1)
  const passing = new Map<number, RecoveryCost>()
  for (const group of groups) {
    const rest = orderRestrictedTo(others, group.brokers)
    const at = (place: number): RecoveryCost => costIn(group, rest.toSpliced(place, 0, broker))
    for (const [place, id] of rest.entries()) {
      passing.set(id, addCosts(addCosts(passing.get(id) ?? ZERO_COST, at(place + 1)), at(place), -1))
    }
  }
  const costs = [ZERO_COST]
  for (const id of others) costs.push(addCosts(costs.at(-1) ?? ZERO_COST, passing.get(id) ?? ZERO_COST))
  let best = present
  for (const [place, cost] of costs.entries()) {
    if (place >= earliest && isCheaper(cost, costs[best] ?? ZERO_COST)) best = place
  }
  return best === present ? order : others.toSpliced(best, 0, broker)
}

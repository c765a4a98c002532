import { addTo, countUp } from '../../lib/groups.js'
import { type Cost, FREE, isCheaper, plus } from './cost.js'
import type { Outlook } from './outlook.js'

/** Every order of this many brokers is tried. */
const ALL_ORDERS = 5
/** With more, each broker in turn moves to its best place, at most this many times. */
const PASSES = 4

/** An order of starts, with what all offline partitions cost under it. */
export interface StartOrder {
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

/** Splits a list into chunks of at most `size` items. An empty list yields none. */
export function* chunks<T>(items: readonly T[], size: number): Generator<readonly T[]> {
  for (let from = 0; from < items.length; from += size) yield items.slice(from, from + size)
}

/** Groups the items that are linked in either direction, directly or through others. */
export function linkedGroups<T>(items: readonly T[], isLinked: (from: T, to: T) => boolean): T[][] {
  let groups: T[][] = []
  for (const item of items) {
    const linked = groups.filter((group) => group.some((other) => isLinked(item, other) || isLinked(other, item)))
    groups = [...groups.filter((group) => !linked.includes(group)), [...linked.flat(), item]]
  }
  return groups
}

/** Adds an item to the group of that key. */
export function addTo<K, T>(groups: Map<K, T[]>, key: K, item: T): void {
  const group = groups.get(key)
  if (group === undefined) groups.set(key, [item])
  else group.push(item)
}

/** Adds `by` to the count of that key. */
export function countUp<K>(counts: Map<K, number>, key: K, by = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + by)
}

/**
 * All of `first`, then the items of `second` with new keys. `both` combines two of one key; by default the first stays.
 */
export function unionBy<K, T>(
  first: readonly T[],
  second: readonly T[],
  keyOf: (item: T) => K,
  both: (ofFirst: T, ofSecond: T) => T = (ofFirst) => ofFirst,
): T[] {
  const others = new Map(second.map((item) => [keyOf(item), item]))
  const known = new Set(first.map(keyOf))
  const combined = first.map((item) => {
    const other = others.get(keyOf(item))
    return other === undefined ? item : both(item, other)
  })
  return [...combined, ...second.filter((item) => !known.has(keyOf(item)))]
}

/** Binary search: the number of leading items that satisfy `isBefore`. */
export function countBefore<T>(sorted: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1
    const item = sorted[middle]
    if (item !== undefined && isBefore(item)) low = middle + 1
    else high = middle
  }
  return low
}

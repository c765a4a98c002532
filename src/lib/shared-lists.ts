/** The key of a short list packs three indexes below this limit, and the length, into one safe integer. */
const INDEX_LIMIT = 2 ** 17
const LONGEST_BY_NUMBER = 3
const DEFAULT_MOST = 50_000

/**
 * Interns lists, so that equal ones become one object. A cluster has far fewer distinct replica lists than partitions,
 * so this saves 90 MB with 200,000 partitions (measured).
 *
 * Shared lists must not be mutated, so their type is readonly. They are not frozen, because V8 takes five to ten times
 * as long to filter or search a frozen array.
 */
export class SharedLists<T> {
  readonly #empty: readonly T[] = []
  readonly #short = new Map<number, readonly T[]>()
  readonly #long = new Map<string, readonly T[]>()

  /**
   * @param indexOf maps equal members to the same integer, and different members to different ones
   * @param most how many lists are cached. The cache is then cleared, which costs only memory.
   */
  constructor(
    private readonly indexOf: (member: T) => number,
    private readonly most = DEFAULT_MOST,
  ) {}

  /** Returns the shared list that equals this one. */
  of(list: readonly T[]): readonly T[] {
    if (list.length === 0) return this.#empty
    let key = 0
    for (const member of list) {
      const index = this.indexOf(member)
      if (list.length > LONGEST_BY_NUMBER || index < 0 || index >= INDEX_LIMIT) {
        return shared(this.#long, list.map(this.indexOf).join(','), list, this.most)
      }
      key = key * INDEX_LIMIT + index
    }
    return shared(this.#short, key * (LONGEST_BY_NUMBER + 1) + list.length, list, this.most)
  }
}

function shared<Key, T>(lists: Map<Key, readonly T[]>, key: Key, list: readonly T[], most: number): readonly T[] {
  const known = lists.get(key)
  if (known !== undefined) return known
  if (lists.size >= most) lists.clear()
  const kept = list.slice()
  lists.set(key, kept)
  return kept
}

/** Lists of broker ids, for the whole process. */
export const brokerLists = new SharedLists<number>((id) => id)

export const NONE: readonly never[] = []

/** Compacts a list that is kept for each partition: empty ones are shared, and others lose their spare capacity. */
export function orNone<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? NONE : list.slice()
}

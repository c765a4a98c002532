import { SharedLists } from '../../lib/shared-lists.js'

const MAX_CACHED = 20_000

/**
 * Interns objects that the decisions of many partitions have in common, and lists of them. With 100,000 partitions such
 * objects are a third of the decisions' memory (measured). They are shared, so they must never be mutated. The cache is
 * cleared when it is full.
 */
export class SharedParts<Part extends object> {
  readonly #byKey = new Map<string, Part>()
  readonly #indexes = new Map<Part, number>()
  #lists = new SharedLists<Part>((part) => this.#indexOf(part))

  /** @param key must identify the result of `make` completely */
  of(key: string, make: () => Part): Part {
    const known = this.#byKey.get(key)
    if (known !== undefined) return known
    if (this.#byKey.size >= MAX_CACHED) this.#byKey.clear()
    const part = make()
    this.#byKey.set(key, part)
    return part
  }

  list(parts: readonly Part[]): readonly Part[] {
    if (this.#indexes.size >= MAX_CACHED) {
      // The indexes are about to be reused, so the lists that are keyed by the old ones must go too.
      this.#indexes.clear()
      this.#lists = new SharedLists<Part>((part) => this.#indexOf(part))
    }
    return this.#lists.of(parts)
  }

  #indexOf(part: Part): number {
    const known = this.#indexes.get(part)
    if (known !== undefined) return known
    const index = this.#indexes.size
    this.#indexes.set(part, index)
    return index
  }
}

const texts = new Map<string, string>()

/** Interns a string, so that equal texts are kept in memory once. */
export function sharedText(text: string): string {
  const known = texts.get(text)
  if (known !== undefined) return known
  if (texts.size >= MAX_CACHED) texts.clear()
  texts.set(text, text)
  return text
}

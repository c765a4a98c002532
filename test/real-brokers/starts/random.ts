import { createHash } from 'node:crypto'

/** Choices that a text determines. */
export class Random {
  #draws = 0

  constructor(private readonly seed: string) {}

  bytes(length: number): Buffer {
    return createHash('shake256', { outputLength: length })
      .update(`${this.seed} ${this.#draws++}`)
      .digest()
  }

  /** From 0 up to 1, which it never is. */
  share(): number {
    return this.bytes(4).readUInt32BE() / 2 ** 32
  }

  below(end: number): number {
    return Math.floor(this.share() * end)
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!
  }

  /** Draws a lot for each name, so that the choice stays the same when other items come or go. */
  pickByName<Item>(items: readonly Item[], nameOf: (item: Item) => string, weightOf = (_: Item) => 1): Item {
    const draw = this.#draws++
    const lots = items.map((item) => new Random(`${this.seed} ${draw} ${nameOf(item)}`).share() ** (1 / weightOf(item)))
    return items[lots.indexOf(Math.max(...lots))]!
  }
}

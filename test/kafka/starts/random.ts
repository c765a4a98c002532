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
}

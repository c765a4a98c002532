/** Iterates over a generator whose next item can be made early, at a moment that the consumer chooses. */
export class ReadAhead<Item> implements AsyncIterable<Item> {
  private ahead: Promise<IteratorResult<Item, void>> | null = null

  constructor(private readonly source: AsyncGenerator<Item, void, undefined>) {}

  /** Makes the next item and works on it. It never rejects: the iteration fails when it reaches that item. */
  async prepare(work: (item: Item) => void): Promise<void> {
    this.ahead ??= this.source.next().then((next) => {
      if (next.done !== true) work(next.value)
      return next
    })
    await this.ahead.catch(() => null)
  }

  [Symbol.asyncIterator](): AsyncIterator<Item, void> {
    return {
      next: () => {
        const next = this.ahead ?? this.source.next()
        this.ahead = null
        return next
      },
      return: () => this.source.return(),
    }
  }
}

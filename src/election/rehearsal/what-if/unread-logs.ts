import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import type { Scenario } from '../../../simulator/scenario.js'

interface Followed extends TopicPartition {
  readonly leader: number
  readonly isr: readonly number[]
}

const NONE: ReadonlySet<number> = new Set()

/** The logs of a copy whose content is an assumption, because the real ones could not be read. A log that is emptied, or copied from a known one, is known from then on. */
export class UnreadLogs {
  readonly #brokers: Map<string, ReadonlySet<number>>

  /** As the copy of this scenario begins. */
  constructor({ topics }: Pick<Scenario, 'topics'>) {
    this.#brokers = new Map(
      topics.flatMap(({ name, partitions = [] }) =>
        partitions.flatMap(({ partition, notRead }) =>
          notRead === undefined
            ? []
            : [[partitionName({ topic: name, partition }), new Set(Object.keys(notRead).map(Number))] as const],
        ),
      ),
    )
  }

  /** The brokers whose log of it is unknown. */
  of(partition: TopicPartition): ReadonlySet<number> {
    return this.#brokers.get(partitionName(partition)) ?? NONE
  }

  /**
   * Followers that have joined the ISR, or follow a new leader, hold what the leader holds.
   * @param emptied the broker whose disks were replaced in between; null: none
   */
  follow(was: Followed, now: Followed, emptied: number | null): void {
    const before = this.of(was)
    // Only an unread log makes others unknown.
    if (before.size === 0) return
    const unread = new Set(before)
    if (emptied !== null) unread.delete(emptied)
    if (now.leader >= 0) {
      const ledByUnread = unread.has(now.leader)
      const copied = now.isr.filter((id) => was.leader !== now.leader || !was.isr.includes(id))
      for (const id of copied) {
        if (ledByUnread) unread.add(id)
        else unread.delete(id)
      }
    }
    this.#brokers.set(partitionName(now), unread)
  }
}

import { isLateEnoughToBeEmptied } from '../../incident/detectors/led-to-read.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { LogStart } from '../../kafka/cluster/replica-log.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'

/** How long to wait for the leaders' answers. */
const ANSWER_MS = 5_000

/**
 * Reads and caches the log start of each leader that may have restarted since it first led. The start reveals a log
 * that Kafka has recreated empty, or a DeleteRecords that a kill has undone. Such a log cannot begin to lead without a
 * new leader epoch, so each leader is asked once in each epoch.
 */
export class LeaderStarts {
  readonly #known = new PartitionMap<LogStart & { readonly leaderEpoch: number; readonly topicId: string | null }>()

  /** Returns nothing while any partition is offline, because the requests would delay an election. */
  async read(
    cluster: Pick<Cluster, 'leaderStarts'>,
    { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  ): Promise<Pick<PartitionMap<LogStart>, 'get'>> {
    if (partitions.some(({ leader }) => leader === null)) return new PartitionMap()
    const unasked = partitions.filter((state) => {
      if (!isLateEnoughToBeEmptied(state.leaderEpoch)) return false
      const known = this.#known.get(state)
      return known?.leaderEpoch !== state.leaderEpoch || known.topicId !== state.topicId
    })
    const starts = unasked.length === 0 ? null : await cluster.leaderStarts(unasked, ANSWER_MS)
    for (const state of unasked) {
      const start = starts?.get(state)
      if (start === undefined) this.#known.delete(state)
      else this.#known.set(state, { ...start, leaderEpoch: state.leaderEpoch, topicId: state.topicId })
    }
    return this.#known
  }
}

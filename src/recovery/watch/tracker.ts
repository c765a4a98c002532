import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { sameEvidence, sameState } from '../../kafka/cluster/same-reads.js'
import type { ClusterSnapshot, PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { OfflinePartition, OfflineSince } from './outage.js'

/** An offline partition, with counters that show whether its logs are up to date. */
export interface Tracked extends TopicPartition {
  shown: OfflinePartition
  /** The logs as the brokers reported them, or null if they have not been read yet. */
  logs: PartitionEvidence | null
  /** Grows with each change after which its logs have to be read again. */
  version: number
  /** The version whose logs were read. */
  readVersion: number | null
}

/** What a snapshot has changed about the offline partitions. */
export interface Merged {
  readonly appeared: readonly TopicPartition[]
  readonly left: readonly TopicPartition[]
  readonly hasChanged: boolean
}

/** Follows the offline partitions through snapshots and log reads. Calls must not overlap. */
export class Tracker {
  #all: Tracked[] = []
  #listed: readonly OfflinePartition[] | null = null

  /** The offline partitions, sorted by topic and partition. */
  get all(): readonly Tracked[] {
    return this.#all
  }

  /** Returns the same list until a partition changes, so that callers can compare by identity. */
  listed(): readonly OfflinePartition[] {
    this.#listed ??= this.#all.map(({ shown }) => shown)
    return this.#listed
  }

  /** Applies a snapshot. @param brokers those whose state has changed, so that their logs must be read again */
  async merge(snapshot: ClusterSnapshot, brokers: readonly number[], since: OfflineSince): Promise<Merged> {
    const before = this.#all
    const all: Tracked[] = []
    const appeared: TopicPartition[] = []
    let next = 0
    let hasChanged = false
    await eachInSlices(snapshot.partitions, sharedSlices, 256, (state) => {
      if (state.leader !== null) return
      // Both lists are sorted alike, so an unchanged partition needs no search.
      const known = before[next]?.shown.state === state ? before[next] : findPartition(before, state)
      if (known === undefined) appeared.push({ topic: state.topic, partition: state.partition })
      else next += 1
      // A topic that was deleted and created again shares nothing with the old one.
      const tracked = known?.shown.state.topicId === state.topicId ? known : newlyTracked(state, since)
      all.push(tracked)
      hasChanged ||= tracked !== known
      if (tracked !== known) return
      if (sameState(tracked.shown.state, state) && !brokers.some((id) => state.replicas.includes(id))) return
      tracked.version += 1
      tracked.shown = { ...tracked.shown, state }
      hasChanged = true
    })
    const isAnyLeft = before.length + appeared.length > all.length
    const left = isAnyLeft ? before.filter((one) => findPartition(all, one) === undefined) : []
    this.#all = all
    if (hasChanged || isAnyLeft) this.#listed = null
    return {
      appeared,
      left: left.map(({ topic, partition }) => ({ topic, partition })),
      hasChanged: hasChanged || isAnyLeft,
    }
  }

  /** Takes the logs that were requested at `version`. @returns whether they need a new assessment */
  takeLogs(tracked: Tracked, version: number, logs: PartitionEvidence): boolean {
    const wasRead = tracked.readVersion === version
    const isSame = tracked.logs !== null && sameEvidence(tracked.logs, logs)
    if (wasRead && isSame) return false
    const isNewest = tracked.version === version
    if (!isSame) tracked.logs = logs
    if (wasRead) tracked.version += 1
    tracked.readVersion = isNewest ? tracked.version : version
    return true
  }

  /** The logs that are up to date, which an assessment need not read again. */
  currentLogs(): PartitionEvidence[] {
    return this.#all.flatMap(({ logs, version, readVersion }) => (logs !== null && readVersion === version ? logs : []))
  }
}

function newlyTracked(state: PartitionState, since: OfflineSince): Tracked {
  const { topic, partition } = state
  return { topic, partition, shown: { topic, partition, state, since }, logs: null, version: 0, readVersion: null }
}

import type { Assessment } from '../../assessment/assessment.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { sameEvidence, sameLogs, sameState } from '../../kafka/cluster/same-reads.js'
import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { OfflinePartition, OfflineSince, Outage } from './outage.js'

/** An offline partition, with counters that show whether its logs and its assessment are up to date. */
export interface Tracked extends TopicPartition {
  shown: OfflinePartition
  /** The logs as the brokers reported them, or null if they have not been read yet. */
  logs: PartitionEvidence | null
  /** Grows with each change after which its logs have to be read again. */
  version: number
  /** The version whose logs were read, and the one that was last given to an assessment. */
  readVersion: number | null
  assessedVersion: number | null
}

/** What a snapshot has changed about the offline partitions. */
export interface Merged {
  readonly appeared: readonly TopicPartition[]
  readonly left: readonly TopicPartition[]
  readonly hasChanged: boolean
}

type Listed = Pick<Outage, 'partitions' | 'notRead' | 'outdated'>

/** Follows the offline partitions through snapshots, log reads and assessments. Calls must not overlap. */
export class Tracker {
  #all: Tracked[] = []
  #listed: Listed | null = null

  /** The offline partitions, sorted by topic and partition. */
  get all(): readonly Tracked[] {
    return this.#all
  }

  /** Returns the same object until a partition changes, so that callers can compare by identity. */
  listed(): Listed {
    if (this.#listed !== null) return this.#listed
    const partitions = this.#all.map(({ shown }) => shown)
    const notRead = partitions.filter(({ evidence }) => evidence === null).length
    this.#listed = { partitions, notRead, outdated: partitions.filter(({ outdated }) => outdated).length }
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
      invalidate(tracked, state)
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
    if (wasRead) {
      invalidate(tracked, tracked.shown.state)
      this.#listed = null
    }
    tracked.readVersion = isNewest ? tracked.version : version
    return true
  }

  /** The logs that are up to date, for an assessment that begins now. */
  beginAssessment(): PartitionEvidence[] {
    const known: PartitionEvidence[] = []
    for (const tracked of this.#all) {
      tracked.assessedVersion = tracked.version
      if (tracked.logs !== null && tracked.readVersion === tracked.version) known.push(tracked.logs)
    }
    return known
  }

  /** Publishes the logs on which an assessment is based, and marks the partitions that have changed since. */
  async takeAssessed({ reading }: Assessment): Promise<void> {
    await eachInSlices(this.#all, sharedSlices, 256, (tracked) => {
      const { shown } = tracked
      const evidence = reading.logs.get(partitionName(shown))
      if (evidence?.state.leader !== null || evidence.state.topicId !== shown.state.topicId) return
      const outdated = tracked.assessedVersion !== tracked.version || !sameState(evidence.state, shown.state)
      if (outdated === shown.outdated && shown.evidence !== null && sameLogs(shown.evidence, evidence)) return
      tracked.shown = { ...shown, outdated, evidence }
      this.#listed = null
    })
  }
}

function newlyTracked(state: PartitionState, since: OfflineSince): Tracked {
  const { topic, partition } = state
  const shown = { topic, partition, state, since, evidence: null, outdated: false }
  return { topic, partition, shown, logs: null, version: 0, readVersion: null, assessedVersion: null }
}

function invalidate(tracked: Tracked, state: PartitionState): void {
  tracked.version += 1
  tracked.shown = { ...tracked.shown, state, outdated: tracked.shown.evidence !== null }
}

import { isDeepStrictEqual } from 'node:util'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from './replica-log.js'
import { byTopicPartition, type PartitionState } from './snapshot.js'

/** Whether two states agree in all that decisions depend on. Order counts, since the assignment's decides elections. */
export function sameState(a: PartitionState, b: PartitionState): boolean {
  return (
    a === b ||
    (a.leader === b.leader &&
      a.leaderEpoch === b.leaderEpoch &&
      a.topicId === b.topicId &&
      sameList(a.replicas, b.replicas) &&
      sameList(a.isr, b.isr) &&
      sameList(a.elr, b.elr) &&
      sameList(a.lastKnownElr, b.lastKnownElr) &&
      sameList(a.offlineReplicas, b.offlineReplicas))
  )
}

export function sameList<T>(
  a: readonly T[] | null,
  b: readonly T[] | null,
  isSame: (a: T, b: T) => boolean = Object.is,
): boolean {
  if (a === b) return true
  if (a === null || b === null || a.length !== b.length) return false
  return a.every((member, index) => isSame(member, b[index] as T))
}

/** A broker's log in an earlier reading. Undefined if it was not read, or if the topic has been created again since. */
export function logBefore(
  evidence: PartitionEvidence | undefined,
  { topicId }: PartitionState,
  broker: number,
): ReplicaLog | undefined {
  if (evidence === undefined || evidence.state.topicId !== topicId) return undefined
  const replica = evidence.replicas.find((one) => one.broker === broker)
  return replica?.kind === 'read' ? replica : undefined
}

export function sameMembers<T>(a: ReadonlySet<T>, b: ReadonlySet<T>): boolean {
  return a.size === b.size && [...a].every((member) => b.has(member))
}

export function sameEvidence(a: PartitionEvidence, b: PartitionEvidence): boolean {
  return (
    sameLogs(a, b) &&
    isDeepStrictEqual(a.standing, b.standing) &&
    isDeepStrictEqual(a.elsewhere, b.elsewhere) &&
    isDeepStrictEqual(a.committedEarlier, b.committedEarlier) &&
    isDeepStrictEqual(a.unknownOn, b.unknownOn) &&
    a.seemsUnwritten === b.seemsUnwritten
  )
}

/** Whether both have the same logs, or the same reasons for lacking them. The time of the reading does not matter. */
function sameLogs(a: PartitionEvidence, b: PartitionEvidence): boolean {
  return (
    sameState(a.state, b.state) &&
    (a.replicas === b.replicas ||
      (a.replicas.length === b.replicas.length &&
        a.replicas.every((replica, index) => sameRead(replica, b.replicas[index]))))
  )
}

export function sameRead(a: ReplicaRead, b: ReplicaRead | undefined): boolean {
  if (a === b) return true
  if (a.kind === 'read') return b?.kind === 'read' && sameLog(a, b)
  if (b?.kind !== 'notRead' || a.broker !== b.broker || a.cause !== b.cause || a.reason !== b.reason) return false
  return (
    sameIfAny(a.shown, b.shown) && sameIfAny(a.onDisk?.log, b.onDisk?.log) && a.onDisk?.isWhole === b.onDisk?.isWhole
  )
}

function sameIfAny(a: ReplicaLog | undefined, b: ReplicaLog | undefined): boolean {
  return a === undefined || b === undefined ? a === b : sameLog(a, b)
}

function sameLog(a: ReplicaLog, b: ReplicaLog): boolean {
  const { lastWrittenEpoch: last } = a
  const { lastWrittenEpoch: otherLast } = b
  return (
    a.broker === b.broker &&
    a.logStartOffset === b.logStartOffset &&
    a.logEndOffset === b.logEndOffset &&
    a.highWatermark === b.highWatermark &&
    a.sizeBytes === b.sizeBytes &&
    a.logDir === b.logDir &&
    a.epochCoverage === b.epochCoverage &&
    a.historyStart === b.historyStart &&
    a.hasMissingSegments === b.hasMissingSegments &&
    last.kind === otherLast.kind &&
    (last.kind !== 'epoch' || otherLast.kind !== 'epoch' || last.epoch === otherLast.epoch) &&
    sameEpochs(a.epochs, b.epochs)
  )
}

export function sameEpochs(a: ReplicaLog['epochs'], b: ReplicaLog['epochs']): boolean {
  if (a === b) return true
  return (
    a.length === b.length &&
    a.every((entry, index) => {
      const other = b[index]
      return entry === other || (other?.epoch === entry.epoch && other.startOffset === entry.startOffset)
    })
  )
}

/** Reuses the equal entries of another replica's epoch history. The histories mostly differ only at their end. */
export function sharedEpochs(epochs: ReplicaLog['epochs'], known: ReplicaLog['epochs']): ReplicaLog['epochs'] {
  if (sameEpochs(epochs, known)) return known
  return epochs.map((entry, index) => {
    const other = known[index]
    return other?.epoch === entry.epoch && other.startOffset === entry.startOffset ? other : entry
  })
}

/**
 * Returns `now` with each unchanged partition replaced by its object in `before`, so that it takes memory only once.
 * Returns `before` itself if nothing has changed. Both lists must be sorted by topic, then partition.
 */
export async function keepSame(
  before: readonly PartitionState[],
  now: readonly PartitionState[],
): Promise<readonly PartitionState[]> {
  const kept: PartitionState[] = []
  let next = 0
  let same = before.length === now.length
  await eachInSlices(now, sharedSlices, 64, (state) => {
    let known = before[next]
    while (known !== undefined && byTopicPartition(known, state) < 0) known = before[++next]
    const isKnown = known?.topic === state.topic && known.partition === state.partition
    if (known !== undefined && isKnown && sameState(known, state)) kept.push(known)
    else {
      kept.push(state)
      same = false
    }
  })
  return same ? before : kept
}

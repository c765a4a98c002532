import type { BrokerState, PartitionLeader, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import { type AffectedPartition, logOn } from './affected-partitions.js'
import type { Contents } from './contents.js'

/** How far one replica of the directory has come. */
export interface ReplicaProgress extends TopicPartition {
  /** noLeader: no one to copy from. givenUp: the same, and the operator wrote it off. away: its broker is. offline: on a failed directory. unread: one of the two logs was not read. */
  readonly state: 'inSync' | 'catchingUp' | 'leads' | 'noLeader' | 'givenUp' | 'away' | 'offline' | 'unread'
  readonly logEndOffset: number | null
  readonly leader: PartitionLeader
  readonly leaderEndOffset: number | null
  /** Offsets per second since the reading before; null: nothing to compare with. */
  readonly offsetsPerSecond: number | null
  /** At that rate; null: not known, or not getting nearer. */
  readonly remainingMs: number | null
}

/** The way back of a broker and its directory, at one moment. */
export interface ReturnProgress {
  readonly at: Date
  readonly broker: BrokerState
  /** Null: not reported, or not in the broker's answer any more. */
  readonly directory: 'online' | 'offline' | 'unknown' | 'missing' | null
  /** By topic, then partition. */
  readonly replicas: readonly ReplicaProgress[]
  readonly inSync: number
  /** Nothing is left to wait for: every replica is in sync again, wherever its broker keeps it now, or was written off. */
  readonly done: boolean
}

/** Those that were written off and have no leader: nothing to wait for, and nothing that is back. */
export function writtenOffIn({ replicas }: ReturnProgress): readonly ReplicaProgress[] {
  return replicas.filter(({ state }) => state === 'givenUp')
}

/** `previous`: of the reading before, for rates. */
export function returnProgress(
  { reading }: Assessment,
  { directory: { broker, dir, standing }, held }: Pick<Contents, 'directory' | 'held'>,
  affected: readonly AffectedPartition[],
  previous: ReturnProgress | null,
  writtenOff: ReadonlySet<string>,
): ReturnProgress {
  const at = reading.snapshot.readAt
  const brokerState = reading.planning.brokers.get(broker) ?? 'down'
  const directory = dir?.state ?? (standing.kind === 'missing' ? 'missing' : null)
  const before = new Map(previous?.replicas.map((one) => [partitionName(one), one]))
  const elapsedMs = at.getTime() - (previous?.at ?? at).getTime()
  const replicas = affected.map(({ state, evidence }): ReplicaProgress => {
    const { topic, partition, leader } = state
    const name = partitionName(state)
    const logEndOffset = logOn(evidence, broker)?.logEndOffset ?? null
    const leaderEndOffset = typeof leader === 'number' ? (logOn(evidence, leader)?.logEndOffset ?? null) : null
    const stateOf = (): ReplicaProgress['state'] => {
      if (brokerState !== 'up') return 'away'
      if (leader !== null && state.isr.includes(broker)) return leader === broker ? 'leads' : 'inSync'
      if (state.offlineReplicas.includes(broker)) return 'offline'
      if (leader === null) return writtenOff.has(name) ? 'givenUp' : 'noLeader'
      return logEndOffset === null || leaderEndOffset === null ? 'unread' : 'catchingUp'
    }
    const rate = rateOf(before.get(name) ?? null, logEndOffset, leaderEndOffset, elapsedMs)
    return { topic, partition, state: stateOf(), logEndOffset, leader, leaderEndOffset, ...rate }
  })
  const isBack = brokerState === 'up' && (directory === 'online' || directory === 'missing')
  const done = isBack && held.source !== 'unknown' && replicas.every((one) => isInSync(one) || one.state === 'givenUp')
  return { at, broker: brokerState, directory, replicas, inSync: replicas.filter(isInSync).length, done }
}

export function isInSync({ state }: ReplicaProgress): boolean {
  return state === 'inSync' || state === 'leads'
}

function rateOf(
  earlier: ReplicaProgress | null,
  end: number | null,
  leaderEnd: number | null,
  elapsedMs: number,
): Pick<ReplicaProgress, 'offsetsPerSecond' | 'remainingMs'> {
  const unknown = { offsetsPerSecond: null, remainingMs: null }
  if (earlier?.logEndOffset == null || end === null || elapsedMs <= 0) return unknown
  // A log that was cut in the meantime has no rate.
  if (end < earlier.logEndOffset) return unknown
  const offsetsPerSecond = ((end - earlier.logEndOffset) * 1000) / elapsedMs
  if (leaderEnd === null) return { offsetsPerSecond, remainingMs: null }
  const gap = Math.max(0, leaderEnd - end)
  // The leader may be written to meanwhile: what counts is how fast the gap closes.
  const gapBefore = earlier.leaderEndOffset === null ? null : earlier.leaderEndOffset - earlier.logEndOffset
  const closing = gapBefore === null ? offsetsPerSecond : ((gapBefore - gap) * 1000) / elapsedMs
  return { offsetsPerSecond, remainingMs: gap === 0 ? 0 : closing > 0 ? (gap * 1000) / closing : null }
}

/** Log end against the leader's, 0 to 1; null: one of them is not known. */
export function shareCaughtUp({ logEndOffset, leaderEndOffset }: ReplicaProgress): number | null {
  if (logEndOffset === null || leaderEndOffset === null) return null
  return leaderEndOffset === 0 ? 1 : Math.min(1, logEndOffset / leaderEndOffset)
}

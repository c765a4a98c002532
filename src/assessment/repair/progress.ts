import { type PartitionEvidence, reportedLog } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  type PartitionLeader,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { HeldPartitions } from './held-partitions.js'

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

/** `evidences`: of the held partitions that are not in sync, at least. `previous`: the reading before this one. Pure. */
export function returnProgress(
  broker: number,
  path: string,
  snapshot: ClusterSnapshot,
  held: HeldPartitions,
  evidences: readonly PartitionEvidence[],
  previous: ReturnProgress | null,
  writtenOff: ReadonlySet<string>,
): ReturnProgress {
  const brokerState = snapshot.brokers.find(({ id }) => id === broker)?.state ?? 'down'
  const reported = (snapshot.logDirs ?? []).filter((dir) => dir.broker === broker)
  const here = reported.find((dir) => dir.path === path)
  const directory = reported.length === 0 ? null : (here?.state ?? 'missing')
  const read = new Map(evidences.map((evidence) => [partitionName(evidence.state), evidence]))
  const before = new Map((previous?.replicas ?? []).map((one) => [partitionName(one), one]))
  const elapsedMs = previous === null ? 0 : snapshot.readAt.getTime() - previous.at.getTime()
  const replicas = held.partitions.map((state): ReplicaProgress => {
    const { topic, partition, leader } = state
    const evidence = read.get(partitionName(state)) ?? null
    const logEndOffset = endOf(evidence, broker)
    const leaderEndOffset = typeof leader === 'number' ? endOf(evidence, leader) : null
    const earlier = before.get(partitionName(state)) ?? null
    const inSync = leader !== null && state.isr.includes(broker) && brokerState === 'up'
    const stateNow =
      brokerState !== 'up'
        ? 'away'
        : inSync
          ? leader === broker
            ? 'leads'
            : 'inSync'
          : state.offlineReplicas.includes(broker)
            ? 'offline'
            : leader === null
              ? writtenOff.has(partitionName(state))
                ? 'givenUp'
                : 'noLeader'
              : logEndOffset === null || leaderEndOffset === null
                ? 'unread'
                : 'catchingUp'
    return {
      topic,
      partition,
      state: stateNow,
      logEndOffset,
      leader,
      leaderEndOffset,
      ...rateOf(earlier, logEndOffset, leaderEndOffset, elapsedMs),
    }
  })
  const inSync = replicas.filter(({ state }) => state === 'inSync' || state === 'leads').length
  const back = brokerState === 'up' && (directory === 'online' || directory === 'missing')
  return {
    at: snapshot.readAt,
    broker: brokerState,
    directory,
    replicas,
    inSync,
    done: back && held.source !== 'unknown' && replicas.every(({ state }) => DONE.has(state)),
  }
}

const DONE: ReadonlySet<ReplicaProgress['state']> = new Set(['inSync', 'leads', 'givenUp'])

function endOf(evidence: PartitionEvidence | null, broker: number): number | null {
  return reportedLog(evidence?.replicas.find((one) => one.broker === broker))?.logEndOffset ?? null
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

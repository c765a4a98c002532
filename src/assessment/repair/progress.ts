import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { type BrokerState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'

/** A replica that is not in sync. Null stands for what was not read, or has no earlier reading to compare with. */
export interface ReplicaProgress extends TopicPartition {
  readonly hasLeader: boolean
  readonly logEndOffset: number | null
  readonly leaderEndOffset: number | null
  /** The time to catch up, at the rate at which the lag has shrunk since the previous reading. */
  readonly remainingMs: number | null
}

/** How far a restarted broker has caught up, as of one reading. */
export interface ReturnProgress {
  readonly at: Date
  readonly brokerState: BrokerState
  readonly inSync: number
  readonly behind: readonly ReplicaProgress[]
  /** Whether the broker is up, reports its directories as good, and has caught up with every leader. */
  readonly done: boolean
}

/** Measures a broker's return. The assessment must include its log directories. `previous` is used to compute rates. */
export function returnProgress(
  { reading }: Assessment,
  broker: number,
  previous: ReturnProgress | null,
): ReturnProgress {
  const { snapshot, planning, directories } = reading
  const at = snapshot.readAt
  const before = new Map(previous?.behind.map((replica) => [partitionName(replica), replica]))
  const elapsedMs = at.getTime() - (previous?.at ?? at).getTime()
  const own = snapshot.partitions.filter(({ replicas }) => replicas.includes(broker))
  const behind = own.flatMap((state): ReplicaProgress | [] => {
    const { topic, partition, leader } = state
    if (leader !== null && state.isr.includes(broker)) return []
    const endOn = (id: typeof leader): number | null =>
      reportedLog(directories?.ledLogs.get(state)?.replicas.find((log) => log.broker === id))?.logEndOffset ?? null
    const ends = { logEndOffset: endOn(broker), leaderEndOffset: endOn(leader) }
    const [gap, gapBefore] = [gapOf(ends), gapOf(before.get(partitionName(state)))]
    const isClosing = gap !== null && gapBefore !== null && gap < gapBefore
    const remainingMs = isClosing ? (gap * elapsedMs) / (gapBefore - gap) : null
    return { topic, partition, hasLeader: leader !== null, ...ends, remainingMs }
  })
  const brokerState = planning.brokers.get(broker) ?? 'down'
  const areGood = directories?.all.every(({ standing }) => standing.kind === 'online' || standing.kind === 'missing')
  const done = brokerState === 'up' && areGood === true && behind.every(({ hasLeader }) => !hasLeader)
  return { at, brokerState, inSync: own.length - behind.length, behind, done }
}

function gapOf(ends: Pick<ReplicaProgress, 'logEndOffset' | 'leaderEndOffset'> | undefined): number | null {
  if (ends?.logEndOffset == null || ends.leaderEndOffset === null) return null
  return Math.max(0, ends.leaderEndOffset - ends.logEndOffset)
}

import type { PartitionEvidence, ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'

export const CONTEXT = planningContext(
  new Map([
    [1, 'down'],
    [2, 'up'],
  ]),
)

/** A log of epoch 3 whose records are all committed. */
export function logTo(broker: number, logEndOffset: number, logStartOffset = 0): ReplicaLog {
  const epochs: [number, number][] = [[3, logStartOffset]]
  return replicaLog(broker, { logStartOffset, logEndOffset, epochs, highWatermark: logEndOffset })
}

/** Broker 1 led last and is down. Broker 2 has `live`. */
export function outage(changes: Partial<PartitionState> = {}, live = logTo(2, 80)): PartitionEvidence {
  const roles = { isr: [], elr: [1], lastKnownElr: [1], offlineReplicas: [1] }
  const name = { topic: 'a', topicId: 'id', partition: 0 }
  const state = { ...name, leader: null, leaderEpoch: 4, replicas: [1, 2], ...roles, ...changes }
  return { state, replicas: [notRead(1, 'down'), live], readAt: new Date(0) }
}

/** The same with the log on broker 1's disk. */
export function withDisk(log: ReplicaLog, isWhole = true, evidence = outage()): PartitionEvidence {
  return { ...evidence, replicas: [{ ...notRead(1, 'down'), onDisk: { log, isWhole } }, ...evidence.replicas.slice(1)] }
}

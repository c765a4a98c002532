import type { Cluster } from '../../../src/cluster/cluster.js'
import { partitionName, type TopicPartition } from '../../../src/cluster/snapshot.js'
import { systemClock } from '../../../src/lib/clock.js'
import { runPlan } from '../../../src/recovery/apply/apply-plan.js'
import type { ClusterToRecover } from '../../../src/recovery/apply/ports.js'
import type { RecoveryPlan } from '../../../src/recovery/planning/plan.js'
import { planPartitions } from '../../../src/recovery/use-cases/plan-recovery.js'
import { FakeProcesses, MemoryStorage } from '../journal/memory-storage.js'
import { OPTIONS } from './recovery-bench.js'

/** Plans one partition with a leader chosen by hand. */
export async function planChosen(cluster: Cluster, partition: TopicPartition, leader: number): Promise<RecoveryPlan> {
  const choices = new Map([[partitionName(partition), { designatedLeader: leader, by: 'hand' } as const]])
  const options = { method: 'auto', strategy: 'rank', accepted: new Set<never>(), durationMs: 10_000, choices } as const
  return (await planPartitions(cluster, { kind: 'named', partitions: [partition] }, options)).plan
}

export function applyPlan(
  cluster: ClusterToRecover,
  plan: RecoveryPlan,
  { mode = 'kraft', storage = new MemoryStorage() }: { mode?: 'kraft' | 'zookeeper'; storage?: MemoryStorage } = {},
): ReturnType<typeof runPlan> {
  const ports = { journals: { storage, processes: new FakeProcesses() }, clock: systemClock }
  return runPlan(cluster, plan, ports, { ...OPTIONS, mode }, () => {})
}

import type { Plan } from '../../../src/assessment/plan/plan.js'
import { runPlan } from '../../../src/election/apply/apply-plan.js'
import type { ClusterToRecover } from '../../../src/election/apply/ports.js'
import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { partitionName, type TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import { systemClock } from '../../../src/lib/clock.js'
import { planRecovery } from '../../read-status.js'
import { FakeProcesses, MemoryStorage } from '../journal/memory-storage.js'
import { OPTIONS } from './recovery-bench.js'

/** Plans one partition with a leader chosen by hand. */
export async function planChosen(cluster: Cluster, partition: TopicPartition, leader: number): Promise<Plan> {
  const choices = new Map([[partitionName(partition), { designatedLeader: leader, by: 'hand' } as const]])
  const options = { method: 'auto', strategy: 'rank', accepted: new Set<never>(), durationMs: 10_000, choices } as const
  return (await planRecovery(cluster, { kind: 'named', partitions: [partition] }, options)).plan
}

export function applyPlan(
  cluster: ClusterToRecover,
  plan: Plan,
  { mode = 'kraft', storage = new MemoryStorage() }: { mode?: 'kraft' | 'zookeeper'; storage?: MemoryStorage } = {},
): ReturnType<typeof runPlan> {
  const ports = { journals: { storage, processes: new FakeProcesses() }, clock: systemClock }
  return runPlan(cluster, plan, ports, { ...OPTIONS, mode }, () => {})
}

import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { lastLeader, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { Alarm } from './alarm.js'
import { firstEpoch, heldByOthers, type LogsOfReading, leaderLog, readLog } from './held-logs.js'
import type { HeldLog } from './seen-partition.js'
import { furthestHeld } from './wiped-partition.js'

/** What a reading shows of emptied logs. */
export interface ShownEmpty {
  readonly alarms: readonly Alarm[]
  /** Partitions whose leader, or last leader where they have none, may have been emptied. */
  readonly doubtful: readonly TopicPartition[]
}

export interface Sighting {
  readonly broker: number
  readonly partition: TopicPartition
  /** Of the first record that was written since; null: the log is empty. */
  readonly leaderEpoch: number | null
  readonly logDir: string | null
  readonly held: readonly HeldLog[]
  readonly unsure?: true
}

/**
 * What alarms show empty, with what follows an emptied leader; what may be so (`doubtful`); and every log without a record of a partition
 * without a leader of which others hold some: another role, or the next election, makes that as dangerous.
 */
export function sightings(
  alarms: readonly Alarm[],
  doubtful: readonly TopicPartition[],
  { evidenceOf, offline }: LogsOfReading,
): Sighting[] {
  const found: Sighting[] = []
  const known = new Set<string>()
  const add = (sighting: Sighting) => {
    const name = `${sighting.broker} ${partitionName(sighting.partition)}`
    if (!known.has(name)) found.push(sighting)
    known.add(name)
  }
  for (const { code, broker, partitions } of alarms) {
    if (broker === null || !EMPTIED.has(code)) continue
    for (const partition of partitions) {
      const evidence = evidenceOf(partition)
      const log = readLog(broker, evidence)
      if (code !== 'emptyLogLeads' && (log === null ? code === 'shorterLogMayLead' : !isEmptyLog(log))) continue
      add(sightingOf(broker, partition, log, evidence))
      if (code === 'emptyLogLeads') for (const one of followersOf(broker, partition, evidence)) add(one)
    }
  }
  for (const partition of doubtful) {
    const evidence = evidenceOf(partition)
    if (evidence === undefined) continue
    const log =
      evidence.state.leader === null
        ? readLog(lastLeader(evidence.state) ?? -1, evidence)
        : leaderLog(evidence.state, evidence)
    if (log === null) continue
    add({ ...sightingOf(log.broker, partition, log, evidence), unsure: true })
    for (const one of followersOf(log.broker, partition, evidence)) add({ ...one, unsure: true })
  }
  for (const evidence of offline()) {
    const { topic, partition } = evidence.state
    for (const log of evidence.replicas) {
      if (log.kind !== 'read' || log.logEndOffset > 0) continue
      const sighting = sightingOf(log.broker, { topic, partition }, log, evidence)
      if (furthestHeld(sighting) > 0) add(sighting)
    }
  }
  return found
}

function sightingOf(
  broker: number,
  partition: TopicPartition,
  log: ReplicaLog | null,
  evidence: PartitionEvidence | undefined,
): Sighting {
  const leaderEpoch = firstEpoch(log)
  return {
    broker,
    partition,
    leaderEpoch,
    logDir: log?.logDir ?? null,
    held: heldByOthers(broker, evidence, leaderEpoch),
  }
}

/** Replicas in sync with an emptied leader have its log, and no other. */
function followersOf(leader: number, partition: TopicPartition, evidence: PartitionEvidence | undefined): Sighting[] {
  if (evidence === undefined) return []
  return evidence.replicas.flatMap((log) => {
    if (log.kind !== 'read' || log.broker === leader || !evidence.state.isr.includes(log.broker)) return []
    return [{ broker: log.broker, partition, leaderEpoch: firstEpoch(log), logDir: log.logDir, held: [] }]
  })
}

const EMPTIED: ReadonlySet<Alarm['code']> = new Set(['emptyLogMayLead', 'shorterLogMayLead', 'emptyLogLeads'])

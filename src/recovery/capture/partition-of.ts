import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import type { Scenario } from '../../simulator/scenario.js'
import type { ScenarioDirectories } from './directories.js'

type Partition = NonNullable<Scenario['topics'][number]['partitions']>[number]
type Log = NonNullable<Partition['logs']>[string]

/** Memoizes `copy`. A reading shares one object among equal lists, and the scenario keeps that sharing. */
function copier<From extends object, To>(copy: (list: From) => To): (list: From) => To {
  const copies = new Map<From, To>()
  return (list) => {
    const made = copies.get(list) ?? copy(list)
    copies.set(list, made)
    return made
  }
}

/** Converts the partitions of one topic to the scenario's format. */
export function scenarioPartitions(
  evidences: readonly PartitionEvidence[],
  directories: ScenarioDirectories,
  reassigning: ReadonlySet<string>,
): Partition[] {
  const idsOf = copier((ids: readonly number[]) => [...ids])
  const epochsOf = copier((epochs: ReplicaLog['epochs']) =>
    epochs.map(({ epoch, startOffset }): [number, number] => [epoch, startOffset]),
  )
  return evidences.map((evidence) => scenarioPartition(evidence, directories, reassigning, { idsOf, epochsOf }))
}

interface Copiers {
  readonly idsOf: (ids: readonly number[]) => number[]
  readonly epochsOf: (epochs: ReplicaLog['epochs']) => [number, number][]
}

/**
 * Converts one partition and the logs that were read. That includes a fenced broker's log, which is valid although an
 * election cannot rely on it.
 */
function scenarioPartition(
  { state, replicas }: PartitionEvidence,
  directories: ScenarioDirectories,
  reassigning: ReadonlySet<string>,
  { idsOf, epochsOf }: Copiers,
): Partition {
  const logs: Record<string, Log> = {}
  const notRead: Record<string, string> = {}
  let leaderEpoch = state.leaderEpoch
  for (const replica of replicas) {
    const log = reportedLog(replica)
    const logDir = directories.placeOf(state, replica)
    if (log === undefined) {
      notRead[replica.broker] = logDir
      continue
    }
    logs[replica.broker] = scenarioLog(log, logDir, epochsOf(log.epochs))
    // The log was read just after the metadata, so the partition may have got a new leader in between.
    leaderEpoch = Math.max(leaderEpoch, log.epochs.at(-1)?.epoch ?? 0)
  }
  const leader = leaderOf(state)
  return {
    partition: state.partition,
    assignment: idsOf(state.replicas),
    leader,
    leaderEpoch,
    isr: leader < 0 || state.isr.includes(leader) ? idsOf(state.isr) : [leader, ...state.isr],
    ...(state.elr === null || state.elr.length === 0 ? {} : { elr: idsOf(state.elr) }),
    ...(state.lastKnownElr === null || state.lastKnownElr.length === 0
      ? {}
      : { lastKnownElr: idsOf(state.lastKnownElr) }),
    logs,
    ...(Object.keys(notRead).length === 0 ? {} : { notRead }),
    ...(reassigning.has(partitionName(state)) ? { reassigning: true } : {}),
  }
}

/**
 * Returns the leader's id, or -1 if there is none. Metadata does not name a leader that has no address on this
 * listener, but lists it as an offline replica. So it is taken to be the ISR member that is listed as offline.
 */
function leaderOf({ leader, isr, offlineReplicas }: PartitionState): number {
  if (leader !== 'notOnListener') return leader ?? -1
  return isr.find((id) => offlineReplicas.includes(id)) ?? isr[0] ?? -1
}

function scenarioLog(
  { logStartOffset, logEndOffset, highWatermark, sizeBytes }: ReplicaLog,
  logDir: string,
  epochs: [number, number][],
): Log {
  return {
    logDir,
    logStartOffset,
    logEndOffset,
    epochs,
    // If the high watermark is unknown, nothing is known to be committed. It is read just after the log end offset, so
    // it may exceed that offset.
    highWatermark: Math.min(highWatermark ?? 0, logEndOffset),
    ...(sizeBytes === null ? {} : { sizeBytes }),
  }
}

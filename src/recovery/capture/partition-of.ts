import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import type { Scenario } from '../../simulator/scenario.js'
import type { ScenarioDirectories } from './directories.js'

type Partition = NonNullable<Scenario['topics'][number]['partitions']>[number]
type Log = NonNullable<Partition['logs']>[string]

/** Equal lists of a reading are one object (docs/architecture.md), and so are their copies: a copy of the cluster keeps them. */
function copier<From extends object, To>(copy: (list: From) => To): (list: From) => To {
  const copies = new Map<From, To>()
  return (list) => {
    const made = copies.get(list) ?? copy(list)
    copies.set(list, made)
    return made
  }
}

/** The partitions of one topic. */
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

/** One partition with the logs that were read. A fenced broker's log is one of them: only an election may not count on it. */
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
    // Read a moment later than the state: the partition may have got a new leader in between.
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

/** -1: none. Of a leader without an address on this listener only its ISR is known: the metadata lists it as offline there. */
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
    // Unknown: nothing is known to be committed. Read a moment later than the log end it may lie above it.
    highWatermark: Math.min(highWatermark ?? 0, logEndOffset),
    ...(sizeBytes === null ? {} : { sizeBytes }),
  }
}

import { groupBrokersByDeclaration } from '../../incident/detectors/declarations.js'
import { unavailableReplicasOf } from '../../incident/detectors/led-to-read.js'
import { type Incident, logsSeenIn } from '../../incident/state/progress.js'
import {
  type ClusterSnapshot,
  isUnderReplicated,
  type PartitionState,
  partitionName,
  passedOverIn,
} from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { isUnderFirstLeader } from '../../kafka/replication/truncation.js'
import type { LogStartLookup } from './leader-starts.js'

/**
 * Selects the online partitions whose logs have to be read: those that may have lost records since the stored incident
 * state last saw them, those that may lose records when a replica follows its leader again, and those that may serve
 * deleted records. A broker is declared emptied if the operator has said that it lost its disks.
 */
export function onlinePartitionsToRead(
  snapshot: ClusterSnapshot,
  { remembered, progress }: Incident,
  startOf?: LogStartLookup,
): PartitionState[] {
  const { brokers } = clusterContext(snapshot)
  const watched = new Map(progress.partitions.map((partition) => [partitionName(partition), partition]))
  const { emptied } = groupBrokersByDeclaration(remembered.declarations)
  const wasAwayEmptied = new Set(
    progress.brokers.flatMap(({ id, state }) => (state !== 'up' && emptied.has(id) ? id : [])),
  )

  // In ZooKeeper mode, no partition is known until a broker runs. A partition that the incident state has not seen is
  // therefore suspect if all of its brokers were down and declared emptied.
  const mayHaveLost = (state: PartitionState): boolean => {
    const known = watched.size === 0 ? undefined : watched.get(partitionName(state))
    return known === undefined
      ? state.replicas.every((id) => wasAwayEmptied.has(id))
      : logsSeenIn(known).length > 0 || known.state?.leaderEpoch !== state.leaderEpoch
  }
  // Records are at risk in four cases. An unavailable replica is only fenced, so its log can still be read. The leader
  // is alone in the ISR, and could return with a shorter log. An unclean election has passed over an offline replica,
  // which will truncate when it returns. Or a running replica is out of sync, and may not have reached its new leader.
  const mayLose = (state: PartitionState): boolean => {
    if (!isUnderReplicated(state)) return false
    const away = unavailableReplicasOf(state, brokers)
    return (
      (away.length > 0 && (state.isr.length === 1 || away.some((id) => brokers.get(id) === 'fenced'))) ||
      passedOverIn(snapshot, state).length > 0 ||
      (!isUnderFirstLeader(state) && state.replicas.some((id) => !state.isr.includes(id) && !away.includes(id)))
    )
  }
  // If a kill has undone a DeleteRecords, the leader's epoch history does not reach back to its log start.
  const mayServeDeleted = (state: PartitionState): boolean => startOf?.(state)?.epoch === null
  return snapshot.partitions.filter(
    (state) => state.leader !== null && (mayHaveLost(state) || mayLose(state) || mayServeDeleted(state)),
  )
}

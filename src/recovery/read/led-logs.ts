import { groupBrokersByDeclaration } from '../../incident/detectors/declarations.js'
import { unavailableReplicasOf } from '../../incident/detectors/led-to-read.js'
import type { Incident } from '../../incident/state/record.js'
import type { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { LogStart } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, type PartitionState, partitionName, passedOverIn } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'

/**
 * The partitions with a leader whose logs are read: those that may have lost records since the incident state last saw
 * them, those that may lose records when an unavailable replica returns, and those that may serve deleted records.
 */
export function ledToRead(
  snapshot: ClusterSnapshot,
  { remembered, progress }: Incident,
  starts?: Pick<PartitionMap<LogStart>, 'get'>,
): PartitionState[] {
  const { brokers } = clusterContext(snapshot)
  const watched = new Map(progress.partitions.map((partition) => [partitionName(partition), partition]))
  const { emptied } = groupBrokersByDeclaration(remembered.declarations)
  const wasAwayEmptied = new Set(
    progress.brokers.flatMap(({ id, state }) => (state !== 'up' && emptied.has(id) ? id : [])),
  )

  // In ZooKeeper mode no partition is known until a broker runs. Only its brokers' past then shows that it is not healthy.
  const mayHaveLost = (state: PartitionState): boolean => {
    const known = watched.size === 0 ? undefined : watched.get(partitionName(state))
    return known === undefined
      ? state.replicas.every((id) => wasAwayEmptied.has(id))
      : known.logs.length > 0 || known.state?.leaderEpoch !== state.leaderEpoch
  }
  // A fenced replica can still be read, a lone leader could come back shorter, and a replica that was passed over is truncated.
  const mayLose = (state: PartitionState): boolean => {
    if (state.isr.length === state.replicas.length) return false
    const away = unavailableReplicasOf(state, brokers)
    return (
      (away.length > 0 && (state.isr.length === 1 || away.some((id) => brokers.get(id) === 'fenced'))) ||
      passedOverIn(snapshot, state).length > 0
    )
  }
  // A deletion that a kill has undone leaves an epoch history that does not reach back to the log start.
  const mayServeDeleted = (state: PartitionState): boolean => starts?.get(state)?.epoch === null
  return snapshot.partitions.filter(
    (state) => state.leader !== null && (mayHaveLost(state) || mayLose(state) || mayServeDeleted(state)),
  )
}

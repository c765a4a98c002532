import type { BrokerConnection } from '../protocol/transport/connection.js'
import type { ReplicaLogResults } from './log-reading.js'
import { byPartition, PartitionMap } from './partition-map.js'
import type { PartitionEvidence } from './replica-log.js'
import { sameState } from './same-reads.js'
import type { LogDir, PartitionState } from './snapshot.js'

/**
 * The logs of offline partitions as they were last read, so that a reading can leave out those that cannot have changed.
 *
 * A log is unchanged if three things hold. Its partition has had no leader since, which the leader epoch shows. Its
 * broker has not restarted, which an unbroken connection shows. And the broker reports the same directory and size,
 * because retention needs no leader. Example: broker 2 is outside the ISR, and restarts with an older backup of equal
 * size. No epoch changes, but its connection is a new one, so all its logs are read again.
 */
export class KeptLogs {
  #evidences = new PartitionMap<PartitionEvidence>()
  #connections: ReadonlyMap<number, BrokerConnection> = new Map()

  /** @param connections by broker: the one that was open before its logs were read. Other brokers' logs are not reused. */
  keep(evidences: readonly PartitionEvidence[], connections: ReadonlyMap<number, BrokerConnection>): void {
    this.#evidences = byPartition(evidences)
    this.#connections = connections
  }

  /**
   * The logs of a broker that are proven to be as they were read.
   * @param dirs what the broker has just reported of the offline partitions
   */
  unchangedOn(
    broker: number,
    connection: BrokerConnection,
    partitions: readonly PartitionState[],
    dirs: readonly LogDir[],
  ): ReplicaLogResults {
    const unchanged: ReplicaLogResults = new PartitionMap()
    if (this.#connections.get(broker) !== connection) return unchanged
    const leaderless = new PartitionMap<PartitionState>()
    for (const state of partitions) if (state.leader === null && state.leaderEpoch >= 0) leaderless.set(state, state)
    for (const { path, replicas } of dirs) {
      for (const placed of replicas ?? []) {
        const [state, kept] = [leaderless.get(placed), this.#evidences.get(placed)]
        if (placed.isFuture || state === undefined || kept === undefined || !sameState(kept.state, state)) continue
        const log = kept.replicas.find((replica) => replica.broker === broker)
        // The search for the missing epochs of a partial history may succeed at the next reading.
        if (log?.kind !== 'read' || log.epochCoverage === 'partial') continue
        if (log.logDir === path && log.sizeBytes === placed.sizeBytes) unchanged.set(state, { ...log })
      }
    }
    return unchanged
  }
}

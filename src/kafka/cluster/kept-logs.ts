import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { BrokerConnection } from '../protocol/transport/connection.js'
import type { ReplicaLogResults } from './log-reading.js'
import { byPartitionInSlices, PartitionMap } from './partition-map.js'
import { replicaDirsAndSizes } from './replica-dirs.js'
import type { PartitionEvidence } from './replica-log.js'
import { logBefore, sameState } from './same-reads.js'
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
  #evidences: readonly PartitionEvidence[] = []
  #connections: ReadonlyMap<number, BrokerConnection> = new Map()
  /** The index is built at the first reuse, since most readings are followed by none. */
  #index: Promise<PartitionMap<PartitionEvidence>> | null = null

  /** @param connections by broker: the one that was open before its logs were read. Other brokers' logs are not reused. */
  keep(evidences: readonly PartitionEvidence[], connections: ReadonlyMap<number, BrokerConnection>): void {
    this.#evidences = evidences
    this.#connections = connections
    this.#index = null
  }

  /**
   * The logs of a broker that are proven to be as they were read.
   * @param logDirs what the broker has just reported of the offline partitions
   */
  async unchangedOn(
    broker: number,
    connection: BrokerConnection,
    partitions: readonly PartitionState[],
    logDirs: readonly LogDir[],
  ): Promise<ReplicaLogResults> {
    const unchanged: ReplicaLogResults = new PartitionMap()
    if (this.#connections.get(broker) !== connection) return unchanged
    this.#index ??= byPartitionInSlices(this.#evidences)
    const index = await this.#index
    const places = replicaDirsAndSizes(logDirs)
    await eachInSlices(partitions, sharedSlices, 64, (state) => {
      const [kept, place] = [index.get(state), places.get(state)]
      if (state.leader !== null || state.leaderEpoch < 0 || kept === undefined || !sameState(kept.state, state)) return
      const log = logBefore(kept, state, broker)
      // The search for the missing epochs of a partial history may succeed at the next reading.
      if (log === undefined || log.epochCoverage === 'partial') return
      if (log.logDir === place?.logDir && log.sizeBytes === place.sizeBytes) unchanged.set(state, { ...log })
    })
    return unchanged
  }
}

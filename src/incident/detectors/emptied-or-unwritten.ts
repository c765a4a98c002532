import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasOlderThan } from './held-logs.js'
import { isSurelyEmpty, type SeenEmpty } from './seen-empty.js'

/** A directory with records of partitions that are in no doubt themselves. */
export interface RecordsOnDisk {
  readonly broker: number
  /** Null: in some directory of this broker. */
  readonly logDir: string | null
}

/** Whether a log without a record was emptied. `anywhere`: records in another directory of its broker speak against it, too. */
export type LooksEmptied = (log: ReplicaLog, anywhere?: boolean) => boolean

/**
 * The one rule that tells an emptied log from one that nothing was ever written to. Of themselves they look the same, also by their epochs: a broker that
 * restarts forgets those of an empty log (Kafka's LogLoader). So what else lies there decides: a replaced disk is empty as a whole. Beside records it
 * may be either, since a replaced disk fills again from other brokers, and a lost replica may be made again in a directory that is whole: that is a
 * doubt, no alarm, which would stop a healthy broker. So it is where nothing was ever written that can be seen: a new cluster.
 */
export function emptiedLogs(
  records: readonly RecordsOnDisk[],
  offline: Iterable<PartitionEvidence>,
  seen: readonly SeenEmpty[],
  nothingWritten: boolean,
): LooksEmptied {
  const emptied = new Set(
    seen.flatMap(({ broker, partitions, elected }) =>
      [...partitions, ...elected].filter(isSurelyEmpty).map(({ logDir }) => `${broker} ${logDir}`),
    ),
  )
  const brokers = new Set(records.map(({ broker }) => broker))
  const directories = new Set(records.map(({ broker, logDir }) => `${broker} ${logDir}`))
  for (const { state, replicas } of offline) {
    for (const log of replicas) {
      if (log.kind !== 'read' || !hasOlderThan(state.leaderEpoch, log)) continue
      brokers.add(log.broker)
      directories.add(`${log.broker} ${log.logDir}`)
    }
  }
  return ({ broker, logDir }, anywhere = false) => {
    if (logDir !== null && emptied.has(`${broker} ${logDir}`)) return true
    if (nothingWritten) return false
    if (anywhere || logDir === null) return !brokers.has(broker)
    return !directories.has(`${broker} ${logDir}`) && !directories.has(`${broker} null`)
  }
}

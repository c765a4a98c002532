import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRecordsBeforeEpoch } from './held-logs.js'
import { type BrokerSeenEmpty, isSurelyEmptied } from './seen-empty.js'

/** A log directory that holds records of partitions which are not suspected of having been emptied. */
export interface DirectoryWithRecords {
  readonly broker: number
  /** Null if the broker has records, but their directory is unknown. */
  readonly logDir: string | null
}

/**
 * Tests whether an empty log once had records and has lost them. Records of other partitions in the same directory
 * suggest that it never had any. If `anywhere` is true, records in any directory of the broker suggest that too.
 */
export type EmptiedLogPredicate = (log: ReplicaLog, anywhere?: boolean) => boolean

/**
 * Builds the test that distinguishes an emptied log from one that was never written to. The two look the same, even by
 * their epochs, because Kafka's LogLoader drops the epochs of an empty log at a restart. The test therefore looks at
 * the other logs in the directory, since on a replaced disk they are all empty.
 *
 * Example: broker 1 has an empty log of orders-0 in /d1. If /d1 holds no other records, the test returns true. If /d1
 * also holds 500 records of payments-0, it returns false, because a wrong alarm would stop a healthy broker. That can
 * miss an emptied log: a replaced disk refills from other brokers, and Kafka may recreate a lost replica in a healthy
 * directory. The test also returns false in a cluster that looks new (`nothingWritten`). For a directory in which a log
 * was certainly emptied earlier (`seen`), it always returns true.
 */
export function buildEmptiedLogPredicate(
  records: readonly DirectoryWithRecords[],
  offline: Iterable<PartitionEvidence>,
  seen: readonly BrokerSeenEmpty[],
  nothingWritten: boolean,
): EmptiedLogPredicate {
  const emptied = new Set(
    seen.flatMap(({ broker, partitions, elected }) =>
      [...partitions, ...elected].filter(isSurelyEmptied).map(({ logDir }) => `${broker} ${logDir}`),
    ),
  )
  const brokers = new Set(records.map(({ broker }) => broker))
  const directories = new Set(records.map(({ broker, logDir }) => `${broker} ${logDir}`))
  for (const { state, replicas } of offline) {
    for (const log of replicas) {
      if (log.kind !== 'read' || !hasRecordsBeforeEpoch(state.leaderEpoch, log)) continue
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

import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRecordsBeforeEpoch, isUnanswered } from '../detectors/held-logs.js'
import type { DirectoryWithRecords } from '../detectors/led-to-read.js'
import { type BrokerSeenEmpty, isSurelyEmptied } from '../detectors/seen-empty.js'

/**
 * Tests whether there is evidence that the disk of an empty log has changed.
 * @param isInOutage whether the log's own partition is offline, or has lost several replicas and is left with this one
 */
export type EmptiedLogPredicate = (log: ReplicaLog, isInOutage: boolean) => boolean

/**
 * Builds the test that distinguishes an emptied log from one that was never written to, for a partition that no one has
 * seen with records. The two look the same, even by their epochs, because Kafka's LogLoader drops the epochs of an
 * empty log at a restart. Nearly every cluster has unwritten partitions, and a wrong alarm would stop a healthy broker.
 * So the log counts as emptied only with evidence that its disk has changed:
 * - Another log in its directory was certainly emptied (`seen`).
 * - There is an outage, and the disk holds no record although the cluster is not new (`nothingWritten`). Kafka elects
 *   an emptied log only after all in-sync replicas have failed, so a blank disk alone is no evidence. Nor is a disk
 *   known to be blank while its broker has failed to report one of its logs.
 *
 * Example: broker 1 leads orders-0 with an empty log, and /d1 holds no other records. If brokers 2 and 3 are down, the
 * test returns true. If only broker 3 is down, as in every rolling restart, it returns false, unless another partition
 * is offline and all directories of broker 1 are blank. False is no proof of the opposite: the log stays in doubt.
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
  let isAnyOffline = false
  for (const { state, replicas } of offline) {
    isAnyOffline = true
    for (const log of replicas) {
      if (!(log.kind === 'read' ? hasRecordsBeforeEpoch(state.leaderEpoch, log) : isUnanswered(log))) continue
      brokers.add(log.broker)
      directories.add(`${log.broker} ${log.kind === 'read' ? log.logDir : null}`)
    }
  }
  return ({ broker, logDir }, isInOutage) => {
    if (logDir !== null && emptied.has(`${broker} ${logDir}`)) return true
    if (nothingWritten) return false
    if (!isInOutage) return isAnyOffline && !brokers.has(broker)
    if (logDir === null) return !brokers.has(broker)
    return !directories.has(`${broker} ${logDir}`) && !directories.has(`${broker} null`)
  }
}

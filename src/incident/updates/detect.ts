import { byPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, mayHideTopics, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { alarmsFromFindings, type ReadingWithAlarmFindings } from '../detectors/alarms.js'
import { brokersWithOnlyEmptyLogs } from '../detectors/all-empty.js'
import { type PredictedElection, predictElection } from '../detectors/broker-alarms.js'
import type { ReplicaLogLookup } from '../detectors/held-logs.js'
import type { EmptiedLeaderEvidence } from '../detectors/led-by-emptied.js'
import {
  hasNothingToRemember,
  NOTHING_REMEMBERED,
  type RememberedFacts,
  sameRememberedFacts,
  withReplacedDisks,
} from '../detectors/remembered.js'
import { updateSeenEmptyLogs } from '../detectors/seen-empty-now.js'
import type { WipedPartition } from '../detectors/seen-partition.js'
import { disksStillUnread } from '../detectors/unread-disks.js'
import { judgeReading } from '../origin/judge-reading.js'
import type { Sighted } from '../state/event.js'

// The detectors look in each poll of the cluster (a reading) for emptied logs, which began again on a new disk. If such
// a log leads, the other replicas truncate theirs, and the partition is wiped. The evidence soon disappears, so it is
// remembered between runs. `touches` are the leaders that Kafka would elect for offline partitions at the next trigger.

/** The number of offline partitions that are examined between two yields. */
const STRIDE = 64

/** Runs the detectors that do not need the incident state. It yields so that the caller can pause. */
export function* examining(
  snapshot: ClusterSnapshot,
  offline: readonly PartitionEvidence[],
  led: EmptiedLeaderEvidence,
): Generator<void, ReadingWithAlarmFindings> {
  const context = clusterContext(snapshot)
  const read = byPartition(offline)
  const touches: PredictedElection[] = []
  let done = 0
  for (const state of snapshot.partitions) {
    const evidence = state.leader === null ? read.get(state) : undefined
    if (evidence === undefined) continue
    const touch = predictElection(evidence, context)
    if (touch !== null) touches.push(touch)
    done += 1
    if (done % STRIDE === 0) yield
  }
  return {
    snapshot,
    offline,
    led,
    touches,
    allEmpty: brokersWithOnlyEmptyLogs(offline, snapshot.partitions, context.brokers),
  }
}

/** Repeats the detectors until nothing is added: an emptied log can show that others in its directory were emptied, too. */
export function detected(before: RememberedFacts, examined: ReadingWithAlarmFindings): RememberedFacts {
  const { snapshot } = examined
  const logs = logsOf(examined.offline, examined.led.suspects)
  let remembered = withReplacedDisks(before, snapshot)
  const earlier: RememberedFacts[] = []
  while (!earlier.some((facts) => sameRememberedFacts(facts, remembered))) {
    const last = remembered
    earlier.push(last)
    const { led, touches } = judgeReading(examined, last)
    const emptied = [
      ...led.emptied,
      ...touches.flatMap((one) =>
        one.harmful && one.effect.kind === 'leads' ? { broker: one.effect.broker, partitions: [one] } : [],
      ),
    ]
    const doubtful = led.unsure.flatMap(({ why, partitions }) => (why === 'unread' ? [] : partitions))
    remembered = sighted(last, { shown: { emptied, doubtful }, snapshot, logs })
  }
  return remembered
}

/** The alarms of a reading, and the leaders that may have been emptied but raise no alarm. */
export function alarmsAndPossiblyEmptiedLeaders(examined: ReadingWithAlarmFindings, remembered: RememberedFacts) {
  const judged = judgeReading(examined, remembered)
  const { snapshot } = examined
  return { alarms: alarmsFromFindings(snapshot, judged, clusterContext(snapshot)), unsure: judged.led.unsure }
}

export function logsOf(
  offline: readonly PartitionEvidence[],
  led: readonly PartitionEvidence[] = [],
): ReplicaLogLookup {
  let logs: ReturnType<typeof byPartition<PartitionEvidence>> | undefined
  const evidenceOf: ReplicaLogLookup['evidenceOf'] = (partition) => {
    logs ??= byPartition([...led, ...offline])
    return logs.get(partition)
  }
  return { evidenceOf, offline: () => offline }
}

/**
 * Adds the emptied logs and wipes that these logs show, and forgets what is settled. Facts about a topic that this user
 * may not see are kept. Otherwise one `status` with fewer permissions would erase them for every later command.
 */
export function sighted(before: RememberedFacts, { shown, snapshot, logs }: Sighted): RememberedFacts {
  const { seenEmpty, wiped: fresh } = updateSeenEmptyLogs(before.seenEmpty, shown, snapshot, logs, snapshot.readAt)
  const wiped = ofExistingTopics([...before.wiped, ...fresh], snapshot)
  const now = { ...before, seenEmpty, wiped, unreadDisks: disksStillUnread(before.unreadDisks, snapshot) }
  if (hasNothingToRemember(now)) return NOTHING_REMEMBERED
  const addresses = snapshot.brokers.flatMap(({ host, port }) => (host && port !== null ? [`${host}:${port}`] : []))
  return { ...now, servers: [...new Set([...before.servers, ...addresses])].sort() }
}

/** Removes duplicates, and the partitions whose topic was deleted or created again. */
function ofExistingTopics(wiped: readonly WipedPartition[], snapshot: Sighted['snapshot']): WipedPartition[] {
  if (wiped.length === 0) return []
  const byName = new Map(wiped.map((one) => [partitionName(one), one]))
  const listed = snapshot.partitions.flatMap((state) => {
    const one = byName.get(partitionName(state))
    byName.delete(partitionName(state))
    return one !== undefined && sameTopic(one, state.topicId) ? [one] : []
  })
  return mayHideTopics(snapshot) ? [...listed, ...byName.values()] : listed
}

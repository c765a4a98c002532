import type { DetectorResults } from '../../../src/incident/detectors/alarms.js'
import { type PredictedElection, predictElection } from '../../../src/incident/detectors/broker-alarms.js'
import type { ReplicaLogLookup } from '../../../src/incident/detectors/held-logs.js'
import { NOTHING_REMEMBERED, type RememberedFactsStore } from '../../../src/incident/detectors/remembered.js'
import { emptiedBrokersUnsafeToStart } from '../../../src/incident/detectors/seen-empty.js'
import { topicsOpenToUncleanElection } from '../../../src/incident/detectors/unclean-elections.js'
import { unreadLogsToSaveBeforeStart } from '../../../src/incident/detectors/unread-disks-advice.js'
import { keepFacts, loadFacts } from '../../../src/incident/incident-stores.js'
import { alarmsAndPossiblyEmptiedLeaders } from '../../../src/incident/updates/detect.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import type { ClusterSnapshot } from '../../../src/kafka/cluster/snapshot.js'
import { clusterContext } from '../../../src/kafka/replication/planning-context.js'
import { LeaderStarts } from '../../../src/recovery/read/leader-starts.js'
import type { Facts, LogsCluster } from '../../../src/recovery/read/read-logs.js'
import { readLogs } from '../../../src/recovery/read/read-logs.js'

export function touchFindings(evidences: readonly PartitionEvidence[], context: Parameters<typeof predictElection>[1]) {
  return evidences.flatMap((evidence) => predictElection(evidence, context) ?? [])
}

/** Where nothing else was read, and nothing is remembered. */
export function touchesAlone(touches: readonly PredictedElection[]): DetectorResults {
  return { touches, led: { emptied: [], unsure: [] }, allEmpty: new Map(), remembered: NOTHING_REMEMBERED }
}

/** What the detectors make of a cluster, with the safety facts that `memory` keeps from one read to the next. */
export async function readDetected(cluster: LogsCluster, first: ClusterSnapshot, memory: RememberedFactsStore) {
  const facts: Facts = {
    before: await loadFacts(memory, first.clusterId),
    add: (last, event) => keepFacts(memory, first.clusterId, event, last),
  }
  const { examined, remembered } = await readLogs(cluster, first, facts, {
    durationMs: 1_000,
    leaderStarts: new LeaderStarts(),
  })
  const { snapshot } = examined
  const context = clusterContext(snapshot)
  const { alarms, unsure } = alarmsAndPossiblyEmptiedLeaders(examined, remembered)
  const seenEmpty = emptiedBrokersUnsafeToStart(remembered.seenEmpty, snapshot)
  return {
    alarms,
    remembered,
    seenEmpty,
    unsureLeaders: unsure,
    uncleanTopics: topicsOpenToUncleanElection(unsure, snapshot, context),
    unreadDisks: unreadLogsToSaveBeforeStart(remembered, snapshot),
  }
}

export const NO_LOGS: ReplicaLogLookup = { evidenceOf: () => undefined, offline: () => [] }

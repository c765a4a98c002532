import type { Assessment } from '../../src/assessment/assessment.js'
import { NOTHING_REMEMBERED } from '../../src/incident/detectors/remembered.js'
import type { Reading } from '../../src/incident/reading.js'
import { NO_PROGRESS } from '../../src/incident/record.js'
import { update } from '../../src/incident/update.js'
import type { PartitionEvidence } from '../../src/kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName } from '../../src/kafka/cluster/snapshot.js'
import { planningContext } from '../recovery/scenario-evidence.js'

/** The view of a snapshot with these logs, and the record after it was observed for the first time. */
export function guideOfNight(
  snapshot: ClusterSnapshot,
  logs: readonly PartitionEvidence[],
  remembered = NOTHING_REMEMBERED,
): Pick<Assessment, 'view' | 'incident'> {
  const view: Reading = {
    snapshot,
    isLive: true,
    logs: new Map(logs.map((evidence) => [partitionName(evidence.state), evidence])),
    alarms: [],
    doubts: [],
    planning: planningContext(new Map(snapshot.brokers.map(({ id, state }) => [id, state]))),
    moveTargets: new Map(),
    ordersLeft: [],
    hasUnfinishedJournal: false,
    missingFolders: new Set(),
  }
  const observed = { type: 'observed', view, servers: [], at: snapshot.readAt } as const
  return { view, incident: update({ remembered, progress: NO_PROGRESS }, observed) }
}

import { type Assessment, assess } from '../../../src/assessment/assessment.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { Reading } from '../../../src/incident/state/reading.js'
import { update } from '../../../src/incident/update.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { planningContext } from '../../recovery/scenario-evidence.js'

/** The assessment of a snapshot with these logs. */
export function observedNight(
  snapshot: ClusterSnapshot,
  logs: readonly PartitionEvidence[],
  remembered = NOTHING_REMEMBERED,
): Assessment {
  const reading: Reading = {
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
  const observed = { type: 'observed', reading, servers: [], at: snapshot.readAt } as const
  return assess(reading, update({ remembered, progress: NO_PROGRESS }, observed))
}

import type { PartitionEvidence } from '../../src/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName } from '../../src/cluster/snapshot.js'
import type { Guide } from '../../src/guide/read-guide.js'
import { NO_PROGRESS } from '../../src/recovery/incident/record.js'
import { update } from '../../src/recovery/incident/update.js'
import type { ClusterView } from '../../src/recovery/incident/view.js'
import { NOTHING_REMEMBERED } from '../../src/recovery/missing-brokers/remembered.js'
import { planningContext } from '../recovery/scenario-evidence.js'

/** The view of a snapshot with these logs, and the record after it was observed for the first time. */
export function guideOfNight(
  snapshot: ClusterSnapshot,
  logs: readonly PartitionEvidence[],
  remembered = NOTHING_REMEMBERED,
): Pick<Guide, 'view' | 'incident'> {
  const view: ClusterView = {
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

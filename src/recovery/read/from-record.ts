import type { Assessment } from '../../assessment/assessment.js'
import { loadIncident } from '../../incident/incident-stores.js'
import { canOrderStarts } from '../../incident/outcome/lifecycle.js'
import type { Incident } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import { type ClusterSnapshot, withoutLeader } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { withCurrentEvidence } from './current-evidence.js'
import { missingFoldersOf } from './missing-salvages.js'
import { observeAndAssess } from './observe-and-assess.js'
import type { IncidentPorts } from './ports.js'

/**
 * Assesses the cluster from the incident state alone, which is what earlier runs have stored on this machine. That is
 * for when a step has stopped the last running broker. Returns null if no incident is open, or if no broker ran when it
 * began, because those steps need the hosts. Rejects if the state is damaged.
 */
export async function assessFromRecord(ports: IncidentPorts, clusterId: string, now: Date): Promise<Assessment | null> {
  const stored = await loadIncident(ports, clusterId)
  if (!canOrderStarts(stored.progress)) return null
  const incident = await withCurrentEvidence(ports, stored, rememberedView(stored, clusterId, now).snapshot, false)
  const missingFolders = await missingFoldersOf(incident.progress, ports.hasSalvage)
  return observeAndAssess({ ...rememberedView(incident, clusterId, now), missingFolders }, incident, ports)
}

function rememberedView(incident: Incident, clusterId: string, readAt: Date): Omit<Reading, 'missingFolders'> {
  const { progress, remembered } = incident
  const stopped = new Set((remembered.declarations ?? []).filter(({ by }) => by === 'stop').map(({ broker }) => broker))
  const snapshot: ClusterSnapshot = {
    clusterId,
    simulated: clusterId.startsWith('SIMULATED'),
    controller: null,
    readAt,
    brokers: progress.brokers.map((broker) => ({ ...broker, state: 'down' })),
    partitions: progress.partitions.flatMap(({ state }) => (state === null ? [] : [withoutLeader(state, stopped)])),
    internalTopics: new Set(),
    logDirs: null,
    topicConfigs: new Map(),
    quorum: null,
    problems: [],
  }
  const none = new Set<never>()
  return {
    snapshot,
    isLive: false,
    logs: new Map(),
    alarms: [],
    doubts: [],
    planning: {
      ...clusterContext(snapshot),
      elections: 'stock',
      strategy: 'rank',
      accepted: none,
      reassigning: none,
      internalTopics: none,
      emptyBrokers: none,
    },
    moveTargets: new Map(),
    ordersLeft: [],
    hasUnfinishedJournal: false,
  }
}

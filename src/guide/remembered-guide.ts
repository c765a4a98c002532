import type { ClusterSnapshot, PartitionState } from '../cluster/snapshot.js'
import type { Incident } from '../recovery/incident/record.js'
import { isOpen } from '../recovery/incident/update.js'
import type { ClusterView } from '../recovery/incident/view.js'
import { situationContext } from '../recovery/missing-brokers/situation.js'
import { loadIncident } from './incident-stores.js'
import { type Guide, type GuidePorts, guideOf } from './read-guide.js'

/**
 * The steps while no broker answers, from the record alone: a step may have stopped the last broker that was up.
 * Null: the cluster has no open incident. Rejects with one line if the record is damaged.
 */
export async function rememberedGuide(ports: GuidePorts, clusterId: string, now: Date): Promise<Guide | null> {
  const incident = await loadIncident(ports, clusterId)
  return isOpen(incident.progress) ? guideOf(rememberedView(incident, clusterId, now), incident, ports) : null
}

function rememberedView({ progress }: Incident, clusterId: string, readAt: Date): ClusterView {
  const snapshot: ClusterSnapshot = {
    clusterId,
    simulated: false,
    controller: null,
    readAt,
    brokers: progress.brokers.map((broker) => ({ ...broker, state: 'down' })),
    partitions: progress.partitions.flatMap(({ state }) => (state === null ? [] : [withoutLeader(state)])),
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
      ...situationContext(snapshot),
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
    missingFolders: none,
  }
}

/** Any replica that was in sync or eligible may lead when it returns, since the order of the stops is unknown. */
function withoutLeader(state: PartitionState): PartitionState {
  const offline = { ...state, offlineReplicas: state.replicas }
  if (state.leader === null) return offline
  return { ...offline, leader: null, leaderEpoch: state.leaderEpoch + 1, isr: [...state.isr, ...(state.elr ?? [])] }
}

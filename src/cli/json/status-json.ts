import type { Assessment } from '../../assessment/assessment.js'
import { statusOf } from '../../assessment/status.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { replacedDisks } from '../../incident/detectors/replaced-disks.js'
import { emptiedBrokersSafeToStart, emptiedBrokersUnsafeToStart } from '../../incident/detectors/seen-empty.js'
import {
  mayElectUncleanlyByControllerSetting,
  topicsOpenToUncleanElection,
} from '../../incident/detectors/unclean-elections.js'
import { unreadLogsToSaveBeforeStart } from '../../incident/detectors/unread-disks-advice.js'
import { nodeStatesOf } from '../../incident/nodes/node-state.js'
import { recentUnseenElections } from '../../incident/outcome/unseen-elections.js'
import type { SeenFailure } from '../../incident/state/directories.js'
import {
  type ClusterSnapshot,
  fromControllersText,
  type LogDir,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { voterLagOf, voterStateOf } from '../../kafka/cluster/voters.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'

/**
 * The output of `status --json`, as docs/reference/json.md describes it.
 * @param name the name of the saved profile, or null if none is used
 * @param seen the remembered directory failures of brokers that are down
 */
export function statusToJson(assessment: Assessment, name: string | null, seen: readonly SeenFailure[]) {
  const { reading, incident } = assessment
  const { snapshot } = reading
  const { remembered } = incident
  const status = statusOf(reading)
  const context = clusterContext(snapshot)
  const byController = status.offline.filter((state) => mayElectUncleanlyByControllerSetting(state, context, snapshot))
  return {
    cluster: clusterToJson(snapshot, name),
    state: status.state,
    offlinePartitions: status.offline.map((state) => ({
      topic: state.topic,
      topicId: state.topicId,
      partition: state.partition,
      leaderEpoch: state.leaderEpoch,
      replicas: state.replicas,
      isr: state.isr,
      elr: state.elr,
      lastKnownElr: state.lastKnownElr,
      offlineReplicas: state.offlineReplicas,
    })),
    logDirs: (snapshot.logDirs ?? []).map(logDirToJson),
    seenFailedLogDirs: seen.map((one) => ({ ...one, since: one.since.toISOString() })),
    leaderCannotServe: status.reachability.unserved,
    service: reading.service ?? null,
    nodeStates: nodeStatesOf(assessment).map(({ id, phase, seenAt, silentSince, hang }) => ({
      id,
      phase,
      seenAt,
      silentSince,
      hang,
    })),
    ledByUnreachable: status.reachability.ledByUnreachable,
    leaderNotOnListener: status.reachability.notOnListener,
    viewIsOld: status.reachability.viewIsOld,
    underMinIsr: status.underMinIsr.map(({ topic, partition }) => ({ topic, partition })),
    underReplicated: status.underReplicated.map(({ topic, partition, replicas, isr }) => ({
      topic,
      partition,
      replicas,
      isr,
    })),
    alarms: status.alarms.flatMap(alarmToJson),
    seenEmpty: emptiedBrokersUnsafeToStart(remembered.seenEmpty, snapshot).map(({ broker, seenAt, partitions }) => ({
      broker,
      seenAt,
      partitions,
    })),
    refills: emptiedBrokersSafeToStart(remembered.seenEmpty, snapshot).map(({ broker, seenAt, elected }) => ({
      broker,
      seenAt,
      partitions: elected,
    })),
    unreadDisks: unreadLogsToSaveBeforeStart(remembered, snapshot),
    uncleanElections: topicsOpenToUncleanElection(reading.doubts, snapshot, context),
    uncleanElectionsByController: [...new Set(byController.map(({ topic }) => topic))].sort(),
    recentUncleanElections: recentUnseenElections(assessment.incident.progress, snapshot),
    unsureLeaders: reading.doubts,
    wiped: remembered.wiped,
    fromControllers: fromControllersText(snapshot) !== null,
    controllers: controllersToJson(snapshot),
    voters: votersToJson(snapshot),
    ...(snapshot.nodes && {
      nodes: snapshot.nodes.map(({ id, host, isVoter, process, log, isCurrent, problem, standing, partsAt }) => ({
        id,
        host,
        voter: isVoter,
        process,
        metadataLog: log && {
          epoch: log.epoch,
          endOffset: log.offset,
          damaged: log.isDamaged,
          best: isCurrent,
          standing: standing ?? ('prefix' as const),
          partsAt: partsAt ?? null,
        },
        problem,
      })),
    }),
    supervised: [...(reading.supervised ?? [])].map(
      ([id, { name, phase, restarts, marks, obstacle, hang, failure }]) => ({
        id,
        name,
        phase,
        crashLoop: restarts?.isCrashLoop === true,
        restarts: restarts?.count ?? null,
        cause: restarts?.cause ?? failure ?? null,
        marks,
        ...(obstacle !== undefined && { obstacle }),
        ...(hang !== undefined && { hang }),
      }),
    ),
    problems: snapshot.problems,
    readAt: snapshot.readAt.toISOString(),
  }
}

/** Gives one entry for each of the alarm's partitions, or one without a partition if the alarm names none. */
export function alarmToJson({ code, text, broker, partitions, alsoStop, commands }: Alarm) {
  const places: readonly (TopicPartition | null)[] = partitions.length === 0 ? [null] : partitions
  return places.map((at) => ({
    code,
    text,
    topic: at?.topic ?? null,
    partition: at?.partition ?? null,
    broker,
    ...(alsoStop ? { alsoStop } : {}),
    ...(commands ? { commands } : {}),
  }))
}

/** Null if no running quorum has reported its voters. */
export function votersToJson({ quorum, nodes }: ClusterSnapshot) {
  if (quorum === null || nodes !== undefined) return null
  return quorum.voters.map((voter) => ({
    id: voter.id,
    state: voterStateOf(voter, quorum),
    lag: voterLagOf(voter, quorum),
    directoryId: voter.directoryId ?? null,
    listeners: voter.listeners ?? [],
  }))
}

/** Null if no controller was named, or none answered. */
function controllersToJson(snapshot: ClusterSnapshot) {
  if (snapshot.controllers === undefined) return null
  const { uncleanLeaderElection, history } = snapshot.controllers
  return { uncleanLeaderElection, historySince: history?.since ?? null, replacedDisks: replacedDisks(snapshot) }
}

function clusterToJson(snapshot: ClusterSnapshot, name: string | null) {
  return {
    id: snapshot.clusterId,
    name,
    simulated: snapshot.simulated,
    controller: snapshot.controller === 'none' ? null : snapshot.controller,
    brokers: snapshot.brokers.map(({ id, host, port, rack, state, error }) => ({ id, host, port, rack, state, error })),
  }
}

export function logDirToJson({ broker, path, state, error, totalBytes, usableBytes, cordoned, replicaCount }: LogDir) {
  return { broker, path, state, error, totalBytes, usableBytes, cordoned, replicas: replicaCount }
}

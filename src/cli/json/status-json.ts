import type { Step } from '../../assessment/steps/step.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { replacedDisks } from '../../incident/detectors/replaced-disks.js'
import { electableBeforeStarts } from '../../incident/detectors/seen-empty-advice.js'
import type { StartAdvice } from '../../incident/detectors/start-advice.js'
import {
  type ClusterSnapshot,
  fromControllersText,
  type LogDir,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { SeenFailure } from '../../recovery/repair/note-failures.js'
import type { ClusterStatus } from '../../recovery/use-cases/read-status.js'

/** docs/commands.md, "status". `name`: of the saved profile; null: connected without one. `seen`: of brokers that are down, as remembered. */
export function statusToJson(
  status: ClusterStatus,
  name: string | null,
  seen: readonly SeenFailure[],
  steps: readonly Step[],
) {
  const { snapshot } = status
  return {
    cluster: clusterToJson(snapshot, name),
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
    start: inOrderOf(steps, status.situation.starts).map((start) => startToJson(start, status.situation)),
    seenEmpty: status.situation.seenEmpty.map(({ broker, seenAt, partitions }) => ({ broker, seenAt, partitions })),
    refills: status.situation.refills.map(({ broker, seenAt, elected }) => ({ broker, seenAt, partitions: elected })),
    unreadDisks: status.situation.unreadDisks,
    electBeforeStart: electableBeforeStarts(status.situation),
    uncleanElections: status.situation.uncleanTopics,
    uncleanElectionsByController: status.situation.uncleanByController,
    unsureLeaders: status.situation.unsureLeaders,
    wiped: status.situation.remembered.wiped,
    fromControllers: fromControllersText(snapshot) !== null,
    controllers: controllersToJson(snapshot),
    problems: snapshot.problems,
    readAt: snapshot.readAt.toISOString(),
  }
}

/** One entry for each partition that it is about; one without partition where it is about the cluster. */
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

/** Without the brokers that the steps never start. None while a running broker endangers records, or may. */
function inOrderOf(steps: readonly Step[], starts: readonly StartAdvice[]): StartAdvice[] {
  const isDanger = ({ action, partitions, isUrgent }: Step): boolean =>
    action.kind === 'declare'
      ? action.question === 'returned' && partitions.length > 0
      : action.kind === 'stop' && isUrgent
  if (steps.some((step) => step.state === 'ready' && isDanger(step))) return []

  const brokers = new Set(steps.filter(({ kind }) => kind === 'start').map(({ broker }) => broker))
  return [...brokers]
    .flatMap((id) => starts.filter(({ broker }) => broker === id))
    .map((start, index) => ({ ...start, order: index + 1 }))
}

/** In the order in which to start them; none while an alarm is active. Numbers are of partitions. */
function startToJson(
  { bringsBack, harms, emptiedWipes, ...start }: StartAdvice,
  { unreadDisks }: ClusterStatus['situation'],
) {
  return {
    ...start,
    bringsBack: bringsBack.length,
    harms: harms.length,
    emptiedWipes: emptiedWipes.length,
    saveFirst: unreadDisks.some(({ broker }) => broker === start.broker),
  }
}

/** Null: no controller was named, or none answered. */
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

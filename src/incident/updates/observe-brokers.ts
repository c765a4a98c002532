import { brokersToFence } from '../../kafka/cluster/nodes.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { isReadDenied } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  hasReplicas,
  isCountedOn,
  isZookeeperBlackout,
  lastLeader,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { followsQuorum } from '../../kafka/cluster/voters.js'
import type { AlarmCode } from '../detectors/alarm.js'
import type { Declaration } from '../detectors/declarations.js'
import { groupBrokersByDeclaration } from '../detectors/declarations.js'
import { afterTargetsStarted } from '../disks/copies.js'
import { hasBeenAloneSinceBlackout } from '../disks/host-reads.js'
import { mayLackRecords, salvageFoldersIn } from '../ledger/ledger.js'
import { hasNoQuorum, observeNodes, startedVoters } from '../nodes/observe-nodes.js'
import { finishedRestartHolds, isRestartHold } from '../nodes/restart-holds.js'
import { type LogOnBroker, withUnknownLosses } from '../state/change-watched.js'
import { changedNodes, type NodeChanges, type NodeRecord, nodeRecordOf } from '../state/node-records.js'
import {
  brokerAskedToStart,
  type FailedDir,
  type HandledDisk,
  type Incident,
  isSameDir,
  NO_PROGRESS,
  type Progress,
  type StepSummary,
  type TimelineEntry,
} from '../state/progress.js'
import type { Reading } from '../state/reading.js'

/** A broker that stops within this time after a step asked for its stop is taken to have been stopped for that step. */
const ASKED_FOR_MS = 3_600_000

/**
 * A broker that led between two readings has raised the epoch twice. A ZooKeeper controller failover raises it once.
 */
export const EPOCHS_OF_A_LEADERSHIP = 2

const EMPTY_LOG_ALARMS: ReadonlySet<AlarmCode> = new Set(['emptyLogMayLead', 'emptyLogLeads', 'allLogsEmpty'])

/**
 * Updates the brokers and log directories in the incident state from one poll of the cluster (a reading). It notes the
 * stops and starts that have happened, and marks the brokers whose logs may have lost records unseen.
 *
 * It also ages the declarations, which say whether a broker's disks are intact, emptied, readable or gone. One holds
 * for a single start: its phase is 'down' until that start, 'returned' while the broker runs, and 'past' after the next
 * stop. Example: broker 1 is declared intact, starts and dies again. The operator is then asked about its disks again.
 */
export function observeBrokers({ remembered, progress }: Incident, reading: Reading, at: Date): Incident {
  const { snapshot } = reading
  const states = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  const finished = asSeen(progress, finishedStep(progress, states, at))
  const held = finishedRestartHolds(progress, reading)
  const done = [...(finished === null ? [] : [finished]), ...held]
  const stopped = finished?.kind === 'stop' ? finished.broker : restarting(progress, states)
  const failedDirs = failedDirsOf(progress.failedDirs, snapshot, states)
  const isFailed = (broker: number, path: string | null): boolean =>
    failedDirs.some((dir) => dir.broker === broker && (path === null || dir.path === path))
  const { emptied } = groupBrokersByDeclaration(remembered.declarations?.filter(({ phase }) => phase === 'down'))
  // A controller that follows the quorum has a disk again, whatever was declared.
  const standing = (remembered.declarations ?? []).filter(
    ({ broker, isController }) => !(isController && followsQuorum(broker, snapshot)),
  )
  const declarations = standing.map((fact) =>
    advance(fact, reading, {
      state: states.get(fact.broker) ?? 'down',
      wasStopped: fact.broker === stopped,
      isFailed: isFailed(fact.broker, fact.logDir),
      hasLostDirectory: emptied.has(fact.broker),
    }),
  )
  const ranUnseen = declarations
    .filter(({ phase }, index) => phase === 'past' && standing[index]?.phase === 'down')
    .map(({ broker }) => broker)
  if (stopped !== null) {
    const lastLed = ledLastBy(stopped, reading)
    declarations.push({
      broker: stopped,
      disks: 'intact',
      logDir: null,
      mounts: [],
      at,
      by: 'stop',
      phase: 'down',
      lastLed,
    })
  }
  const started = (remembered.declarations ?? [])
    .filter(({ broker, phase }) => phase === 'down' && states.get(broker) === 'up')
    .map(({ broker }) => broker)
  const isUnavailable = (broker: number): boolean => states.get(broker) !== 'up' || isFailed(broker, null)
  const disks = progress.disks
    .filter(({ broker }) => isUnavailable(broker))
    .map((disk) => (reading.isLive ? toReadAgain(disk) : disk))
  const newlyFailed = failedDirs.filter((dir) => !progress.failedDirs.some((known) => isSameDir(known, dir)))
  // A start that fails can still change the disks.
  const hasRun = (broker: number): boolean => ranUnseen.includes(broker) || held.some((step) => step.broker === broker)
  const entries: TimelineEntry[] = [
    ...done.map((step) => ({ at, text: step.title, step: { ...step, result: 'done' as const } })),
    ...startedVoters(progress, snapshot).map((step) => ({ at, text: step.title, step })),
    ...snapshot.brokers.flatMap(({ id, state }) => {
      const before = progress.brokers.find((broker) => broker.id === id)?.state ?? 'up'
      const isNews = reading.isLive && id !== finished?.broker && isCountedOn(before) !== isCountedOn(state)
      return isNews ? [{ at, text: `Broker ${id} is ${state}.`, step: null }] : []
    }),
    ...newlyFailed.map(({ broker, path }) => ({
      at,
      text: `Directory ${path} of broker ${broker} has failed.`,
      step: null,
    })),
  ]
  const silent = silentBrokers(progress, reading, failedDirs)
  const unreadOf = unreadBrokerRule(progress, reading, { failedDirs, declarations, ranUnseen })
  const nodes = changedNodes({ nodes: observeNodes(progress, reading, at) }, [...states.keys(), ...silent], (node) => ({
    ...unreadOf(node),
    isAnswerExpired: isUnavailable(node.id) && node.isAnswerExpired,
    // A hung broker that was just stopped is awaited afresh, until it is fenced.
    silentSince:
      silent.includes(node.id) && (held.some(({ broker }) => broker === node.id) ? at : (node.silentSince ?? at)),
  }))
  return {
    remembered:
      declarations.length === 0 && remembered.declarations === undefined ? remembered : { ...remembered, declarations },
    progress: {
      ...afterTargetsStarted(
        withUnknownLosses(progress, tornLogsOfStarted(progress, states), 'damaged'),
        new Set([...started, ...ranUnseen]),
      ),
      brokers:
        reading.isLive || snapshot.nodes !== undefined ? withKnownAddresses(snapshot, progress) : progress.brokers,
      failedDirs,
      disks,
      ...(progress.looks && { looks: progress.looks.filter(({ broker }) => !hasRun(broker)) }),
      nodes,
      asked: done.some(({ id }) => id === progress.asked?.step.id) ? null : progress.asked,
      timeline: entries.length === 0 ? progress.timeline : [...progress.timeline, ...entries],
    },
  }
}

/**
 * A broker that has started before any partition was known is never read again, so its logs that end in half a batch
 * are noted now.
 */
function tornLogsOfStarted(progress: Progress, states: ReadonlyMap<number, BrokerState>): LogOnBroker[] {
  return progress.brokers
    .filter(({ id, state }) => state !== 'up' && states.get(id) === 'up')
    .flatMap(
      ({ id: broker }) =>
        progress.looks
          ?.find((look) => look.broker === broker && look.logs)
          ?.logs?.flatMap((log) => (log.isTorn ? { ...log, broker } : [])) ?? [],
    )
}

/** Disks that were read while no broker answered are read again, now that the partitions and leaders are known. */
function toReadAgain({ isProvisional, ...disk }: HandledDisk): HandledDisk {
  return isProvisional ? { ...disk, read: [] } : disk
}

/**
 * The offline partitions that the broker led last, or null while the metadata does not show them.
 *
 * The metadata lists a killed broker as their leader until it is fenced. If the list counted as empty before that, the
 * partitions that then go offline would be mistaken for a sign that the broker has run. Example: broker 3 dies with the
 * quorum, and is declared gone. The rebuilt quorum lists it as unreachable for one more session, and only then takes
 * its partitions offline. The node of a single-node cluster is not fenced until its own next start.
 */
export function ledLastBy(
  broker: number,
  { snapshot, isLive }: Pick<Reading, 'snapshot' | 'isLive'>,
): Declaration['lastLed'] {
  const isStillUnfenced =
    snapshot.brokers.some(({ id, state }) => id === broker && state === 'unreachable') ||
    snapshot.nodes?.some(({ id, isUnfenced }) => id === broker && isUnfenced) === true
  if (!isLive || isStillUnfenced || brokersToFence(snapshot.nodes).length > 0) return null
  return snapshot.partitions
    .filter((state) => state.leader === null && lastLeader(state) === broker)
    .map(({ topic, partition, leaderEpoch }) => ({ topic, partition, leaderEpoch }))
}

/** The step that the operator was asked to do, once the cluster shows its effect. */
function finishedStep(
  { asked }: Progress,
  states: ReadonlyMap<number, BrokerState>,
  at: Date,
): NonNullable<Progress['asked']>['step'] | null {
  if (asked === null || asked.step.broker === null || isRestartHold(asked.step)) return null
  const state = states.get(asked.step.broker)
  if (asked.step.kind === 'start') return state === 'up' ? asked.step : null
  return !isCountedOn(state) && at.getTime() - asked.at.getTime() < ASKED_FOR_MS ? asked.step : null
}

/**
 * A stop may also ask to start its node as a controller only. The cluster shows just that the broker has stopped, and a
 * stop command does no more, so the timeline claims no more.
 */
function asSeen(progress: Progress, step: StepSummary | null): StepSummary | null {
  const hasSecondPart =
    step?.kind === 'stop' && step.broker !== null && nodeRecordOf(progress, step.broker).voter?.isAsked
  return hasSecondPart ? { ...step, title: `Stop broker ${step.broker}.` } : step
}

/** The fenced broker that the operator was asked to start, while its restart has it down. */
function restarting(progress: Progress, states: ReadonlyMap<number, BrokerState>): number | null {
  const broker = progress.brokers.find(({ id }) => id === brokerAskedToStart(progress))
  return broker?.state === 'fenced' && states.get(broker.id) === 'down' ? broker.id : null
}

/** What is known of the broker and the disks that a declaration is about. */
interface Circumstances {
  readonly state: BrokerState
  /** Whether a step has just stopped the broker. */
  readonly wasStopped: boolean
  /** Whether the declared directory is offline, or any directory if the declaration is about all of them. */
  readonly isFailed: boolean
  /** Whether a directory was declared lost while the broker was down. */
  readonly hasLostDirectory: boolean
}

/** Moves a declaration to its next phase. The phase 'failed' means that the broker runs with that directory offline. */
function advance(fact: Declaration, reading: Reading, circumstances: Circumstances): Declaration {
  const { state, wasStopped, isFailed } = circumstances
  const { contradiction: _, ...uncontested } = fact
  switch (fact.phase) {
    case 'failed':
      if (state === 'up') return isFailed ? fact : { ...fact, phase: 'returned' }
      if (wasStopped) return { ...fact, phase: 'down', lastLed: ledLastBy(fact.broker, reading) }
      return state === 'down' ? { ...uncontested, phase: 'past' } : fact
    case 'down':
      return state === 'up' ? returned(fact, reading, circumstances) : stillDown(fact, reading)
    case 'returned':
      return state === 'down' || wasStopped ? { ...uncontested, phase: 'past' } : fact
    case 'past':
      return fact
  }
}

function returned(fact: Declaration, { alarms }: Reading, { isFailed, hasLostDirectory }: Circumstances): Declaration {
  const { broker, disks, logDir, by } = fact
  if (logDir !== null && isFailed) return { ...fact, phase: 'failed', contradiction: 'it is offline after a restart' }
  const back: Declaration = { ...fact, phase: 'returned', lastLed: [] }
  if (logDir !== null || by === 'stop' || disks === 'emptied') return back
  if (disks !== 'intact') return { ...back, contradiction: 'the broker is up' }
  // Beside a directory that is declared lost, "intact" is about the other ones, and an empty log is expected.
  if (hasLostDirectory) return back
  const isEmpty = alarms.some((alarm) => alarm.broker === broker && EMPTY_LOG_ALARMS.has(alarm.code))
  return isEmpty ? { ...back, contradiction: 'it came back with an empty log' } : back
}

/** A declaration about a start no longer holds once the broker has run, whether or not anyone saw it. */
function stillDown(fact: Declaration, reading: Reading): Declaration {
  const lastLed = ledLastBy(fact.broker, reading)
  if (lastLed === null) return fact
  if (fact.lastLed === null) return { ...fact, lastLed }
  if (hasLedSince(fact, lastLed)) return { ...fact, phase: 'past' }
  // That a broker has led on its new disk still matters after another replica was elected.
  return fact.disks === 'emptied'
    ? { ...fact, lastLed: fact.lastLed.map((led) => findPartition(lastLed, led) ?? led) }
    : { ...fact, lastLed }
}

/** Whether a stopped broker has led since the declaration. `lastLed` is what `ledLastBy` gives now. */
export function hasLedSince(fact: Declaration, lastLed: Declaration['lastLed']): boolean {
  if (fact.phase !== 'down' || fact.lastLed === null || lastLed === null) return false
  const epochs = new Map(fact.lastLed.map((led) => [partitionName(led), led.leaderEpoch]))
  return lastLed.some((led) => {
    const epoch = epochs.get(partitionName(led))
    return epoch === undefined || led.leaderEpoch >= epoch + EPOCHS_OF_A_LEADERSHIP
  })
}

function failedDirsOf(
  known: readonly FailedDir[],
  { logDirs, partitions }: ClusterSnapshot,
  states: ReadonlyMap<number, BrokerState>,
): FailedDir[] {
  const reported = (logDirs ?? []).filter(({ broker, state }) => state !== 'unknown' && states.get(broker) === 'up')
  const failed = reported
    .filter(({ state }) => state === 'offline')
    .map(({ broker, path }): FailedDir => {
      // The metadata names the replicas of a failed directory a moment after the broker does.
      const before = known.find((dir) => isSameDir(dir, { broker, path }))?.partitions ?? []
      const offline = partitions.filter(({ offlineReplicas }) => offlineReplicas.includes(broker)).map(partitionName)
      // A broker that has restarted may have created a replica again in a working directory.
      const served = new Set(partitions.filter((state) => isInSyncOn(broker, state)).map(partitionName))
      return { broker, path, partitions: [...new Set([...before.filter((name) => !served.has(name)), ...offline])] }
    })
  return [...known.filter(({ broker }) => !reported.some((dir) => dir.broker === broker)), ...failed]
}

function isInSyncOn(broker: number, { leader, isr }: PartitionState): boolean {
  return leader !== null && isr.includes(broker)
}

/** The metadata of older clusters has no address for a broker that is down. */
function withKnownAddresses({ brokers }: ClusterSnapshot, progress: Progress): Progress['brokers'] {
  return brokers.map((broker) => {
    const { host, port } =
      broker.host === null ? (progress.brokers.find(({ id }) => id === broker.id) ?? broker) : broker
    return { ...broker, host, port, error: null }
  })
}

/** The brokers that the cluster counts on, but that have not reported all their logs yet, and those that may hang. */
function silentBrokers(
  progress: Progress,
  { snapshot, logs, supervised }: Reading,
  failedDirs: readonly FailedDir[],
): number[] {
  // No broker is fenced without a quorum, and the session of a dead one begins again when the quorum returns.
  if (hasNoQuorum(snapshot)) return []
  const counted = new Set(snapshot.brokers.filter(({ state }) => isCountedOn(state)).map(({ id }) => id))
  const now = new Set(snapshot.brokers.filter(({ state }) => state === 'unreachable').map(({ id }) => id))
  for (const broker of snapshot.stalledLeaders ?? []) now.add(broker)
  for (const [id, { hang }] of supervised ?? []) if (hang !== undefined) now.add(id)
  for (const { state, replicas } of logs.values()) {
    for (const replica of replicas) {
      const { kind, broker } = replica
      // A denial is an answer, and waiting does not change it.
      if (isReadDenied(replica)) continue
      if (kind === 'notRead' && counted.has(broker) && !state.offlineReplicas.includes(broker)) now.add(broker)
    }
  }
  for (const broker of brokersStillAssigningReplicas(progress, snapshot, failedDirs)) now.add(broker)
  return [...now]
}

/**
 * The brokers that have just started, and whose replicas the metadata still lists as offline although no directory has
 * failed. A new disk has a new directory id, and its replicas are offline until the controller has recorded that id.
 * Example: broker 1 returns with an empty disk and is up, while orders-0 lists it as offline for another moment. That
 * replica is not on a failed disk, so the operator must not be asked to mount one.
 */
function brokersStillAssigningReplicas(
  progress: Progress,
  { brokers, partitions }: ClusterSnapshot,
  failedDirs: readonly FailedDir[],
): number[] {
  const hasJustStarted = (id: number): boolean =>
    progress.brokers.some((broker) => broker.id === id && broker.state !== 'up') ||
    nodeRecordOf(progress, id).silentSince !== undefined
  return brokers
    .filter(({ id, state }) => state === 'up' && hasJustStarted(id) && !failedDirs.some(({ broker }) => broker === id))
    .map(({ id }) => id)
    .filter((id) => partitions.some(({ offlineReplicas }) => offlineReplicas.includes(id)))
}

/** The failed directories, declarations and unseen runs, as updated by the current reading. */
interface Observed {
  readonly failedDirs: readonly FailedDir[]
  readonly declarations: readonly Declaration[]
  /** Brokers that started and stopped again since the last snapshot. */
  readonly ranUnseen: readonly number[]
}

/** Whether no replicated partition is offline, no directory has failed, and no alarm is raised. */
function isCalm({ snapshot, alarms, isLive }: Reading, failedDirs: readonly FailedDir[]): boolean {
  const isContested = ({ leader, replicas }: PartitionState): boolean => leader === null && replicas.length > 1
  return isLive && alarms.length + failedDirs.length === 0 && !snapshot.partitions.some(isContested)
}

/** Whether brokers have only stopped and started: nothing was declared, done or lost. */
export function isUneventful({ remembered, progress }: Incident, reading: Reading): boolean {
  // The declarations and salvages that the last incident has left are no news.
  const last = progress.earlier?.at(-1) ?? NO_PROGRESS
  const known = new Set(salvageFoldersIn(last))
  return (
    isCalm(reading, progress.failedDirs) &&
    (remembered.declarations ?? []).every(({ at }) => last.finishedAt !== null && at <= last.finishedAt) &&
    progress.timeline.every(({ step }) => step === null) &&
    !progress.partitions.some(mayLackRecords) &&
    salvageFoldersIn(progress).every((folder) => known.has(folder))
  )
}

/**
 * Builds the rule that marks the brokers which may have lost records unseen.
 * - `isUnread` is set when a broker goes down, unless a step stopped it, or when one of its log directories fails.
 * - `hasTruncated` is set when an unread broker runs again, because it then truncates its logs to match its leaders.
 *
 * A return clears `isUnread` instead if the broker cannot have followed another leader. So does a routine restart: the
 * broker leaves and returns while the cluster is calm and nothing is declared about it, as in every rolling restart.
 */
function unreadBrokerRule(
  progress: Progress,
  reading: Reading,
  { failedDirs, declarations, ranUnseen }: Observed,
): (node: NodeRecord) => NodeChanges {
  const { snapshot, returned = [] } = reading
  const wasDown = (broker: number): boolean =>
    progress.brokers.some(({ id, state }) => id === broker && state === 'down')
  // A reading can find a starting broker fenced, or unfenced before it answers. One with a failed directory is fenced without a start.
  const wasAway = (broker: number): boolean =>
    wasDown(broker) ||
    (progress.brokers.some(({ id, state }) => id === broker && state === 'fenced') &&
      !failedDirs.some((dir) => dir.broker === broker))
  const lacking = (dirs: readonly FailedDir[], others: readonly FailedDir[]): number[] =>
    dirs.filter((dir) => !others.some((other) => isSameDir(dir, other))).map(({ broker }) => broker)
  const isStopped = (broker: number): boolean =>
    declarations.some((fact) => fact.broker === broker && fact.by === 'stop')
  const left = [
    ...snapshot.brokers
      .filter(({ id, state }) => (state === 'down' || returned.includes(id)) && !wasDown(id) && !isStopped(id))
      .map(({ id }) => id),
    ...lacking(failedDirs, progress.failedDirs),
  ].filter((id) => hasReplicas(snapshot, id) || isZookeeperBlackout(snapshot))
  const repaired = lacking(progress.failedDirs, failedDirs)
  const { emptied } = groupBrokersByDeclaration(declarations)
  // An operator with an open declaration about any disk is in an incident, so the return of another broker is no routine restart.
  const isRoutine =
    isCalm(reading, failedDirs) && !declarations.some(({ by, phase }) => by === 'operator' && phase !== 'past')
  return ({ id, isUnread, hasTruncated, isRoutineRestart }) => {
    const hasLeft = left.includes(id)
    const hasRejoined = wasAway(id) && isCountedOn(snapshot.brokers.find((broker) => broker.id === id)?.state)
    const isUp = snapshot.brokers.some((broker) => broker.id === id && broker.state === 'up')
    const isBack = isUnread && (hasRejoined || (isUp && repaired.includes(id)))
    const isDeclared = declarations.some(({ broker, phase }) => broker === id && phase !== 'past')
    const restarts = isRoutine && (isRoutineRestart || (hasLeft && !isUnread)) && !returned.includes(id) && !isDeclared
    const hasOldDisks = !emptied.has(id) && !failedDirs.some(({ broker }) => broker === id)
    const isWhole =
      isBack && (restarts || (hasRejoined && !hasTruncated && hasOldDisks && hasFollowedNoOne(id, snapshot, progress)))
    const hasRunUnread = (hasLeft && returned.includes(id)) || (isUnread && ranUnseen.includes(id))
    return {
      isUnread: hasLeft || (isUnread && !isWhole),
      hasTruncated: hasTruncated || (isBack && !isWhole) || hasRunUnread,
      isRoutineRestart: restarts && !isWhole,
    }
  }
}

/**
 * Whether the broker cannot have truncated a log to follow another leader. Each of its partitions must be offline, have
 * no other replica, or have had only this broker as its leader since it was offline.
 */
function hasFollowedNoOne(broker: number, snapshot: ClusterSnapshot, progress: Progress): boolean {
  const { partitions, brokers } = snapshot
  const isFirstUp = brokers.every(({ id, state }) => id === broker || state === 'down')
  if (isFirstUp && hasBeenAloneSinceBlackout(progress, broker)) return true
  if (isZookeeperBlackout(snapshot)) return false
  return partitions.every((state) => {
    if (!state.replicas.includes(broker) || state.leader === null || state.replicas.length === 1) return true
    const before = findPartition(progress.partitions, state)?.state
    // A second epoch can be that of another leader, from which the preferred replica has taken over.
    return state.leader === broker && before?.leader === null && state.leaderEpoch === before.leaderEpoch + 1
  })
}

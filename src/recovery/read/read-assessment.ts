import { type Assessment, assessing } from '../../assessment/assessment.js'
import { withClosingSteps } from '../../assessment/closing/closing-steps.js'
import { diskLogsIn, NO_DISK_LOGS } from '../../assessment/comparison/disk-logs.js'
import { electionsBy, type MethodChoice } from '../../assessment/plan/election-method.js'
import { areChoicesFromEarlierIncident, NO_CHOICES, type OperatorChoices } from '../../assessment/steps/choices.js'
import { withInspectableBrokers } from '../../assessment/steps/inspect-rules.js'
import { nodesToHoldOrRunAsController } from '../../assessment/steps/safeguards.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { withRememberedAlarms } from '../../incident/detectors/alarms.js'
import { groupBrokersByDeclaration } from '../../incident/detectors/declarations.js'
import type { RememberedFacts } from '../../incident/detectors/remembered.js'
import {
  type IncidentStores,
  keepFacts,
  loadFacts,
  notKept,
  recordApplied,
  recordedLogs,
} from '../../incident/incident-stores.js'
import { hasNothingToWipe } from '../../incident/origin/log-origin.js'
import { canOrderStarts, isOpen } from '../../incident/outcome/lifecycle.js'
import { hasNewUnseenElection } from '../../incident/outcome/unseen-elections.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { Reading } from '../../incident/state/reading.js'
import { type Incident, NO_PROGRESS, type Progress } from '../../incident/state/record.js'
import { impairedIn } from '../../incident/state/service-history.js'
import { observing, update } from '../../incident/update.js'
import { alarmsAndPossiblyEmptiedLeaders } from '../../incident/updates/detect.js'
import { reportsReassignments } from '../../kafka/cluster/capabilities.js'
import { type Capabilities, type Cluster, type PendingMove, takeSnapshot } from '../../kafka/cluster/cluster.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import { type LogSizes, readLogSizes } from '../../kafka/cluster/log-sizes.js'
import type { Service } from '../../kafka/cluster/service.js'
import {
  answeringBrokers,
  type Broker,
  type ClusterSnapshot,
  groupByTopic,
  isNoBrokerUp,
  isZookeeperBlackout,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { isUnderReplicated } from '../../kafka/replication/in-sync.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { type CheckedCluster, withCheckedReplicas } from './check-replicas.js'
import { configuredVoters } from './configured-voters.js'
import { GroupFollower } from './group-follower.js'
import type { HistoryStartReader } from './history-starts.js'
import { LeaderStarts } from './leader-starts.js'
import { ledToRead } from './led-logs.js'
import type { LeftOutDirSearch } from './left-out-dirs.js'
import { withLoggedTears } from './logged-tears.js'
import { missingFoldersOf } from './missing-salvages.js'
import { type DirectoryCluster, type DirectoryQuery, withDirectories } from './read-directories.js'
import type { GroupsCluster } from './read-groups.js'
import { brokersReturned, type Facts, type LogOptions, type LogsCluster, readLogs } from './read-logs.js'
import { withStopCosts } from './read-stop-costs.js'
import type { StrayFolderReader } from './stray-folders.js'

export type ClusterToRead = LogsCluster &
  DirectoryCluster &
  GroupsCluster &
  CheckedCluster &
  Pick<Cluster, 'pendingMoves' | 'reachesController' | 'unloadedCoordinators' | 'throttles'>

/** Checks that a cluster serves, beyond what its metadata and its leaders show. */
export interface ServiceChecks {
  /** Adds the problem `noQuorum` if ZooKeeper is down, or the KRaft controllers of a migration are. */
  withZookeeper(cluster: ClusterToRead, snapshot: ClusterSnapshot): Promise<ClusterSnapshot>
  /** Without `mayWait`, a suspect is left to the next reading. */
  read(cluster: ClusterToRead, snapshot: ClusterSnapshot, progress: Progress, mayWait: boolean): Promise<Service>
}

/** What the nodes' supervisors and hosts show, from reading to reading. */
export interface Supervision {
  /** Calls `assess` with `Reading.supervised` added, once or twice. */
  assess(reading: Reading, progress: Progress, assess: (reading: Reading) => Promise<Assessment>): Promise<Assessment>
  /** Whether the hosts have shown something new since this assessment. Call it regularly: it also asks them again. */
  hasNewsFor(assessment: Assessment): boolean
}

/** What the guide needs of this machine. */
export interface RecordPorts extends IncidentStores {
  /** The addresses at which the cluster is reached. */
  readonly servers: readonly string[]
  /** What interrupted elections have left on a cluster. Never rejects. */
  leftByElections(clusterId: string): Promise<Pick<Reading, 'ordersLeft' | 'hasUnfinishedJournal'>>
  hasSalvage(folder: string): Promise<boolean>
  /** How many bytes fit into the incident's folder for saves. Null if it cannot be used. Never rejects. */
  readonly bytesForSaves?: (progress: Progress) => Promise<number | null>
  /** What the operator has chosen by hand. Never rejects. Absent: nothing. */
  readonly choices?: (clusterId: string) => Promise<OperatorChoices>
  /** Whether the profile has a command that inspects this broker's disks on its host. Absent: it has none. */
  readonly canInspect?: (broker: Broker) => boolean
  /** Absent: each reading reads the groups by itself. */
  readonly groups?: GroupFollower
  readonly request?: Assessment['request']
  /** What the command line has chosen for this run. */
  readonly runChoices?: Pick<OperatorChoices, 'isFirst' | 'moveRate'>
  /** Absent: no host is reached. */
  readonly hosts?: Hosts
  /** Adds `foundHosts` to a reading, and remembers the addresses in it. */
  readonly findHosts?: (reading: Reading, progress: Progress) => Promise<Reading>
  /** Absent: no host is searched for the stray logs of KRaft brokers. */
  readonly strayFolders?: StrayFolderReader
  readonly historyStarts?: HistoryStartReader
  readonly leftOutDirs?: LeftOutDirSearch
  /** Absent: each reading asks the leaders by itself. */
  readonly leaderStarts?: LeaderStarts
  /** Absent where no node is stopped, started or shown, so that no host is waited for. */
  readonly supervision?: Supervision
  /** Absent in commands that do not say whether the cluster is well. */
  readonly service?: ServiceChecks
  /** How long a protective stop must be seen to hold. Absent: the default. ms */
  readonly holdMs?: number
}

export interface ReadOptions extends LogOptions {
  /** A snapshot that was just read, with ELR, configurations and quorum. It is used if it has the log directories. */
  readonly snapshot?: ClusterSnapshot
  /** This run's last assessment. Its unchanged partitions are not kept twice, and facts that it could not store still count. */
  readonly previous?: Assessment
  readonly capabilities?: Capabilities
  /** The method with which the steps elect. The default is `auto`. */
  readonly electionMethod?: MethodChoice
  /** Reject if the pending reassignments cannot be read. The steps do without them, and a plan for Kafka's tools cannot. */
  readonly needsMoves?: boolean
  /** Leaves the consumer groups unread, for an assessment that is not stored. */
  readonly skipsGroups?: boolean
  /** Declarations that a dry run assumes and does not store. They decide which sizes and reassignments are read. */
  readonly assumed?: Pick<RememberedFacts, 'declarations'>
  /** Also read and record what these log directories hold. */
  readonly directories?: DirectoryQuery
}

/** Reads the cluster, notes what it shows in the incident record, and gives the steps. Sends nothing that writes. */
export async function readAssessment(
  cluster: ClusterToRead,
  ports: RecordPorts,
  options: ReadOptions,
): Promise<Assessment> {
  const { snapshot: given, previous } = options
  const { leaderStarts = new LeaderStarts() } = ports
  if (given === undefined || isNoBrokerUp(given)) leaderStarts.noteGap()
  const first = given?.logDirs == null ? await takeSnapshot(cluster, true, previous?.reading.snapshot ?? given) : given
  const { clusterId } = first
  const stored = await ports.progress.load(clusterId).then(
    (progress) => ({ progress, trouble: null }),
    (error: unknown) => ({ progress: NO_PROGRESS, trouble: notKept(error) }),
  )
  // The disks of brokers in ZooKeeper mode name no partitions, so a record that has followed the outage knows more.
  if (
    isZookeeperBlackout(first) &&
    canOrderStarts(stored.progress) &&
    stored.progress.partitions.some(({ logs }) => logs.length > 0)
  )
    throw new NoBrokerReachableError([], 'every broker is down')
  const last = previous?.reading.snapshot.clusterId === clusterId ? previous.incident.remembered : undefined
  const facts: Facts = {
    before: last?.trouble === undefined ? await loadFacts(ports.memory, clusterId) : last,
    add: (before, event) => keepFacts(ports.memory, clusterId, event, before),
  }
  // Before the logs: the check of leaders that follows them has to be the last request.
  const early = await readMoves(cluster, first, facts.before, options)
  const isIncident = isOpen(stored.progress) || first.partitions.some(isUnderReplicated)
  const startOf = isIncident ? await leaderStarts.ofAll(cluster, first) : undefined
  const { examined, logs, remembered } = await readLogs(cluster, first, facts, {
    ...options,
    leaderStarts,
    expected: [...(options.expected ?? []), ...recordedLogs(stored.progress)],
    holdsNothing: (broker, state, leaderLog) => hasNothingToWipe(stored.progress, state, broker, leaderLog),
    alsoRead: (snapshot) => [
      ...ledToRead(snapshot, { remembered: facts.before, progress: stored.progress }, startOf),
      ...(options.alsoRead?.(snapshot) ?? []),
    ],
  })
  const { offline } = examined
  const snapshot = (await ports.service?.withZookeeper(cluster, examined.snapshot)) ?? examined.snapshot
  const {
    capabilities,
    moves: listed,
    logSizes,
  } = snapshot === first ? early : await readMoves(cluster, snapshot, remembered, options)
  const moves = listed ?? NO_MOVES
  const [left, missingFolders, voters] = await Promise.all([
    ports.leftByElections(snapshot.clusterId),
    missingFoldersOf(stored.progress, ports.hasSalvage),
    configuredVoters(cluster, snapshot),
  ])
  const { alarms, unsure } = alarmsAndPossiblyEmptiedLeaders({ ...examined, snapshot }, remembered)
  const returned = brokersReturned(first, snapshot, (was) => was === 'down')
  const reading: Reading = {
    snapshot,
    isLive: snapshot.problems.every(({ code }) => code !== 'noMetadata'),
    ...(returned.length > 0 && { returned }),
    ...(previous && last && isServiceKnown(previous) && { previousAt: previous.reading.snapshot.readAt }),
    logs: new Map(logs.map((evidence) => [partitionName(evidence.state), evidence])),
    alarms,
    doubts: unsure,
    planning: {
      ...clusterContext(snapshot),
      elections:
        capabilities === null || offline.length === 0
          ? 'stock'
          : electionsBy(options.electionMethod ?? 'auto', capabilities),
      strategy: 'rank',
      accepted: new Set(),
      reassigning: new Set(moves.keys()),
      internalTopics: snapshot.internalTopics,
      emptyBrokers: new Set(examined.allEmpty.keys()),
    },
    ...(capabilities && { capabilities }),
    moveTargets: new Map([...moves].map(([name, { target }]) => [name, target])),
    ...(moves.size > 0 && { addedByMoves: new Map([...moves].map(([name, { adding }]) => [name, adding])) }),
    ...(listed === null && { areMovesUnknown: true }),
    ...(logSizes && { logSizes }),
    ...left,
    ...voters,
    missingFolders,
  }
  const before = { remembered, progress: stored.progress }
  const completed = (await ports.historyStarts?.complete(reading, stored.progress)) ?? reading
  const assessed = await observeAndAssess(
    (await ports.leftOutDirs?.complete(cluster, leaderStarts, completed, before)) ?? completed,
    before,
    ports,
    stored.trouble,
    (advice) => withService(cluster, ports, advice),
  )
  const { groups = new GroupFollower() } = ports
  const requested = { ...(await withLoggedTears(cluster, ports, assessed)), request: ports.request }
  const informed = options.skipsGroups ? requested : await groups.follow(cluster, ports, requested)
  const advised = await withThrottles(cluster, await withStopCosts(cluster, informed))
  const assessment = withClosingSteps(await withCheckedReplicas(cluster, ports, advised, options.durationMs))
  const { directories, durationMs } = options
  return directories === undefined ? assessment : withDirectories(cluster, assessment, ports, directories, durationMs)
}

/** Whether the incident state shows which partitions served at that reading. It is not written while no incident is open. */
function isServiceKnown({ incident, reading }: Assessment): boolean {
  return isOpen(incident.progress) || impairedIn(reading.snapshot).size === 0
}

/** Checks the service once the steps have no work left, or wait for what a fault would keep from happening. */
async function withService(cluster: ClusterToRead, ports: RecordPorts, advice: Assessment): Promise<Assessment> {
  const { steps, incident, choices } = advice
  const { snapshot } = advice.reading
  const action = steps[0]?.action
  const isDue = action === undefined || (action.kind === 'wait' && ['minIsr', 'caughtUp'].includes(action.until))
  if (ports.service === undefined || !isDue || isNoBrokerUp(snapshot)) return advice
  const service = await ports.service.read(cluster, snapshot, incident.progress, action === undefined)
  const reading = { ...advice.reading, service }
  return service.faults.length === 0
    ? { ...advice, reading }
    : runInSlices(assessing(reading, incident, choices), sharedSlices)
}

/**
 * Reads the throttles where replicas may move, and with the service checks, which find those of a killed run. The topics
 * are searched only if a broker has a rate, since `throttleChanges` leaves no list without one.
 */
async function withThrottles(cluster: ClusterToRead, assessment: Assessment): Promise<Assessment> {
  const { snapshot, service, logSizes } = assessment.reading
  if (service === undefined && logSizes === undefined) return assessment
  const brokers = answeringBrokers(snapshot)
  const rates = await cluster.throttles(brokers, [])
  const topics = (): string[] => [...groupByTopic(snapshot.partitions).keys()]
  const throttles = rates.settings.length === 0 ? rates : await cluster.throttles(brokers, topics())
  return { ...assessment, reading: { ...assessment.reading, throttles } }
}

const NO_MOVES: ReadonlyMap<string, PendingMove> = new Map()

/** The pending reassignments and the sizes of partitions that a step may elect or move, and what the cluster supports for that. */
async function readMoves(
  cluster: ClusterToRead,
  snapshot: ClusterSnapshot,
  remembered: RememberedFacts,
  options: ReadOptions,
): Promise<{
  /** Null if they are unknown. */
  readonly moves: typeof NO_MOVES | null
  readonly capabilities: Capabilities | null
  readonly logSizes: LogSizes | null
}> {
  const { declarations } = options.assumed ?? remembered
  const { withoutRecords } = groupBrokersByDeclaration(declarations)
  const withGoneDir = new Set(
    declarations?.flatMap(({ broker, disks, phase }) => (disks === 'gone' && phase === 'failed' ? broker : [])),
  )
  const hasLostReplica = ({ replicas, offlineReplicas }: PartitionState): boolean =>
    replicas.some((id) => withoutRecords.has(id)) || offlineReplicas.some((id) => withGoneDir.has(id))
  const mayMove = snapshot.partitions.filter((state) => state.leader === null || hasLostReplica(state))
  const sized = mayMove.filter(hasLostReplica)
  const capabilities =
    options.capabilities ?? (mayMove.length === 0 ? null : await cluster.capabilities().catch(() => null))
  const isAsked = capabilities !== null && mayMove.length > 0 && reportsReassignments(snapshot, capabilities)
  const failed = (error: unknown): null | Promise<never> => (options.needsMoves ? Promise.reject(error) : null)
  // Without a quorum or the permission, no reassignment can be sent either.
  const unasked = capabilities === null && mayMove.length > 0 ? null : NO_MOVES
  const [moves, read] = await Promise.all([
    isAsked ? cluster.pendingMoves(mayMove).catch(failed) : unasked,
    sized.length === 0 ? null : readLogSizes(cluster, answeringBrokers(snapshot), sized),
  ])
  return { capabilities, moves, logSizes: read?.sizes ?? null }
}

type AssessPorts = IncidentStores &
  Pick<
    RecordPorts,
    | 'servers'
    | 'canInspect'
    | 'holdMs'
    | 'bytesForSaves'
    | 'choices'
    | 'runChoices'
    | 'hosts'
    | 'findHosts'
    | 'strayFolders'
    | 'supervision'
  >

/** Notes a view in the record and advises from both. A healthy cluster leaves no trace, unless an incident is open or an unclean election shows one. */
export async function observeAndAssess(
  given: Reading,
  before: Incident,
  ports: AssessPorts,
  trouble: string | null = null,
  complete: (advice: Assessment) => Promise<Assessment> | Assessment = (advice) => advice,
): Promise<Assessment> {
  const located = (await ports.findHosts?.(given, before.progress)) ?? given
  const read = (await ports.strayFolders?.complete(located, before.remembered.declarations)) ?? located
  const at = read.snapshot.readAt
  const assess = (from: Reading): Promise<Assessment> => assessUnrecorded(from, before, ports)
  const advice = await complete(await (ports.supervision?.assess(read, before.progress, assess) ?? assess(read)))
  const { reading, incident, choices } = advice
  const { supervised } = reading
  const observed = observedEvent({ ...read, ...(supervised && { supervised }) }, ports)
  const troubled = async (text: string): Promise<Assessment> => {
    const alarm: Alarm = { code: 'memoryFails', text, broker: null, partitions: [] }
    return runInSlices(assessing({ ...reading, alarms: [...reading.alarms, alarm] }, incident, choices), sharedSlices)
  }
  if (trouble !== null) return troubled(trouble)
  if (before.remembered.trouble !== undefined) return advice
  if (
    advice.steps.length === 0 &&
    !isOpen(before.progress) &&
    !hasNewUnseenElection(before.progress, incident.progress)
  ) {
    return { ...advice, reading, incident: { ...incident, progress: before.progress } }
  }
  const advised: IncidentEvent = {
    type: 'advised',
    next: advice.steps[0] ?? null,
    nodes: nodesToHoldOrRunAsController(advice.steps, reading),
    missingFolders: reading.missingFolders,
    at,
  }
  const applied = { before, after: update(incident, advised) }
  return recordApplied(ports, reading.snapshot.clusterId, [observed, advised], applied).then(
    (recorded) => ({ ...advice, reading, incident: recorded }),
    (error: unknown) => troubled(notKept(error)),
  )
}

function observedEvent(reading: Reading, { servers }: AssessPorts) {
  return { type: 'observed', reading, servers, at: reading.snapshot.readAt } satisfies IncidentEvent
}

async function assessUnrecorded(read: Reading, before: Incident, ports: AssessPorts): Promise<Assessment> {
  const incident = await runInSlices(observing(before, observedEvent(read, ports)), sharedSlices)
  const alarms = read.isLive ? withRememberedAlarms(read.alarms, incident.remembered) : read.alarms
  const isAnyOffline = read.snapshot.partitions.some(({ leader }) => leader === null)
  const bytesForSaves = isAnyOffline ? await ports.bytesForSaves?.(incident.progress) : null
  const held: Reading = {
    ...read,
    alarms,
    ...(ports.hosts?.key != null && { hostsVia: ports.hosts.key }),
    ...(ports.hosts?.supervisor.risk && { supervisorRisk: ports.hosts.supervisor.risk }),
    ...(bytesForSaves != null && { bytesForSaves }),
    ...(ports.holdMs !== undefined && { holdMs: ports.holdMs }),
  }
  const reading = withInspectableBrokers(withDiskLogs(held, incident), incident.progress, ports.canInspect)
  const saved = (await ports.choices?.(read.snapshot.clusterId)) ?? NO_CHOICES
  const current = areChoicesFromEarlierIncident(saved, incident.progress) ? NO_CHOICES : saved
  const choices = ports.runChoices === undefined ? current : { ...current, ...ports.runChoices }
  return runInSlices(assessing(reading, incident, choices), sharedSlices)
}

function withDiskLogs(reading: Reading, incident: Incident): Reading {
  const diskLogs = diskLogsIn(incident, reading.snapshot, reading.missingFolders)
  if (diskLogs === NO_DISK_LOGS) return reading
  return { ...reading, logs: new Map([...reading.logs].map(([name, evidence]) => [name, diskLogs(evidence)])) }
}

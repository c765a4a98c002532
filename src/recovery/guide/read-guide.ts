import { type Assessment, assessing } from '../../assessment/assessment.js'
import { diskLogsIn, NO_DISK_LOGS } from '../../assessment/comparison/disk-logs.js'
import { electionsBy } from '../../assessment/plan/election-method.js'
import { type Choices, NO_CHOICES } from '../../assessment/steps/choices.js'
import { withInspectable } from '../../assessment/steps/inspect-rules.js'
import { nodesAskedBy } from '../../assessment/steps/safeguards.js'
import { readMoveTargets } from '../../election/apply/move-replicas.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { declaredBrokers } from '../../incident/detectors/declarations.js'
import { unavailable } from '../../incident/detectors/led-to-read.js'
import { type Situation, situationContext, withRecorded } from '../../incident/detectors/situation.js'
import type { IncidentEvent } from '../../incident/event.js'
import { type IncidentStores, recordApplied, recordedLogs } from '../../incident/incident-stores.js'
import { hasNoQuorum } from '../../incident/observe-nodes.js'
import { WATCH_LIMIT } from '../../incident/observe-partitions.js'
import type { Reading } from '../../incident/reading.js'
import { type Incident, NO_PROGRESS, type Progress } from '../../incident/record.js'
import { isOpen, observing, update } from '../../incident/update.js'
import { reportsReassignments } from '../../kafka/cluster/capabilities.js'
import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import { takeSnapshot } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type Broker,
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  passedOverIn,
} from '../../kafka/cluster/snapshot.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { errorText } from '../../lib/text/error-text.js'
import type { WellLed } from '../live/read-led-logs.js'
import { readConsistently, type SituationCluster } from '../use-cases/read-situation.js'

export type GuideCluster = SituationCluster & Pick<Cluster, 'capabilities' | 'pendingMoves' | 'brokerConfig'>

/** What the guide needs of this machine. */
export interface GuidePorts extends IncidentStores {
  /** The addresses at which the cluster is reached. */
  readonly servers: readonly string[]
  /** What interrupted elections have left on a cluster. Never rejects. */
  leftByElections(clusterId: string): Promise<Pick<Reading, 'ordersLeft' | 'hasUnfinishedJournal'>>
  hasSalvage(folder: string): Promise<boolean>
  /** What the operator has chosen by hand. Never rejects. Absent: nothing. */
  readonly choices?: (clusterId: string) => Promise<Choices>
  /** Whether the profile has a command that inspects this broker's disks on its host. Absent: it has none. */
  readonly canInspect?: (broker: Broker) => boolean
  /** How long a protective stop must be seen to hold. Absent: the default. ms */
  readonly holdMs?: number
}

export interface GuideOptions {
  /** How long logs may take. ms */
  readonly durationMs: number
  /** A snapshot that was just read, with ELR, configurations and quorum. It is used if it has the log directories. */
  readonly snapshot?: ClusterSnapshot
  /** Logs that were read already. Those of offline partitions that have not changed are not read again. */
  readonly known?: readonly PartitionEvidence[]
  /** Logs as they were at some earlier time, beside those in the record: they save round trips. */
  readonly expected?: readonly PartitionEvidence[]
  /** An earlier snapshot that is still in memory: its unchanged partitions are not kept twice. */
  readonly previous?: ClusterSnapshot
  readonly wellLed?: WellLed
  readonly capabilities?: Capabilities
}

export interface LiveGuide extends Assessment {
  readonly situation: Situation
  /** Null: no partition is offline, or the brokers did not report them. */
  readonly capabilities: Capabilities | null
}

/** Reads the cluster, notes what it shows in the incident record, and gives the steps. Sends nothing that writes. */
export async function readAssessment(
  cluster: GuideCluster,
  ports: GuidePorts,
  options: GuideOptions,
): Promise<LiveGuide> {
  const { snapshot: given, previous = given, capabilities: offered, ...reading } = options
  const first = given?.logDirs == null ? await takeSnapshot(cluster, true, previous) : given
  const stored = await ports.progress.load(first.clusterId).then(
    (progress) => ({ progress, trouble: null }),
    (error: unknown) => ({ progress: NO_PROGRESS, trouble: errorText(error) }),
  )
  const alsoRead = (snapshot: ClusterSnapshot): PartitionState[] => toRead(snapshot, stored.progress)
  const expected = [...(options.expected ?? []), ...recordedLogs(stored.progress)]
  const read = await readConsistently(cluster, first, { ...reading, memory: ports.memory, expected, alsoRead })
  const { snapshot, situation } = read
  const offline = snapshot.partitions.filter(({ leader }) => leader === null)
  const { withoutRecords } = declaredBrokers(situation.remembered.declarations)
  const mayMove = snapshot.partitions.filter(
    ({ leader, replicas }) => leader === null || replicas.some((id) => withoutRecords.has(id)),
  )
  const capabilities = offered ?? (mayMove.length === 0 ? null : await cluster.capabilities().catch(() => null))
  const [moveTargets, left, missingFolders, voters] = await Promise.all([
    capabilities !== null && mayMove.length > 0 && reportsReassignments(snapshot, capabilities)
      ? readMoveTargets(cluster, mayMove).catch(() => NO_MOVES)
      : NO_MOVES,
    ports.leftByElections(snapshot.clusterId),
    missingFoldersOf(stored.progress, ports),
    configuredVoters(cluster, snapshot),
  ])
  const view: Reading = {
    snapshot,
    isLive: true,
    logs: new Map(read.logs.map((evidence) => [partitionName(evidence.state), evidence])),
    alarms: situation.alarms,
    doubts: situation.unsureLeaders,
    planning: {
      ...situationContext(snapshot),
      elections: capabilities === null || offline.length === 0 ? 'stock' : electionsBy('auto', capabilities),
      strategy: 'rank',
      accepted: new Set(),
      reassigning: new Set(moveTargets.keys()),
      internalTopics: snapshot.internalTopics,
      emptyBrokers: situation.emptyBrokers,
    },
    moveTargets,
    ...left,
    ...voters,
    missingFolders,
  }
  const guide = await guideOf(
    view,
    { remembered: situation.remembered, progress: stored.progress },
    ports,
    stored.trouble,
  )
  return { ...guide, situation: withRecorded(situation, guide.incident.remembered), capabilities }
}

const NO_MOVES: ReadonlyMap<string, readonly number[]> = new Map()

/** Without a quorum no controller names the voters, while a broker still reports its own configuration. */
async function configuredVoters(
  cluster: GuideCluster,
  snapshot: ClusterSnapshot,
): Promise<Pick<Reading, 'configuredVoters'>> {
  const broker = hasNoQuorum(snapshot) ? snapshot.brokers.find(({ state }) => state === 'up') : undefined
  const read = broker === undefined ? null : await cluster.brokerConfig(broker.id)
  return read?.kind === 'read' && read.voters !== undefined ? { configuredVoters: read.voters } : {}
}

/** Notes a view in the record and advises from both. A healthy cluster without an open incident leaves no trace. */
export async function guideOf(
  read: Reading,
  before: Incident,
  ports: IncidentStores & Pick<GuidePorts, 'servers' | 'canInspect' | 'holdMs' | 'choices'>,
  trouble: string | null = null,
): Promise<Assessment> {
  const at = read.snapshot.readAt
  const observed = { type: 'observed', view: read, servers: ports.servers, at } satisfies IncidentEvent
  const incident = await runInSlices(observing(before, observed), sharedSlices)
  const held = ports.holdMs === undefined ? read : { ...read, holdMs: ports.holdMs }
  const view = withInspectable(withDiskLogs(held, incident), incident.progress, ports.canInspect)
  const choices = (await ports.choices?.(read.snapshot.clusterId)) ?? NO_CHOICES
  const advise = (from: Reading): Promise<Assessment> => runInSlices(assessing(from, incident, choices), sharedSlices)
  const troubled = async (problem: string): Promise<Assessment> => {
    const text = `The incident record cannot be kept: ${problem}. Fix that, or set KAFKA_RECOVERY_HOME to another folder`
    const alarm: Alarm = { code: 'memoryFails', text, broker: null, partitions: [] }
    return advise({ ...view, alarms: [...view.alarms, alarm] })
  }
  if (trouble !== null) return troubled(trouble)
  const advice = await advise(view)
  if (before.remembered.trouble !== undefined) return advice
  if (advice.steps.length === 0 && !isOpen(before.progress)) {
    return { ...advice, view, incident: { ...incident, progress: before.progress } }
  }
  const advised: IncidentEvent = {
    type: 'advised',
    next: advice.steps[0] ?? null,
    nodes: nodesAskedBy(advice.steps),
    at,
  }
  const applied = { before, after: update(incident, advised) }
  return recordApplied(ports, view.snapshot.clusterId, [observed, advised], applied).then(
    (recorded) => ({ ...advice, view, incident: recorded }),
    (error: unknown) => troubled(errorText(error)),
  )
}

function withDiskLogs(view: Reading, incident: Incident): Reading {
  const diskLogs = diskLogsIn(incident, view.snapshot)
  if (diskLogs === NO_DISK_LOGS) return view
  return { ...view, logs: new Map([...view.logs].map(([name, evidence]) => [name, diskLogs(evidence)])) }
}

/**
 * Every offline partition. Of those with a leader: the watched ones, those whose fenced replica can still be read,
 * those whose only replica in sync could come back shorter while the others are unavailable, and those in which an
 * unclean election has passed over an unavailable replica.
 */
function toRead(snapshot: ClusterSnapshot, { partitions }: Progress): PartitionState[] {
  const { brokers } = situationContext(snapshot)
  const watched = new Map(partitions.map((partition) => [partitionName(partition), partition]))
  let room = WATCH_LIMIT - watched.size
  return snapshot.partitions.filter((state) => {
    if (state.leader === null) return true
    const known = watched.size === 0 ? undefined : watched.get(partitionName(state))
    if (known !== undefined && (known.logs.length > 0 || known.state?.leaderEpoch !== state.leaderEpoch)) return true
    if (room <= 0 || state.isr.length === state.replicas.length) return false
    const away = unavailable(state, brokers)
    const isAtRisk =
      (away.length > 0 && (state.isr.length === 1 || away.some((id) => brokers.get(id) === 'fenced'))) ||
      passedOverIn(snapshot, state).length > 0
    if (isAtRisk) room -= 1
    return isAtRisk
  })
}

async function missingFoldersOf({ partitions }: Progress, { hasSalvage }: GuidePorts): Promise<ReadonlySet<string>> {
  const folders = [...new Set(partitions.flatMap(({ saved }) => saved.map(({ folder }) => folder)))]
  const found = await Promise.all(folders.map(hasSalvage))
  return new Set(folders.filter((_, index) => found[index] !== true))
}

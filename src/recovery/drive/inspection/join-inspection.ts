import { relative } from 'node:path/posix'
import type { Assessment } from '../../../assessment/assessment.js'
import { runsInspectCommand } from '../../../assessment/steps/inspect-rules.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import { type Inspection, inspectedLogsOf, isTorn } from '../../../disks/inspection/inspection.js'
import { logOfLeader } from '../../../incident/detectors/held-logs.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import { lookAt } from '../../../incident/disks/host-reads.js'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import { leftBehindOnDisk } from '../../../incident/ledger/deletions.js'
import { isRecent } from '../../../incident/outcome/lifecycle.js'
import type { DiskLog, IncidentEvent } from '../../../incident/state/event.js'
import type { StepSummary } from '../../../incident/state/progress.js'
import { needsRemedyBeforeStart, type StartFault } from '../../../incident/state/start-faults.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { rangesLackedBy, rangesOfReusedEpochs } from '../../../kafka/replication/log-ranges.js'
import type { Clock } from '../../../lib/clock.js'
import { hostPath, parseHostPath, pathOnHost } from '../../../lib/files/host-path.js'
import { RefusedError } from '../../../lib/refused.js'
import { NONE } from '../../../lib/shared-lists.js'
import { counted } from '../../../lib/text/wording.js'
import { loadOrNothing } from '../../read/read-directories.js'
import { endsThatNoLogContinues } from '../../read/tears.js'
import { directoryCoverageOf, isEveryDirectoryRead, mayHaveReplacedDisk } from './directory-coverage.js'
import { kindOfBrokerStop } from './kind-of-stop.js'
import {
  hasAnyFolder,
  type LogLoadedAtStart,
  logsLoadedAtStart,
  type ReplicaFolders,
  replicaFoldersIn,
} from './loaded-logs.js'
import { whyInspectionIsOutdated } from './outdated-inspection.js'
import { replacedLogsText, splitOffReplacedLogs } from './replaced-folders.js'

const AHEAD_OF_CONTROLLERS =
  'its newest records are from a leader that the controllers do not know, as after their restore from a backup. Once they are saved, compare them with the topic (salvage show), and replay them with salvage produce if it lacks them'

export interface InspectionImportPorts extends IncidentStores {
  /** Null while no broker answers. */
  readonly cluster: Pick<Cluster, 'readReplicaLogs'> | null
  readonly clock: Clock
  readonly requestTimeoutMs: number
}

/** The logs that were read on a broker's disks, as an event for the incident state and as text for the operator. */
export interface DiskReadResult {
  readonly event: IncidentEvent & { readonly type: 'diskRead' }
  /** The number of logs that were read, without those that the broker would create empty. */
  readonly logs: number
  /** One sentence for the operator and the timeline. */
  readonly text: string
  /** Warnings about damage, and about logs that were left out or not found, one line each. */
  readonly notes: readonly string[]
}

/**
 * Imports an inspection, which is the output of `kafka-recovery inspect` on a broker's host, into the incident state.
 * Messages refer to it as `source`.
 * @throws RefusedError, with nothing recorded, if it is of another cluster or an unknown broker. Also if it is
 * outdated, unless it shows that a log which the broker now leads had lost its end in a crash (a torn log).
 */
export async function importInspectionIntoIncident(
  assessment: Assessment,
  inspection: Inspection,
  ports: InspectionImportPorts,
  source = 'the inspection',
): Promise<Omit<DiskReadResult, 'event'>> {
  const { broker, inspectedAt } = inspection
  const found = refuseForeign(assessment, inspection, source)
  const outdated = whyInspectionIsOutdated(assessment, inspection, found)
  if (outdated !== null) {
    const noted = await noteTearsOfLeader(assessment, inspection, found, ports)
    if (noted !== null) return { logs: 0, text: noted, notes: [] }
    const how = `Run inspect again while broker ${broker} is down; nothing was recorded`
    throw new RefusedError('contradicted', `${source}: is outdated: ${outdated}. ${how}`)
  }
  const joined = await compareDiskWithLeaders(assessment, inspection, [], ports)
  const { event, text } = joined
  const faults = startFaultEvents(
    assessment,
    broker,
    (inspection.faults ?? []).filter(needsRemedyBeforeStart),
    event.at,
  )
  const id = `inspected-${broker}-${Date.parse(inspectedAt)}`
  const asked = assessment.steps.find(
    (step) => step.state === 'ready' && step.broker === broker && runsInspectCommand(step.action),
  )
  const step: StepSummary = asked ?? { id, kind: 'inspect', title: text, reason: '', broker, partitions: [] }
  const isRepeated = assessment.done.some((done) => done.id === step.id)
  const noted: IncidentEvent[] = isRepeated ? [] : [{ type: 'step', step, result: 'done', text, at: event.at }]
  await record(ports, assessment.reading.snapshot.clusterId, event, ...faults, ...noted)
  return joined
}

/**
 * Returns the event that records start faults found without host access in place of the earlier ones. Returns no
 * event if `faults` is empty, unless an earlier result that was also found without host access has to be cleared.
 */
export function startFaultEvents(
  { incident }: Assessment,
  broker: number,
  faults: readonly StartFault[],
  at: Date,
): IncidentEvent[] {
  const isNews = faults.length > 0 || lookAt(incident.progress, broker, null)?.via === null
  return isNews ? [{ type: 'hostRead', broker, logDir: null, faults, via: null, at }] : []
}

/**
 * Records what an inspection still shows once its broker leads: the logs that had lost their end. Its start has removed
 * every trace of that. Returns a sentence for the operator, or null if there is no such log.
 */
async function noteTearsOfLeader(
  assessment: Assessment,
  inspection: Inspection,
  found: readonly ReplicaFolders[],
  ports: InspectionImportPorts,
): Promise<string | null> {
  const { reading, incident } = assessment
  const { broker } = inspection
  const torn = found.filter(({ state, current }) => state.leader === broker && current.some(isTorn))
  if (torn.length === 0) return null
  const logs = torn.map(({ state: { topic, partition } }) => ({ topic, partition, broker }))
  const ends = logsLoadedAtStart(assessment, inspection, torn, directoryCoverageOf(assessment, inspection)).flatMap(
    ({ state, log }) => (log === null ? [] : { state, offset: log.logEndOffset }),
  )
  const at = ports.clock.now()
  // A tear is an incident even if every partition has had a leader at each reading.
  const { progress } = incident
  const isUnrecorded = progress.id === null || !isRecent(progress, at)
  await record(
    ports,
    reading.snapshot.clusterId,
    ...(isUnrecorded ? [{ type: 'observed', reading, servers: progress.servers, at } as const] : []),
    { type: 'tearsFound', logs, reused: await endsThatNoLogContinues(assessment, ends, ports.cluster), at },
  )
  return `Broker ${broker} has started since this inspection, with torn logs of ${partitionsText(logs)}. They may have lost their newest records.`
}

/**
 * Refuses an inspection that is not of this cluster and one of its brokers. Returns the replicas of which it has a
 * folder. @throws RefusedError
 */
function refuseForeign(assessment: Assessment, inspection: Inspection, source: string): ReplicaFolders[] {
  const { snapshot } = assessment.reading
  const { clusterId, broker } = inspection
  const refusal = (why: string, reason: 'otherCluster' | 'contradicted' = 'contradicted'): RefusedError =>
    new RefusedError(reason, `${source}: ${why}; nothing was recorded`)
  if (clusterId !== null && clusterId !== snapshot.clusterId) {
    throw refusal(`is of cluster ${clusterId}, not of ${snapshot.clusterId}`, 'otherCluster')
  }
  // Declared brokers count too: a dead broker without replicas leaves the metadata, but its disk may hold records.
  const declared = (assessment.incident.remembered.declarations ?? []).map((fact) => fact.broker)
  const ids = [...new Set([...snapshot.brokers.map(({ id }) => id), ...declared])].sort((a, b) => a - b)
  if (!ids.includes(broker)) throw refusal(`is of broker ${broker}, and the cluster has brokers ${ids.join(', ')}`)
  const found = replicaFoldersIn(inspection, snapshot.partitions).filter(hasAnyFolder)
  // If the inspection has no cluster id, only its logs can show which cluster the disk belongs to.
  if (clusterId === null && found.every(({ current }) => current.length === 0))
    throw refusal('holds no log of a partition of this cluster')
  if (!assessment.reading.isLive && found.length === 0 && inspectedLogsOf(inspection).length > 0) {
    throw refusal(
      'holds no log of a partition that was seen before the outage. With --host-prefix, recover reads the disks itself',
    )
  }
  const foreign = inspection.faults?.find(({ code }) => code === 'otherCluster' || code === 'otherNode')
  if (foreign !== undefined) throw refusal(`has a directory of another broker or cluster, ${foreign.directory}`)
  return found
}

/**
 * Compares the inspected logs of a broker's unavailable replicas with their leaders' logs. It records nothing.
 * A follower that starts truncates whatever its leader lacks. For example, the disk has offsets 0 to 14 and the elected leader
 * only 0 to 12, so the log `matters`: 13 and 14 must be saved first. A log also matters if its leader's log is unknown.
 * @param mounts where the directories were read. Empty for an imported inspection.
 * @param isConfigured the directories were taken from the broker's own settings
 */
export async function compareDiskWithLeaders(
  assessment: Assessment,
  inspection: Inspection,
  mounts: readonly string[],
  ports: Omit<InspectionImportPorts, 'memory' | 'progress'>,
  isConfigured = false,
): Promise<DiskReadResult> {
  const { broker, directories } = inspection
  const { snapshot, planning, isLive } = assessment.reading
  const isUp = planning.brokers.get(broker) === 'up'
  const disks = brokerDisksLookup(assessment.incident)(broker)
  const all = replicaFoldersIn(inspection, snapshot.partitions).filter(
    (replica) => hasAnyFolder(replica) || replica.state.replicas.includes(broker),
  )
  const coverage = directoryCoverageOf(assessment, inspection, isConfigured)
  const { own, replaced } = splitOffReplacedLogs(assessment, inspection, all, coverage)
  // On a stopped broker's host, all remaining directories are read. So if one of its disks is declared emptied, a log
  // that is not found is assumed to have been on that disk.
  const isRestEmptied =
    !isUp &&
    mounts.some((path) => parseHostPath(path) !== null) &&
    disks.pending.some((fact) => fact.disks === 'emptied')
  const replicas = isRestEmptied ? own.filter(hasAnyFolder) : own
  const loaded = logsLoadedAtStart(assessment, inspection, replicas, coverage)
  const old = logsLoadedAtStart(assessment, inspection, replaced, coverage)
  const led = [...loaded, ...old]
    .filter(({ log }) => log !== null)
    .map(({ state }) => state)
    .filter(({ leader }) => leader !== null)
  const options = { durationMs: ports.requestTimeoutMs, history: true, placements: false }
  const evidences = led.length === 0 ? [] : ((await ports.cluster?.readReplicaLogs([...new Set(led)], options)) ?? [])
  const leaders = new Map(evidences.map((read) => [partitionName(read.state), logOfLeader(read.state, read)]))
  const notes = [...directories, ...replicas.flatMap(({ current }) => current)].flatMap(({ warnings }) => warnings)
  const compared = ({ problems: onDisk, isFolderMissing, isEndIntact, ...read }: LogLoadedAtStart): DiskLog[] => {
    const { state, log, salvageable } = read
    const name = partitionName(state)
    const leader = leaders.get(name) ?? null
    const isAhead = leader !== null && log !== null && rangesOfReusedEpochs(leader, log, state.leaderEpoch).length > 0
    const problems = isAhead ? [...onDisk, AHEAD_OF_CONTROLLERS] : onDisk
    notes.push(...problems.map((problem) => `${name}: ${problem}`))
    const isAbsent = read.isRecreated === true && isFolderMissing
    // A log that has problems or is torn gets a second entry without offsets, since the replica may have held more than it shows.
    const unknown =
      problems.length === 0 && read.formerEnd === undefined
        ? []
        : [{ state, log: null, matters: true, ...(isAbsent && { isRecreated: true as const }) }]
    if (log === null) return unknown
    const ofUnknownBranch = leader === null ? NONE : leftBehindOnDisk(salvageable ?? log, leader, state, assessment)
    const matters =
      leader === null || ofUnknownBranch.length > 0 || rangesLackedBy(leader, salvageable ?? log).length > 0
    // If there is an `unknown` entry, the incident state tracks the partition, and must keep the log that was read too.
    return [
      {
        ...read,
        ...(isEndIntact && !isAhead && { isEndIntact }),
        ...(ofUnknownBranch.length > 0 && { ofUnknownBranch }),
        ...(leader !== null && { leaderLog: leader }),
        matters: matters || unknown.length > 0,
      },
      ...unknown,
    ]
  }
  const logs = loaded.flatMap(compared)
  const replacedLogs = old.flatMap(compared)
  // A read of all directories reports the duplicate folders as a fault, and one follows the stop if the host is reached.
  if (replaced.length > 0 && !mounts.some(parseHostPath) && !isEveryDirectoryRead(coverage))
    notes.push(replacedLogsText(broker, replaced))
  const recreated = loaded.filter(({ isRecreated }) => isRecreated).map(({ state }) => state)
  const absent = loaded.filter(({ isFolderMissing, log }) => isFolderMissing && log === null).map(({ state }) => state)
  if (absent.length > 0) notes.push(`The directories that were read lack ${partitionsText(absent)}: is one left out?`)
  const maybeEmptied = disks.returns && mayHaveReplacedDisk(assessment, inspection) ? absent : []
  if (maybeEmptied.length > 0) notes.push('One directory is blank. If it has replaced their disk, declare it emptied.')
  const unchecked = loaded.flatMap(({ isPartlyChecked, state }) =>
    isPartlyChecked && state.leader === null ? state : [],
  )
  if (unchecked.length > 0)
    notes.push(
      `Only the newest part of ${partitionsText(unchecked)} was checked. The start can truncate at earlier damage.`,
    )
  // While no broker answers, the incident state knows only some partitions, so some logs on the disk may not be compared.
  const isPartial =
    absent.length > 0 || (!isLive && all.filter(hasAnyFolder).length < inspectedLogsOf(inspection).length)
  const brokerEpoch = snapshot.controllers?.history?.brokers.get(broker)?.epoch
  const marks = {
    ...kindOfBrokerStop(snapshot, inspection, isPartial),
    ...(mounts.length === 0 ? { inspectedAt: new Date(inspection.inspectedAt) } : {}),
    ...(brokerEpoch === undefined ? {} : { brokerEpoch }),
    ...(!isLive && isPartial && { isProvisional: true as const }),
    ...(maybeEmptied.length > 0 && { maybeEmptied: maybeEmptied.map(partitionName) }),
    ...(isRestEmptied && {
      absent: own.flatMap((replica) => (hasAnyFolder(replica) ? [] : partitionName(replica.state))),
    }),
  }
  const taken = [...loaded, ...old].filter((one) => one.log !== null && !one.isFolderMissing && !one.isRecreated).length
  const verdict =
    recreated.length === 0
      ? ''
      : ` It is not intact: the broker would start with empty logs of ${partitionsText(recreated)}.`
  const again = mounts.length === 0 ? 'inspect it again' : 'declare it again'
  if (recreated.length > 0) {
    notes.unshift(
      `If the disk can be repaired, or is the wrong volume, see to that before the next step, and ${again}.`,
    )
  } else if (absent.length > 0 && inspectedLogsOf(inspection).length === 0) {
    notes.unshift(
      `No log was found. Check that the path is right and that the broker's volume is mounted there, and ${again}.`,
    )
  }
  const where = mounts.length === 0 ? `from the inspection of broker ${broker}` : `on the disk of broker ${broker}`
  const hasEveryLog = !isPartial && recreated.length === 0 && own.every(hasAnyFolder)
  const separateMetadataDir = hasEveryLog ? await lostMetadataDirOf(assessment, inspection, ports) : undefined
  const found = { broker, mounts, logs, isPartial, marks, ...(separateMetadataDir && { separateMetadataDir }) }
  return {
    event: { type: 'diskRead', ...found, replacedLogs, at: ports.clock.now() },
    logs: taken,
    text: `Read ${counted(taken, 'log')} ${where}.${verdict}`,
    notes,
  }
}

/**
 * Returns the directory that is declared lost, if it is known to be a metadata.log.dir outside log.dirs, and so held no
 * replica. An inspection that had the broker's settings shows that directly. Otherwise the broker must have reported
 * its log.dirs without this directory, and all of those must have been read and lack the metadata log. Finding every
 * replica's log is not enough, because the broker may have refilled a new disk.
 */
async function lostMetadataDirOf(
  { reading: { snapshot }, incident }: Assessment,
  inspection: Inspection,
  stores: Pick<IncidentStores, 'directories'>,
): Promise<string | undefined> {
  const { broker, directories } = inspection
  const { pending } = brokerDisksLookup(incident)(broker)
  const [lost, ...others] = pending.flatMap(({ logDir, disks }) => (disks === 'intact' ? [] : (logDir ?? [])))
  if (lost === undefined || others.length > 0 || snapshot.usesZookeeper) return undefined
  if (directories.some(({ path, isMetadataOnly }) => isMetadataOnly && pathOnHost(path) === lost))
    return hostPath(broker, lost)
  const reported = (await loadOrNothing(stores, snapshot, [])).directories.filter((dir) => dir.broker === broker)
  const isApart =
    reported.length > 0 &&
    directories.length >= reported.length &&
    directories.every(({ metadataEndOffset }) => metadataEndOffset === null) &&
    [...reported, ...directories].every(({ path }) => areApart(pathOnHost(path), lost))
  return isApart ? hostPath(broker, lost) : undefined
}

/** Whether neither directory contains the other. An operator may declare a mount point, such as /mnt/d2 for /mnt/d2/kafka. */
function areApart(a: string, b: string): boolean {
  return [relative(a, b), relative(b, a)].every((way) => way.split('/')[0] === '..')
}

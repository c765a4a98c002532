import { affectedPartitions } from '../../assessment/repair/affected-partitions.js'
import { type DiagnosedDirectory, diagnoseDirectories } from '../../assessment/repair/diagnosis.js'
import { type GateDirectory, type GateInput, gateOf, withContents } from '../../assessment/repair/gate.js'
import { type HeldPartitions, heldPartitions } from '../../assessment/repair/held-partitions.js'
import { restartImpact } from '../../assessment/repair/impact.js'
import { phaseOf, showsEmptied } from '../../assessment/repair/phase.js'
import { type ReturnProgress, returnProgress } from '../../assessment/repair/progress.js'
import type { RepairReading, RepairTarget } from '../../assessment/repair/reading.js'
import { seenEmptyUnplaced, withoutWhole, withSeenEmpty } from '../../assessment/repair/seen-empty-held.js'
import { maybeWiped } from '../../assessment/repair/wiped.js'
import { lastHostOf } from '../../assessment/steps/inspect-rules.js'
import type { SeenEmpty } from '../../incident/detectors/seen-empty.js'
import { disksIn } from '../../incident/disks.js'
import { observeDirectories } from '../../incident/observe-directories.js'
import {
  findSeen,
  type SeenBroker,
  type SeenCluster,
  type SeenPlacementsStorage,
} from '../../incident/seen-placements.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { type PartitionEvidence, reportedLog } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicConfig } from '../../kafka/cluster/snapshot.js'
import { rankOrder } from '../../kafka/replication/rank.js'
import { errorText } from '../../lib/text/error-text.js'
import { counted } from '../../lib/text/wording.js'
import { type GuidePorts, readAssessment } from '../guide/read-guide.js'
import { electedKnowingly } from './elected-knowingly.js'

export interface RepairOptions {
  /** How long logs may take. ms */
  readonly durationMs: number
  /** partitionName of those that the operator gives up. */
  readonly writtenOff: ReadonlySet<string>
  readonly placements: SeenPlacementsStorage
  readonly ports: GuidePorts
  /**
   * Which replicas lie where is noted of the other brokers, too. False where someone else does that, and this is read again and again: on a large
   * cluster it is most of what is read. Default: true.
   */
  readonly otherBrokers?: boolean
  /** For rates. */
  readonly previous?: ReturnProgress
}

/** The broker, or the directory, is none of this cluster. One line that names those there are. */
export class NoSuchDirectoryError extends Error {
  override readonly name = 'NoSuchDirectoryError'
}

/** Logs are read of so many partitions of one directory at most; for the rest the metadata has to do. */
const LOGS_READ = 20_000

/** Reads all that a repair depends on, and notes what was seen for when no one can tell any more. Sends nothing that writes. */
export async function readRepair(
  cluster: Cluster,
  { broker, path }: RepairTarget,
  options: RepairOptions,
): Promise<RepairReading> {
  const problems: string[] = []
  const [snapshot, capabilities, reported] = await Promise.all([
    readCluster(cluster, broker, options.otherBrokers ?? true),
    cluster.capabilities(),
    cluster.brokerConfig(broker),
  ])
  const found = snapshot.brokers.find(({ id }) => id === broker)
  if (found === undefined) {
    const ids = snapshot.brokers.map(({ id }) => id).join(', ')
    throw new NoSuchDirectoryError(`the cluster has no broker ${broker}; its brokers: ${ids}`)
  }
  const before = await options.placements.load(snapshot.clusterId).catch((error: unknown): SeenCluster => {
    problems.push(`what was seen before cannot be read: ${errorText(error)}`)
    return { brokers: [], directories: [] }
  })
  const config = configOf(broker, reported, before, snapshot.readAt, problems)
  const directories = diagnoseDirectories(snapshot, before).filter((dir) => dir.broker === broker)
  const directory = directoryOf(broker, path, directories)
  const paths = new Set([path, ...directories.flatMap((dir) => dir.path ?? [])])
  const { durationMs, writtenOff } = options
  const guide = await readAssessment(cluster, options.ports, { durationMs, snapshot, capabilities })
  const { alarms } = guide.view
  const { remembered } = guide.incident
  const { seenEmpty } = remembered
  const { held: all, heldIn, unplaced } = heldOf({ broker, path }, paths, snapshot, before, seenEmpty)
  const evidences = [
    ...all.partitions.flatMap((state) => (state.leader === null && guide.view.logs.get(partitionName(state))) || []),
    ...(await readLedLogs(cluster, broker, all, durationMs, problems)),
  ]
  const topicConfigs = await readConfigs(cluster, broker, snapshot, problems)
  const context = { brokers: new Map(snapshot.brokers.map(({ id, state }) => [id, state])), topicConfigs }
  const held = withoutWhole(broker, all, seenEmpty)
  const affected = affectedPartitions(broker, held, evidences, context.brokers)
  const impact = restartImpact({
    broker,
    path,
    snapshot,
    affected,
    topicConfigs,
    config,
    voters: guide.incident.progress.voters,
  })
  const shrunk = maybeWiped(affected, context.brokers).filter((one) => !writtenOff.has(partitionName(one)))
  const chosen = await electedKnowingly(shrunk, remembered.unreadDisks, snapshot.partitions)
  const wiped = shrunk.filter((one) => !chosen.has(partitionName(one)))
  const progress = returnProgress(broker, path, snapshot, held, evidences, options.previous ?? null, writtenOff)
  const brokerState = found.state
  let notedBefore = findSeen(before, broker, path)
  const mayBeEmptied = [...seenEmpty, ...alarms].some((one) => one.broker === broker)
  // Its other directories, too: one start brings all of them back. Most often none, and then what they hold is not worked out.
  const emptiedPaths = new Set(
    [...(mayBeEmptied ? paths : [])].filter((one) => showsEmptied(broker, heldIn(one), alarms, seenEmpty, unplaced)),
  )
  const emptied = emptiedPaths.has(path)
  const firstSeen = seenEmpty.find((one) => one.broker === broker)?.seenAt ?? snapshot.readAt
  const seenEmptiedAt = emptied ? firstSeen : null
  const phase = phaseOf({ broker, brokerState, standing: directory.standing, held, alarms, wiped, progress, emptied })
  const asEmptied = (one: string): GateDirectory => {
    const contents = withoutWhole(broker, heldIn(one), seenEmpty)
    const isAsSeen = emptiedPaths.has(one) && !hasFailed(contents)
    return { path: one, held: contents, disks: isAsSeen ? 'seenEmpty' : 'emptied' }
  }
  const others = [...paths].filter((one) => one !== path && (emptiedPaths.has(one) || hasFailed(heldIn(one))))
  const input = { guide, broker, writtenOff, noGoAhead: impact.noGoAhead }
  const gates = gatesOf(input, asEmptied(path), others.map(asEmptied), emptiedPaths)
  // Logs take seconds to be read: what someone else noted meanwhile stays.
  const note = (latest: SeenCluster): SeenCluster => {
    notedBefore = findSeen(latest, broker, path) ?? notedBefore
    return observeDirectories(latest, options.otherBrokers === false ? onlyOf(broker, snapshot) : snapshot, {
      logEnds: logEndsOf(broker, evidences),
      brokers: reported.kind === 'read' && config !== null ? [config] : [],
      // From now on the log counts that was elected.
      writtenOff: new Set([...writtenOff, ...chosen]),
    })
  }
  await options.placements.update(snapshot.clusterId, note).catch((error: unknown) => {
    problems.push(
      `what was seen of the directories cannot be kept: ${errorText(error)}. Once broker ${broker} is stopped, which partitions were in ${path} can no longer be determined: set KAFKA_RECOVERY_HOME to a folder that can be written, or save this output`,
    )
  })
  return {
    broker,
    path,
    snapshot,
    brokerState,
    host: lastHostOf(broker, guide.view, guide.incident.progress),
    directory,
    directories,
    phase,
    held,
    affected,
    impact,
    ...gates,
    wiped,
    progress,
    guide,
    seenEmptiedAt,
    roomSeen: notedBefore?.room ?? null,
    mode: capabilities.mode,
    config,
    problems,
  }
}

function hasFailed({ source }: HeldPartitions): boolean {
  return source === 'derived' || source === 'noted'
}

/** One start brings all directories back, so a method counts for the other failed ones too, unless they are declared. */
function gatesOf(
  { guide, ...rest }: GateInput,
  own: GateDirectory,
  others: readonly GateDirectory[],
  seenEmptied: ReadonlySet<string>,
): Pick<RepairReading, 'gate' | 'starts' | 'otherFailed'> {
  const incident = withContents(guide.incident, rest.broker, [own, ...others])
  const input = { ...rest, guide: { view: guide.view, incident } }
  const { pending } = disksIn(incident)(rest.broker)
  const othersAs = (disks: 'intact' | 'emptied'): GateDirectory[] =>
    others.map((dir) => {
      const declared = pending.find(({ logDir }) => logDir === dir.path)?.disks ?? disks
      return declared === 'intact' && !seenEmptied.has(dir.path) ? { ...dir, disks: 'intact' } : dir
    })
  // A directory's own gate leaves out what is in the others alone. The gates of a start leave out nothing.
  const namesIn = ({ held }: GateDirectory): string[] => held.partitions.map(partitionName)
  const ownNames = new Set(namesIn(own))
  const elsewhere = own.held.source === 'unknown' ? [] : others.flatMap(namesIn).filter((name) => !ownNames.has(name))
  const gate = gateOf({ ...input, writtenOff: new Set([...input.writtenOff, ...elsewhere]) }, [own])
  return {
    gate,
    starts: {
      intact: gateOf(input, [{ ...own, disks: 'intact' }, ...othersAs('intact')]),
      emptied: others.length === 0 ? gate : gateOf(input, [own, ...othersAs('emptied')]),
    },
    otherFailed: others.map((dir) => ({
      path: dir.path,
      holds: gateOf(input, [dir]).holds.length,
      ...(seenEmptied.has(dir.path) ? { emptied: true } : {}),
    })),
  }
}

/** Which replicas lie in which directory: of that broker, at least. */
async function readCluster(cluster: Cluster, broker: number, otherBrokers: boolean): Promise<ClusterSnapshot> {
  const rest = { logDirs: true, elr: true, configs: true, quorum: true }
  const snapshot = await cluster.snapshot({ ...rest, placements: otherBrokers })
  // Only one that reported its directories is asked: the snapshot has looked who answers there.
  if (otherBrokers || snapshot.logDirs?.some((dir) => dir.broker === broker) !== true) return snapshot
  const read = await cluster.directories(broker).catch(() => null)
  if (read?.kind !== 'read') return snapshot
  const others = snapshot.logDirs.filter((dir) => dir.broker !== broker)
  return { ...snapshot, logDirs: [...others, ...read.logDirs] }
}

/** What was not read whole of the others must not look as if it had been. */
function onlyOf(broker: number, snapshot: ClusterSnapshot): ClusterSnapshot {
  return { ...snapshot, logDirs: snapshot.logDirs?.filter((dir) => dir.broker === broker) ?? null }
}

function configOf(
  broker: number,
  reported: Awaited<ReturnType<Cluster['brokerConfig']>>,
  before: SeenCluster,
  now: Date,
  problems: string[],
): SeenBroker | null {
  if (reported.kind === 'read') return { broker, seenAt: now, ...reported.config }
  const seen = before.brokers.find((one) => one.broker === broker) ?? null
  if (seen === null) {
    problems.push(
      `${reported.text}. Whether it is a controller, or the directory holds its metadata log, is not known either`,
    )
  }
  return seen
}

function directoryOf(broker: number, path: string, directories: readonly DiagnosedDirectory[]): DiagnosedDirectory {
  const found = directories.find((dir) => dir.path === path)
  if (found !== undefined) return found
  // Nothing is known of a broker that cannot be asked: the path may be right.
  const unknown = directories.find((dir) => dir.path === null)
  if (unknown !== undefined) return { ...unknown, path }
  const silent = directories.find(({ standing }) => standing.kind === 'brokerDown' || standing.kind === 'notAllowed')
  const paths = directories.map((dir) => dir.path ?? '').join(', ')
  const when = silent === undefined ? '' : ' when it was seen last'
  throw new NoSuchDirectoryError(`broker ${broker} has no log directory ${path}${when}; it has: ${paths}`)
}

/** What the directory holds or held, with what was seen empty and may have been in it; the same of the broker's others, worked out when asked for. */
function heldOf(
  { broker, path }: RepairTarget,
  paths: ReadonlySet<string>,
  snapshot: ClusterSnapshot,
  before: SeenCluster,
  remembered: readonly SeenEmpty[],
) {
  const noted = new Map<string, HeldPartitions>()
  const notedIn = (one: string) => {
    const held = noted.get(one) ?? heldPartitions(broker, one, snapshot, before)
    noted.set(one, held)
    return held
  }
  const any = remembered.some((one) => one.broker === broker)
  const unplaced = any ? seenEmptyUnplaced(broker, remembered, [...paths].map(notedIn)) : []
  const heldIn = (one: string) => withSeenEmpty(notedIn(one), unplaced, snapshot)
  return { held: heldIn(path), heldIn, unplaced: new Set(unplaced.map(partitionName)) }
}

/** The log ends of those that have a leader. The guide has read the others. */
async function readLedLogs(
  cluster: Cluster,
  broker: number,
  held: HeldPartitions,
  durationMs: number,
  problems: string[],
): Promise<readonly PartitionEvidence[]> {
  const led = held.partitions.filter(({ leader }) => leader !== null)
  const ledRead = led.slice(0, LOGS_READ)
  if (ledRead.length < led.length) {
    const notRead = counted(led.length - ledRead.length, 'partition')
    problems.push(`not read, since there are too many: the logs of ${notRead} of broker ${broker} with a leader`)
  }
  return ledRead.length === 0 ? [] : cluster.readReplicaLogs(ledRead, { durationMs, history: false })
}

async function readConfigs(
  cluster: Cluster,
  broker: number,
  snapshot: ClusterSnapshot,
  problems: string[],
): Promise<ReadonlyMap<string, TopicConfig>> {
  const topics = new Set<string>()
  for (const { topic, isr } of snapshot.partitions) {
    if (isr.includes(broker) && !snapshot.topicConfigs.has(topic)) topics.add(topic)
  }
  try {
    return new Map([...snapshot.topicConfigs, ...(await cluster.topicConfigs([...topics]))])
  } catch (error) {
    problems.push(`the configuration of ${counted(topics.size, 'topic')} was not read: ${errorText(error)}`)
    return snapshot.topicConfigs
  }
}

/**
 * The leader's end where there is one that was read; without a leader that of the best of the others, which an election takes: a longer one may be of
 * an older epoch. The broker's own replica may have been emptied, and that is nothing to remember.
 */
function logEndsOf(broker: number, evidences: readonly PartitionEvidence[]): ReadonlyMap<string, number> {
  const ends = new Map<string, number>()
  for (const { state, replicas } of evidences) {
    const read = replicas.flatMap((one) => reportedLog(one) ?? [])
    const [counted] =
      state.leader === null
        ? read.filter((log) => log.broker !== broker).sort(rankOrder(state, 'rank'))
        : read.filter((log) => log.broker === state.leader)
    if (counted !== undefined) ends.set(partitionName(state), counted.logEndOffset)
  }
  return ends
}

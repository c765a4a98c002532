import type { Assessment } from '../../assessment/assessment.js'
import { disksIn } from '../../incident/disks.js'
import { isHarmful } from '../../incident/start-faults.js'
import { hasRole, isCompacted, partitionName } from '../../kafka/cluster/snapshot.js'
import { untilStopped } from '../../lib/deadline.js'
import { hostPath, parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { unusable } from '../../salvage/files/files.js'
import type { Disks } from '../../salvage/files/hosts.js'
import type { Layout } from '../../salvage/files/layout.js'
import { type Diagnosis, diagnose, type Finding, faultOf } from '../../salvage/inspection/diagnose.js'
import { type InspectOptions, inspectDirs } from '../../salvage/inspection/inspect-dirs.js'
import type { InspectedLog, Inspection } from '../../salvage/inspection/inspection.js'
import type { Expected } from '../../salvage/inspection/scene.js'
import { awaitRelease } from '../../salvage/log-dir/broker-lock.js'
import {
  type MountedLogDir,
  metaIn,
  openLogDirs,
  pathsOf,
  sortOutUnusable,
  type UnusableDir,
} from '../../salvage/log-dir/mounted-log-dir.js'
import { diskReadOf, faultsNoted, type Joined } from './join-inspection.js'
import { countsTo } from './meter.js'
import type { StepOutcome } from './operator.js'
import { disksOf, type Job, type LocalPerformer } from './performing.js'

/** A broker's log directories, on this machine or on its host. */
export interface BrokerPlace extends Pick<InspectOptions, 'unchanged'> {
  readonly broker: number
  readonly mounts: readonly string[]
  readonly disks: Disks
  /** Those that are declared lost. */
  readonly lost?: readonly string[]
  /** Those that its settings name, and that are left out of `mounts` since they cannot be listed. */
  readonly unusable?: readonly UnusableDir[]
}

export interface Examined extends Pick<Diagnosis, 'writable'> {
  readonly dirs: readonly MountedLogDir[]
  readonly inspection: Inspection
  /** What its logs add to the record, which does not have it yet. */
  readonly joined: Joined
  readonly findings: readonly Finding[]
  /** Whether no directory of the broker was left out. */
  readonly isComplete: boolean
}

export type ExaminePorts = Pick<LocalPerformer, 'cluster' | 'clock' | 'requestTimeoutMs' | 'stop'> &
  Partial<Pick<LocalPerformer, 'onEvent'>>

/** A log that cannot be read may have some. */
export function hasRecords({ offsets }: InspectedLog): boolean {
  return offsets?.logEndOffset !== 0
}

/** What the cluster knows of a broker, for the checks of its start. `layout` null: its host is not reached. */
export function expectedBy({ reading, incident }: Assessment, broker: number, layout: Layout | null): Expected {
  const { snapshot, isLive } = reading
  const { partitions: watched, voters = snapshot.quorum?.voters } = incident.progress
  return {
    broker,
    layout,
    clusterId: snapshot.clusterId,
    partitions: new Map(snapshot.partitions.map((state) => [partitionName(state), state])),
    hasAllPartitions: isLive,
    topicConfigs: snapshot.topicConfigs,
    brokers: isLive ? snapshot.brokers.map(({ id }) => id) : null,
    directoryIds: snapshot.controllers?.history?.brokers.get(broker)?.directories ?? [],
    voters: voters?.map(({ id }) => id) ?? null,
    ranToTheEnd:
      snapshot.nodes?.some(({ id, isUnfenced, process }) => id === broker && isUnfenced && process === 'stopped') ===
      true,
    spare: new Set(),
    saved: new Map(
      watched.map((one) => [partitionName(one), [...one.saved.flatMap(({ ranges }) => ranges), ...one.givenUp]]),
    ),
  }
}

/**
 * The log directories on a broker's host. One that is declared lost is left out unless it is still this broker's.
 * @param logDir one failed directory. Null: all directories.
 * @throws InputFileError
 */
export async function placeOnHost(
  assessment: Assessment,
  broker: number,
  disks: Disks,
  logDir: string | null = null,
): Promise<BrokerPlace> {
  const { clusterId } = assessment.reading.snapshot
  const scopes = disksIn(assessment.incident)(broker)
    .pending.filter((fact) => fact.disks === 'emptied' || fact.disks === 'gone')
    .flatMap((fact) => (logDir === null || fact.logDir === logDir ? hostPath(broker, fact.logDir ?? '') : []))
  const named = [hostPath(broker, logDir ?? '')]
  const dirs = await pathsOf(disks, named)
  if (scopes.length === 0) {
    const { usable, unusable } = await sortOutUnusable(disks, dirs)
    return { broker, mounts: unusable.length === 0 ? named : usable, disks, unusable }
  }
  const lost = await pathsOf(disks, scopes)
  const unknown = lost.find((dir) => !dirs.includes(dir))
  if (unknown !== undefined)
    throw new InputFileError(`${unknown}: is declared emptied, and is none of ${dirs.join(', ')}`)
  const mounts: string[] = []
  for (const dir of dirs) {
    const owner = lost.includes(dir) ? await metaIn(disks, dir).catch(unusable) : { broker, clusterId }
    if (owner?.broker === broker && (owner.clusterId ?? clusterId) === clusterId) mounts.push(dir)
  }
  return { broker, mounts, disks, lost }
}

/** Reads the logs of a broker's unavailable replicas, compares them with their leaders', and checks its start. */
export async function examine(
  assessment: Assessment,
  { broker, mounts, disks, lost = [], unusable = [], unchanged }: BrokerPlace,
  ports: ExaminePorts,
): Promise<Examined> {
  const { reading, incident } = assessment
  const { clock, stop } = ports
  const asked = incident.progress.asked?.step
  const isOnHost = mounts.some((path) => parseHostPath(path) !== null)
  // A broker is fenced early in its shutdown. One that no step has stopped is more likely to be starting.
  const isStarting = asked?.kind === 'start' && asked.broker === broker
  // A node that goes on as a controller only keeps the lock of its metadata directory.
  const votes = incident.progress.voters?.some(
    ({ id, isAsked, aloneSince }) => id === broker && (isAsked ?? aloneSince),
  )
  const mayBeStopping = !isOnHost || (disksIn(incident)(broker).isAsLastRead && votes !== true)
  if (mayBeStopping && !isStarting) await awaitRelease(disks, await pathsOf(disks, mounts), clock, stop)
  const dirs = await openLogDirs(mounts, { disks, broker, ifRunning: 'go on once it is up or has stopped' })
  const layout = isOnHost ? await disks.layoutOf(broker) : null
  const inspection = await inspectDirs(dirs, {
    config: layout?.config ?? null,
    now: clock.now(),
    broker,
    isCompacted: (topic) => isCompacted(reading.snapshot.topicConfigs.get(topic)),
    unchanged,
    stop,
    onCount: countsTo(ports.onEvent, 'read disk'),
  })
  const joined = await diskReadOf(assessment, inspection, mounts, ports)
  const spare = joined.event.logs.filter(({ matters, state }) => !matters && !hasRole(broker, state))
  const expected = expectedBy(assessment, broker, layout)
  const names = new Set(spare.map(({ state }) => partitionName(state)))
  const { findings, writable } = await diagnose(disks, inspection, { ...expected, spare: names }, unusable, stop)
  // A lost directory that still has records may be about to go, and its faults with it.
  const going = inspection.directories.filter(({ path, logs }) => lost.includes(path) && logs.some(hasRecords))
  return {
    dirs,
    inspection,
    joined,
    writable,
    findings: findings.filter(({ directory }) => !going.some(({ path }) => path === directory)),
    isComplete: layout?.isComplete === true || joined.event.isPartial !== true,
  }
}

/** Performs the reading of a disk whose place is declared. */
export async function inspect({ assessment, action }: Job<'inspect'>, performer: LocalPerformer): Promise<StepOutcome> {
  const { broker, mounts } = action
  const { clusterId } = assessment.reading.snapshot
  const place = { broker, mounts, disks: disksOf(performer.hosts, assessment) }
  const { dirs, joined, findings } = await untilStopped(examine(assessment, place, performer), performer.stop)
  const other = dirs.find((dir) => dir.broker !== broker || (dir.clusterId ?? clusterId) !== clusterId)
  if (other !== undefined) {
    const owner = `broker ${other.broker} of cluster ${other.clusterId ?? clusterId}`
    throw new InputFileError(`${other.path}: now belongs to ${owner}; mount the disk of broker ${broker} there`)
  }
  // A mount may be an image, whose owner and free space say nothing about the disk.
  const ofImage: readonly Finding['code'][] = ['denied', 'full', 'noInodes', 'readOnly']
  const faults = findings.filter((one) => isHarmful(one) && one.reaction !== 'empty' && !ofImage.includes(one.code))
  const isMounted = mounts.every((path) => parseHostPath(path) === null)
  const noted = isMounted ? faultsNoted(assessment, broker, faults.map(faultOf), joined.event.at) : []
  return { isDone: true, text: joined.text, notes: joined.notes, events: [joined.event, ...noted] }
}

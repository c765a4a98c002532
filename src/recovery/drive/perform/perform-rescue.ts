import { basename } from 'node:path'
import type { Assessment } from '../../../assessment/assessment.js'
import type { MountedLogDir } from '../../../disks/log-dir/mounted-log-dir.js'
import { linkTruncatedSegments, openLinkedSegments } from '../../../disks/rescue/truncated-segments.js'
import type { Disks } from '../../../hosts/disks.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import { savedRangesOf } from '../../../incident/ledger/ledger.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { withoutRanges } from '../../../kafka/replication/ranges.js'
import { answeredWithin, untilStopped } from '../../../lib/deadline.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import type { PartitionLoss } from '../../../salvage/take/partition-salvage.js'
import { withEmptyLeadersIn } from '../../../salvage/whole-disks/whole-logs.js'
import type { StepOutcome } from '../ports/operator.js'
import { brokerDiskAccess, type StepPortsWithOptionalCluster } from '../ports/performing.js'
import { lossOfWanted, timestampedName } from './perform-save.js'
import { recordSalvage } from './record-salvage.js'
import { type SavedLogs, saveWholeLogs } from './save-whole-logs.js'

/**
 * How long `performLinkSegments` waits for a host. It is short, because stopping the empty leader may be urgent, and
 * `performSaveSegments` links the segments again later.
 */
const LINK_WAIT_MS = 10_000

interface Linked {
  readonly broker: number
  readonly folders: readonly string[]
  readonly problems: readonly string[]
}

/**
 * A partition is wiped if an empty leader has made its followers truncate. Kafka renames their segments to
 * `*.log.deleted`, and soon removes them. This keeps them with hard links, on the followers that run. A host that fails
 * holds up no later step.
 */
export async function performLinkSegments(
  assessment: Assessment,
  { hosts, stop }: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const disks = brokerDiskAccess(hosts, assessment)
  const running = [...followersOfWiped(assessment)].filter(
    ([id]) => assessment.reading.planning.brokers.get(id) === 'up',
  )
  const linking = running.map(async ([broker, names]): Promise<Linked> => {
    const linked = await answeredWithin(LINK_WAIT_MS, linkOn(assessment, disks, broker, names))
    return linked ?? { broker, folders: [], problems: [`broker ${broker}: its host has not finished yet`] }
  })
  const linked = await untilStopped(Promise.all(linking), stop)
  const text = linksText(linked) ?? 'No truncated segment was linked.'
  return { isDone: true, text, notes: linked.flatMap(({ problems }) => problems) }
}

/**
 * Saves the records of the truncated segments for a replay. It first links them again, now also on stopped followers,
 * whose start would delete the files. A step that is done is not proposed again, so this one fails while any such file
 * may be unsaved.
 */
export async function performSaveSegments(
  assessment: Assessment,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const disks = brokerDiskAccess(performer.hosts, assessment)
  const linking = [...followersOfWiped(assessment)].map(([broker, names]) => linkOn(assessment, disks, broker, names))
  const linked = await untilStopped(Promise.all(linking), performer.stop)
  const dirs = await Promise.all(linked.map(({ broker, folders }) => openLinkedSegments(disks, broker, folders)))
  const saves = await saveLinkedSegments(assessment, dirs.flat(), performer)
  const problems = saves.flatMap((save) => save.problems)
  const saved = saves.flatMap(({ folder, records }) =>
    folder === null ? [] : `Saved ${counted(records, 'record')} in ${folder}.`,
  )
  const unsearched = linked.filter((one) => one.problems.length > 0).map(({ broker }) => broker)
  const awaited = unsearched.filter((broker) => mayKeepSegments(assessment, broker))
  const stopped = awaited.filter((broker) => assessment.reading.planning.brokers.get(broker) !== 'up')
  const sentences = [
    saved.join(' ') || 'Found no unsaved records in truncated segments.',
    linksText(linked),
    unsearched.length > 0 && `The disks of ${brokerList(unsearched)} could not be searched completely.`,
    problems.length > 0 && 'Some truncated segments are not saved completely.',
    stopped.length > 0 &&
      `If this step is skipped, the start of ${brokerList(stopped)} deletes the segments there unsaved. If those disks are lost, declare that instead.`,
  ]
  return {
    isDone: !performer.stop.aborted && awaited.length + problems.length === 0,
    text: sentences.filter(Boolean).join(' '),
    notes: [...linked.flatMap((one) => one.problems), ...problems],
  }
}

/**
 * Saves the linked segments. Links of an earlier, acknowledged wipe have another folder name, and get a save of their
 * own, because their logs use the same offsets.
 */
async function saveLinkedSegments(
  assessment: Assessment,
  dirs: readonly MountedLogDir[],
  performer: StepPortsWithOptionalCluster,
): Promise<SavedLogs[]> {
  const { reading, incident } = assessment
  const wiped = new Map(incident.remembered.wiped.map((one) => [partitionName(one), one]))
  const logs = withEmptyLeadersIn(reading.snapshot, [...wiped.values()])
  const saves: SavedLogs[] = []
  for (const ofOneWipe of Map.groupBy(dirs, ({ path }) => basename(path)).values()) {
    const save = await saveWholeLogs(assessment, ofOneWipe, logs, performer, unsavedOfWipes(assessment))
    if (save.folder !== null) await recordSalvage(performer, save.folder, { isOfStep: true })
    saves.push(save)
  }
  return saves
}

/** Whether a follower runs, or will start with a disk that has held a wiped partition. */
function mayKeepSegments({ incident, reading }: Assessment, broker: number): boolean {
  const { returns, fateOf } = brokerDisksLookup(incident)(broker)
  const isKept = (wiped: TopicPartition): boolean => ['kept', 'unsure'].includes(fateOf(wiped, undefined))
  return reading.planning.brokers.get(broker) === 'up' || (returns && incident.remembered.wiped.some(isKept))
}

/** The names of the wiped partitions, by each broker that has had to truncate them. */
function followersOfWiped({ incident, reading }: Assessment): Map<number, string[]> {
  const replicas = incident.remembered.wiped.flatMap((wiped) =>
    (findPartition(reading.snapshot.partitions, wiped)?.replicas ?? [])
      .filter((broker) => broker !== wiped.broker)
      .map((broker) => ({ broker, name: partitionName(wiped) })),
  )
  const byBroker = Map.groupBy(replicas, ({ broker }) => broker)
  return new Map([...byBroker].map(([broker, own]) => [broker, own.map(({ name }) => name)]))
}

async function linkOn(
  { incident }: Assessment,
  disks: Disks,
  broker: number,
  names: readonly string[],
): Promise<Linked> {
  // Both steps, and each repetition, use the same folder until the wipe is acknowledged.
  const since = incident.remembered.wiped.reduce((first, { noticedAt }) => Math.min(first, Number(noticedAt)), Infinity)
  try {
    return {
      broker,
      ...(await linkTruncatedSegments(disks, broker, names, timestampedName('rescue', new Date(since)))),
    }
  } catch (error) {
    if (!(error instanceof InputFileError)) throw error
    return { broker, folders: [], problems: [`broker ${broker}: ${error.message}`] }
  }
}

function linksText(linked: readonly Linked[]): string | null {
  const folders = linked.flatMap((one) => one.folders)
  return folders.length === 0 ? null : `The truncated segments are linked in ${folders.join(', ')}.`
}

/** Leaves out what is saved, and the records since the wipe: retention also renames their segments to `*.log.deleted`. */
function unsavedOfWipes({ incident, reading }: Assessment): (whole: PartitionLoss) => PartitionLoss {
  const wipeEpochs = new Map(incident.remembered.wiped.map((one) => [partitionName(one), one.leaderEpoch]))
  return (whole) => {
    const wipeEpoch = wipeEpochs.get(partitionName(whole)) ?? 0
    const watched = findPartition(incident.progress.partitions, whole)
    const saved = watched === undefined ? [] : savedRangesOf(watched, reading.missingFolders)
    const replicas = whole.loss.perReplica.map(({ broker, ranges }) => ({
      broker,
      ranges: withoutRanges(ranges, saved).filter(({ epoch }) => epoch === null || epoch < wipeEpoch),
    }))
    return { ...whole, loss: lossOfWanted({ replicas }) }
  }
}

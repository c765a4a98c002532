import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import type { Disks } from '../../hosts/disks.js'
import { localDisks } from '../../hosts/hosts.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import { StoredLog } from '../log-dir/stored-log.js'
import { startJournal } from '../sealed-file.js'
import { openBrokerDirs, refuseFolderInLogDir, refuseUnwritable, refuseUsedFolder } from './broker-dirs.js'
import { type CopyContext, exchangeLogs, finishExchange, stageLog } from './exchange.js'
import { isHeld, withHeldDirs } from './held-dirs.js'
import { entryPath, HEADER_NAME, type JournalEntry, type JournalHeader, readEntry, readHeader } from './journal.js'
import { displacedFolderBeside, preserveLog } from './kept-log.js'
import { readOffsets } from './offsets.js'
import { findReplicaFolder, findTargetFolder, holdsJournalledLog, type ReplicaFolder } from './replica-folder.js'
import {
  type BrokerDirs,
  type CopyCheck,
  type CopyOptions,
  type CopyRequest,
  type CopyResult,
  PartitionRefusal,
  type PartitionToCopy,
} from './request.js'
import {
  checkJobs,
  type Job,
  type PartitionWork,
  type Preservation,
  planJobs,
  planPreservation,
  runJobs,
} from './run-jobs.js'
import { changedRefusal, copySourceLog, haveSameEnd, openSource } from './source-log.js'

/** A log that the copy replaces stays on the broker's disk only if this many times the needed space is free. */
const HEADROOM = 2

interface OpenedCopy {
  readonly disks: Disks
  /** The id of the copy. It is undefined if the copy's folder has format 1. */
  readonly id: string | undefined
  readonly isHeld: boolean
  readonly sourceDirs: readonly MountedLogDir[]
  readonly targetDirs: readonly MountedLogDir[]
  /** The target's log directories, with symbolic links resolved. */
  readonly target: BrokerDirs
}

/**
 * Previews a copy without writing. It reads the ends of the logs only, so the copy can still find damage.
 * @throws RefusedError as copyLogs does, but the target may still run
 */
export async function previewCopy(request: CopyRequest): Promise<CopyCheck> {
  const opened = await openCopy(request, true)
  const { check } = await planWithRoom(request, opened, 'sizes')
  return { clusterId: request.clusterId, target: opened.target, isHeld: opened.isHeld, ...check }
}

/**
 * Replaces the target broker's logs with the source broker's, one partition after the other. Meanwhile the target is
 * held, which means that it cannot start. The replaced logs are called displaced, and are kept for an undo. A second
 * run with the same folder finishes the work of a run that was killed.
 * @throws RefusedError, with nothing changed; InputFileError for a damaged journal in the folder
 */
export async function copyLogs(request: CopyRequest, options: CopyOptions = {}): Promise<CopyResult> {
  const { clusterId, folder } = request
  const found = await openCopy(request, false)
  return withHeldDirs(found.disks, found.target, async (held) => {
    // Acquiring an interrupted run's hold rolls its exchange back, so the directories must be read again.
    const opened = found.isHeld ? await openCopy(request, false) : found
    const { jobs, check } = await planWithRoom(request, opened, 'contents')
    await options.onChecked?.()
    const header: JournalHeader = {
      format: 2,
      clusterId,
      id: opened.id,
      startedAt: (options.now?.() ?? new Date()).toISOString(),
      source: { broker: request.source.broker, dirs: opened.sourceDirs.map(({ path }) => path) },
      target: { broker: opened.target.broker, dirs: [...opened.target.dirs] },
    }
    if ((await readHeader(folder)) === null) await startJournal(folder, HEADER_NAME, header)
    const partitions = await runJobs(jobs, 'copied', { ...held, folder }, options)
    return { clusterId, target: opened.target, keptIn: check.keptIn, partitions }
  })
}

async function openCopy(request: CopyRequest, mayTargetRun: boolean): Promise<OpenedCopy> {
  const { clusterId, source, target, partitions, folder, disks = localDisks } = request
  if (source.broker === target.broker) {
    throw new RefusedError('step', `Broker ${source.broker} is both source and target. Name another replica.`)
  }
  if (new Set(partitions.map(partitionName)).size < partitions.length) {
    throw new RefusedError('malformedPlan', 'The copy names a partition twice.')
  }
  const sourceDirs = await openBrokerDirs(disks, clusterId, source)
  const targetDirs = await openBrokerDirs(disks, clusterId, target, mayTargetRun)
  const real = { broker: target.broker, dirs: targetDirs.map(({ path }) => path) }
  await refuseUnwritable(targetDirs)
  refuseFolderInLogDir(folder)
  await refuseUsedFolder(request, real)
  const { id } = (await readHeader(folder)) ?? { id: randomBytes(6).toString('hex') }
  return { disks, id, isHeld: await isHeld(disks, real.dirs), sourceDirs, targetDirs, target: real }
}

/**
 * Plans the copy. Displaced logs stay beside their log directories if that avoids copying them, and leaves the broker
 * enough free space. Otherwise they go to the copy's folder.
 */
async function planWithRoom(request: CopyRequest, opened: OpenedCopy, depth: 'sizes' | 'contents') {
  const { disks, id, target } = opened
  const checked = async (beside: ReadonlyMap<string, string>) => {
    const jobs = await planCopyJobs(request, opened, beside, depth)
    return { jobs, check: await checkJobs(disks, jobs, request.folder) }
  }
  const beside = new Map<string, string>()
  for (const dir of target.dirs) {
    const path = id === undefined ? null : await displacedFolderBeside(disks, dir, request.folder, id)
    if (path !== null) beside.set(dir, path)
  }
  if (beside.size > 0) {
    const fast = await checked(beside).catch((error: unknown) => {
      if (!(error instanceof RefusedError)) throw error
    })
    if (fast?.check.space.every(({ neededBytes, freeBytes }) => neededBytes * HEADROOM <= freeBytes)) return fast
  }
  return checked(new Map())
}

function planCopyJobs(
  { partitions, folder }: CopyRequest,
  { sourceDirs, targetDirs }: OpenedCopy,
  beside: ReadonlyMap<string, string>,
  depth: 'sizes' | 'contents',
): Promise<Job[]> {
  return planJobs(partitions, async (wanted): Promise<PartitionWork> => {
    const target = await findTargetFolder(targetDirs, wanted)
    const earlier = await readEntry(folder, wanted)
    // If an earlier run's copy is already in place, at most its checkpoints and its journal remain to be written.
    if (earlier !== null && earlier.state !== 'undone' && (await holdsJournalledLog(target, earlier.copied, depth))) {
      const perform = async (context: CopyContext): Promise<void> => {
        if (earlier.state !== 'copied') await finishExchange(context, target, earlier, 'copied')
      }
      return { target, bytes: 0, displacedBytes: 0, keptIn: earlier.keptIn, perform }
    }
    // The displaced log of an earlier run is overwritten only if the same log is still in place.
    if (earlier !== null && !(await holdsJournalledLog(target, earlier.displaced, depth))) {
      throw new PartitionRefusal(`${target.path} has changed since an earlier copy with ${folder}: name a new folder`)
    }
    const source = await findReplicaFolder(sourceDirs, { ...wanted, topicId: target.topicId })
    const [from, to] = [await openSource(source, wanted, 'tail'), await StoredLog.open(target, wanted, 'tail')]
    // A run with another folder may have been killed after its exchange. Retention may move the target's start.
    if (!haveSameEnd(to.intact, wanted.target) && !haveSameEnd(to.intact, from.intact)) {
      throw changedRefusal(target.path, to.intact, wanted.target)
    }
    const kept = await planPreservation(target, folder, { ...wanted, keptIn: beside.get(target.dir.path) }, 'displaced')
    const perform = (context: CopyContext): Promise<void> => copyPartition(context, source, kept, wanted, earlier)
    return { ...kept, bytes: from.files.bytes, perform }
  })
}

async function copyPartition(
  context: CopyContext,
  source: ReplicaFolder,
  { target, keptAt, keptIn }: Preservation,
  wanted: PartitionToCopy,
  earlier: JournalEntry | null,
): Promise<void> {
  if (earlier !== null) {
    if (earlier.state !== 'undone') await finishExchange(context, target, earlier, 'undone')
    await rm(entryPath(context.folder, wanted))
  }
  const copied = await stageLog(context, target, (writing, staged) => copySourceLog(source, wanted, writing, staged))
  const displaced = await preserveLog({ ...context, owner: null }, target.path, keptAt)
  const dir = target.dir.path
  const entry: JournalEntry = {
    format: 2,
    topic: wanted.topic,
    partition: wanted.partition,
    topicId: source.topicId,
    dir,
    ...(keptIn === undefined ? {} : { keptIn }),
    state: 'copying',
    changedAt: context.now().toISOString(),
    wasCleanShutdown: target.dir.checkpointsOf(wanted).isCleanShutdown,
    displaced: {
      offsets: await readOffsets(context.disks, dir, partitionName(wanted)),
      lastEpoch: target.lastEpoch,
      files: displaced,
    },
    copied,
  }
  await exchangeLogs(context, target, entry, 'copied')
}

import { rm } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import { openBrokerDirs, refuseFolderInLogDir, refuseUnwritable, refuseUsedFolder } from './broker-dirs.js'
import { exchange, keep, settle, stage, stagedPath, type Workplace } from './exchange.js'
import { withHeldDirs } from './held-dirs.js'
import { entryPath, type JournalEntry, keptPath, readEntry, readHeader, writeHeader } from './journal.js'
import { readOffsets } from './offsets.js'
import { findFolder, findTargetFolder, holds, type ReplicaFolder, type TargetFolder } from './replica-folder.js'
import {
  type BrokerDirs,
  type CopyCheck,
  type CopyOptions,
  type CopyRequest,
  type CopyResult,
  PartitionRefusal,
  type PartitionToCopy,
} from './request.js'
import { checkJobs, type Job, planJobs, runJobs, type Work } from './run-jobs.js'
import { changedRefusal, endsAlike, openLog, openSource, readSourceLog } from './source-log.js'
import { systemCalls } from './system-calls.js'

interface Opened {
  readonly sourceDirs: readonly MountedLogDir[]
  readonly targetDirs: readonly MountedLogDir[]
  /** With real paths. */
  readonly target: BrokerDirs
}

/**
 * Previews a copy without writing. It reads the ends of the logs only, so the copy can still find damage.
 * @throws RefusedError as copyLogs does, but the target may still run
 */
export async function checkCopy(request: CopyRequest): Promise<CopyCheck> {
  const opened = await open(request, true)
  const check = await checkJobs(await plan(request, opened, 'sizes'), request.folder)
  return { clusterId: request.clusterId, target: opened.target, ...check }
}

/**
 * Replaces the target's logs with the source's, one partition after the other. Run again with the same folder, it
 * finishes what a killed run left.
 * @throws RefusedError, with nothing changed; InputFileError for a damaged journal in the folder
 */
export async function copyLogs(request: CopyRequest, options: CopyOptions = {}): Promise<CopyResult> {
  const { clusterId, folder } = request
  const opened = await open(request, false)
  return withHeldDirs(opened.target, async (scratchOf) => {
    const jobs = await plan(request, opened, 'contents')
    await checkJobs(jobs, folder)
    await options.onChecked?.()
    await startJournal(request, opened, options.now?.() ?? new Date())
    const partitions = await runJobs(jobs, 'copied', { folder, scratchOf }, options)
    return { clusterId, target: opened.target, partitions }
  })
}

async function open(request: CopyRequest, mayTargetRun: boolean): Promise<Opened> {
  const { clusterId, source, target, partitions, folder } = request
  systemCalls()
  if (source.broker === target.broker) {
    throw new RefusedError('step', `Broker ${source.broker} is both source and target. Name another replica.`)
  }
  if (new Set(partitions.map(partitionName)).size < partitions.length) {
    throw new RefusedError('malformedPlan', 'The copy names a partition twice.')
  }
  const sourceDirs = await openBrokerDirs(clusterId, source)
  const targetDirs = await openBrokerDirs(clusterId, target, mayTargetRun)
  const real = { broker: target.broker, dirs: targetDirs.map(({ path }) => path) }
  await refuseUnwritable(targetDirs)
  refuseFolderInLogDir(folder)
  await refuseUsedFolder(request, real)
  return { sourceDirs, targetDirs, target: real }
}

async function startJournal({ clusterId, source, folder }: CopyRequest, opened: Opened, now: Date): Promise<void> {
  if ((await readHeader(folder)) !== null) return
  try {
    makeFolder(folder)
    await syncFolder(dirname(resolve(folder)))
    await writeHeader(folder, {
      format: 1,
      clusterId,
      startedAt: now.toISOString(),
      source: { broker: source.broker, dirs: opened.sourceDirs.map(({ path }) => path) },
      target: { broker: opened.target.broker, dirs: [...opened.target.dirs] },
    })
  } catch (error) {
    throw new RefusedError('journalUnavailable', `The journal cannot be written to ${folder}: ${errorText(error)}`)
  }
}

function plan(
  { partitions, folder }: CopyRequest,
  { sourceDirs, targetDirs }: Opened,
  depth: 'sizes' | 'contents',
): Promise<Job[]> {
  return planJobs(partitions, async (wanted): Promise<Work> => {
    const target = await findTargetFolder(targetDirs, wanted)
    const earlier = await readEntry(folder, wanted)
    if (earlier !== null && earlier.state !== 'undone' && (await holds(target, earlier.copied, depth))) {
      const perform = async (place: Workplace): Promise<void> => {
        if (earlier.state !== 'copied') await settle(place, target, earlier, 'copied')
      }
      return { target, bytes: 0, displacedBytes: 0, perform }
    }
    // The displaced log of an earlier run is overwritten only if the same log is still in place.
    if (earlier !== null && !(await holds(target, earlier.displaced, depth))) {
      throw new PartitionRefusal(`${target.path} has changed since an earlier copy with ${folder}: name a new folder`)
    }
    const source = await findFolder(sourceDirs, { ...wanted, topicId: target.topicId })
    const [from, to] = [await openSource(source, wanted, 'tail'), await openLog(target, wanted, 'tail')]
    // A run with another folder may have been killed after its exchange. Retention may move the target's start.
    if (!endsAlike(to.intact, wanted.target) && !endsAlike(to.intact, from.intact)) {
      throw changedRefusal(target.path, to.intact, wanted.target)
    }
    const perform = (place: Workplace): Promise<void> => copyPartition(place, source, target, wanted, earlier)
    const keptAt = keptPath(folder, wanted, 'displaced')
    return { target, bytes: from.files.bytes, displacedBytes: target.bytes, keptAt, perform }
  })
}

async function copyPartition(
  place: Workplace,
  source: ReplicaFolder,
  target: TargetFolder,
  wanted: PartitionToCopy,
  earlier: JournalEntry | null,
): Promise<void> {
  if (earlier !== null) {
    if (earlier.state !== 'undone') await settle(place, target, earlier, 'undone')
    await rm(entryPath(place.folder, wanted))
  }
  const log = await readSourceLog(source, wanted, () => place.advance(0))
  const copied = await stage(place, target, log.files)
  await log.verifyCopy(stagedPath(place, target))
  const displaced = await keep(place, target, keptPath(place.folder, wanted, 'displaced'))
  const dir = target.dir.path
  const entry: JournalEntry = {
    format: 1,
    topic: wanted.topic,
    partition: wanted.partition,
    topicId: source.topicId,
    dir,
    state: 'copying',
    changedAt: place.now().toISOString(),
    wasCleanShutdown: target.dir.checkpointsOf(wanted).isCleanShutdown,
    displaced: {
      offsets: await readOffsets(dir, partitionName(wanted)),
      lastEpoch: target.lastEpoch,
      files: displaced,
    },
    copied: { offsets: log.offsets, lastEpoch: log.lastEpoch, files: copied },
  }
  await exchange(place, target, entry, 'copied')
}

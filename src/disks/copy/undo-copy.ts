import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import { openBrokerDirs, refuseFolderInLogDir, refuseUnwritable } from './broker-dirs.js'
import { type CopyContext, exchangeLogs, finishExchange, stageLog } from './exchange.js'
import { isHeld, withHeldDirs } from './held-dirs.js'
import { HEADER_NAME, type JournalEntry, type JournalHeader, keptPath, readEntries, readHeader } from './journal.js'
import { matchesJournal, preserveLog } from './kept-log.js'
import { copyFile } from './owned-files.js'
import { findTargetFolder, hasLedOrFollowedSince, holdsJournalledLog } from './replica-folder.js'
import { type CopyCheck, type CopyOptions, type CopyResult, PartitionRefusal } from './request.js'
import {
  checkJobs,
  type Job,
  type PartitionWork,
  type Preservation,
  planJobs,
  planPreservation,
  runJobs,
} from './run-jobs.js'

/**
 * Previews an undo without writing. It lists the partitions that the copy has changed.
 * @throws as undoCopy does
 */
export async function previewUndo(folder: string, disks = localDisks): Promise<CopyCheck> {
  const { header, dirs } = await openCopyFolder(disks, folder)
  const check = await checkJobs(disks, await planUndoJobs(folder, dirs, 'sizes'), folder)
  return {
    clusterId: header.clusterId,
    target: header.target,
    isHeld: await isHeld(disks, header.target.dirs),
    ...check,
  }
}

/**
 * Undoes a copy of logs between brokers. It restores the logs that the copy has replaced (the displaced logs) with
 * their checkpoints, and keeps the copied logs. A partition whose log has changed since the copy is refused.
 * @throws RefusedError, with nothing changed; InputFileError for a missing or damaged journal
 */
export async function undoCopy(
  folder: string,
  options: CopyOptions = {},
  disks = localDisks,
): Promise<CopyResult<'restored'>> {
  const { header, dirs } = await openCopyFolder(disks, folder)
  const { clusterId, target } = header
  const wasHeld = await isHeld(disks, target.dirs)
  return withHeldDirs(disks, target, async (held) => {
    // Acquiring an interrupted run's hold rolls its exchange back, so the directories must be read again.
    const jobs = await planUndoJobs(folder, wasHeld ? (await openCopyFolder(disks, folder)).dirs : dirs, 'contents')
    const { keptIn } = await checkJobs(disks, jobs, folder)
    return { clusterId, target, keptIn, partitions: await runJobs(jobs, 'restored', { ...held, folder }, options) }
  })
}

async function openCopyFolder(disks: Disks, folder: string): Promise<{ header: JournalHeader; dirs: MountedLogDir[] }> {
  const header = await readHeader(folder)
  if (header === null) throw new InputFileError(`${folder}: is not the folder of a copy: it has no ${HEADER_NAME}`)
  const dirs = await openBrokerDirs(disks, header.clusterId, header.target)
  await refuseUnwritable(dirs)
  refuseFolderInLogDir(folder)
  return { header, dirs }
}

async function planUndoJobs(
  folder: string,
  dirs: readonly MountedLogDir[],
  depth: 'sizes' | 'contents',
): Promise<Job[]> {
  return planJobs(await readEntries(folder), async (entry): Promise<PartitionWork> => {
    const target = await findTargetFolder(dirs, entry)
    const unchanged = { target, bytes: 0, displacedBytes: 0 }
    if (entry.state === 'undone') return { ...unchanged, perform: async () => {} }
    if (await holdsJournalledLog(target, entry.copied, depth)) {
      for (const { name, bytes } of entry.displaced.files) {
        const path = join(keptPath(entry.keptIn ?? folder, entry, 'displaced'), name)
        if ((await target.dir.files.stat(path).catch(unusable))?.size !== bytes) throw damagedRefusal(path)
      }
      const kept = await planPreservation(target, folder, entry, 'copied')
      const perform = (context: CopyContext): Promise<void> => restoreDisplacedLog(context, kept, entry)
      const bytes = entry.displaced.files.reduce((sum, file) => sum + file.bytes, 0)
      return { ...kept, bytes, perform }
    }
    if (entry.state !== 'copied' && (await holdsJournalledLog(target, entry.displaced, depth))) {
      return { ...unchanged, perform: (context) => finishExchange(context, target, entry, 'undone') }
    }
    const change = hasLedOrFollowedSince(target, entry.copied)
      ? `has led or followed in epoch ${target.lastEpoch}`
      : 'has changed'
    throw new PartitionRefusal(`${target.path} ${change} since the copy: an undo could lose records`)
  })
}

async function restoreDisplacedLog(
  context: CopyContext,
  { target, keptAt }: Preservation,
  entry: JournalEntry,
): Promise<void> {
  const kept = keptPath(entry.keptIn ?? context.folder, entry, 'displaced')
  // A killed broker's log needs recovery. After a later clean shutdown, Kafka recovers it only if its indexes are
  // missing.
  const mustRecover = !entry.wasCleanShutdown && target.dir.checkpointsOf(entry).isCleanShutdown
  const files = entry.displaced.files.filter(({ name }) => !(mustRecover && /\.(time)?index$/.test(name)))
  await stageLog(context, target, async (writing, staged) => {
    for (const file of files) {
      const [from, path] = [join(kept, file.name), join(staged, file.name)]
      if (!(await matchesJournal(context.disks, path, await copyFile(writing, from, path), file)))
        throw damagedRefusal(from)
    }
  })
  await preserveLog({ ...context, owner: null }, target.path, keptAt)
  await exchangeLogs(context, target, entry, 'undone')
}

function damagedRefusal(path: string): PartitionRefusal {
  return new PartitionRefusal(`${path} is missing or has changed, so the displaced log is not whole`)
}

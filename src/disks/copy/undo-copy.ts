import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import { openBrokerDirs, refuseFolderInLogDir, refuseUnwritable } from './broker-dirs.js'
import { exchange, settle, stage, type Workplace } from './exchange.js'
import { isHeld, withHeldDirs } from './held-dirs.js'
import { HEADER_NAME, type JournalEntry, type JournalHeader, keptPath, readEntries, readHeader } from './journal.js'
import { isWhole, keep } from './kept-log.js'
import { copyFile } from './owned-files.js'
import { findTargetFolder, hasLedSince, holds } from './replica-folder.js'
import { type CopyCheck, type CopyOptions, type CopyResult, PartitionRefusal } from './request.js'
import { checkJobs, type Job, type Keeping, keeping, planJobs, runJobs, type Work } from './run-jobs.js'

/**
 * Previews an undo without writing. It lists the partitions that the copy has changed.
 * @throws as undoCopy does
 */
export async function checkUndo(folder: string, disks = localDisks): Promise<CopyCheck> {
  const { header, dirs } = await open(disks, folder)
  const check = await checkJobs(disks, await plan(folder, dirs, 'sizes'), folder)
  return {
    clusterId: header.clusterId,
    target: header.target,
    isHeld: await isHeld(disks, header.target.dirs),
    ...check,
  }
}

/**
 * Restores the displaced logs and their checkpoints, and keeps the copied logs in the folder.
 * @throws RefusedError, with nothing changed; InputFileError for a missing or damaged journal
 */
export async function undoCopy(
  folder: string,
  options: CopyOptions = {},
  disks = localDisks,
): Promise<CopyResult<'restored'>> {
  const { header, dirs } = await open(disks, folder)
  const { clusterId, target } = header
  const wasHeld = await isHeld(disks, target.dirs)
  return withHeldDirs(disks, target, async (held) => {
    // Taking over a hold rolls a half exchange back.
    const jobs = await plan(folder, wasHeld ? (await open(disks, folder)).dirs : dirs, 'contents')
    const { keptIn } = await checkJobs(disks, jobs, folder)
    return { clusterId, target, keptIn, partitions: await runJobs(jobs, 'restored', { ...held, folder }, options) }
  })
}

async function open(disks: Disks, folder: string): Promise<{ header: JournalHeader; dirs: MountedLogDir[] }> {
  const header = await readHeader(folder)
  if (header === null) throw new InputFileError(`${folder}: is not the folder of a copy: it has no ${HEADER_NAME}`)
  const dirs = await openBrokerDirs(disks, header.clusterId, header.target)
  await refuseUnwritable(dirs)
  refuseFolderInLogDir(folder)
  return { header, dirs }
}

async function plan(folder: string, dirs: readonly MountedLogDir[], depth: 'sizes' | 'contents'): Promise<Job[]> {
  return planJobs(await readEntries(folder), async (entry): Promise<Work> => {
    const target = await findTargetFolder(dirs, entry)
    const unchanged = { target, bytes: 0, displacedBytes: 0 }
    if (entry.state === 'undone') return { ...unchanged, perform: async () => {} }
    if (await holds(target, entry.copied, depth)) {
      for (const { name, bytes } of entry.displaced.files) {
        const path = join(keptPath(entry.keptIn ?? folder, entry, 'displaced'), name)
        if ((await target.dir.files.stat(path).catch(unusable))?.size !== bytes) throw damagedRefusal(path)
      }
      const kept = await keeping(target, folder, entry, 'copied')
      const perform = (place: Workplace): Promise<void> => restore(place, kept, entry)
      const bytes = entry.displaced.files.reduce((sum, file) => sum + file.bytes, 0)
      return { ...kept, bytes, perform }
    }
    if (entry.state !== 'copied' && (await holds(target, entry.displaced, depth))) {
      return { ...unchanged, perform: (place) => settle(place, target, entry, 'undone') }
    }
    const change = hasLedSince(target, entry.copied)
      ? `has led or followed in epoch ${target.lastEpoch}`
      : 'has changed'
    throw new PartitionRefusal(`${target.path} ${change} since the copy: an undo could lose records`)
  })
}

async function restore(place: Workplace, { target, keptAt }: Keeping, entry: JournalEntry): Promise<void> {
  const kept = keptPath(entry.keptIn ?? place.folder, entry, 'displaced')
  // A killed broker's log needs recovery. If a clean shutdown has come between, only missing indexes bring that about.
  const mustRecover = !entry.wasCleanShutdown && target.dir.checkpointsOf(entry).isCleanShutdown
  const files = entry.displaced.files.filter(({ name }) => !(mustRecover && /\.(time)?index$/.test(name)))
  await stage(place, target, async (writing, staged) => {
    for (const file of files) {
      const [from, path] = [join(kept, file.name), join(staged, file.name)]
      if (!(await isWhole(place.disks, path, await copyFile(writing, from, path), file))) throw damagedRefusal(from)
    }
  })
  await keep({ ...place, owner: null }, target.path, keptAt)
  await exchange(place, target, entry, 'undone')
}

function damagedRefusal(path: string): PartitionRefusal {
  return new PartitionRefusal(`${path} is missing or has changed, so the displaced log is not whole`)
}

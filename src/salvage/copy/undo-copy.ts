import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { InputFileError } from '../../lib/input-file-error.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import { openBrokerDirs, refuseFolderInLogDir, refuseUnwritable } from './broker-dirs.js'
import { exchange, keep, settle, stage, type Workplace } from './exchange.js'
import { withHeldDirs } from './held-dirs.js'
import { HEADER_NAME, type JournalEntry, type JournalHeader, keptPath, readEntries, readHeader } from './journal.js'
import { findTargetFolder, hasLedSince, holds, type TargetFolder } from './replica-folder.js'
import { type CopyCheck, type CopyOptions, type CopyResult, PartitionRefusal } from './request.js'
import { checkJobs, type Job, planJobs, runJobs, type Work } from './run-jobs.js'
import { systemCalls } from './system-calls.js'

/**
 * Previews an undo without writing. It lists the partitions that the copy has changed.
 * @throws as undoCopy does
 */
export async function checkUndo(folder: string): Promise<CopyCheck> {
  const { header, dirs } = await open(folder)
  const check = await checkJobs(await plan(folder, dirs, 'sizes'), folder)
  return { clusterId: header.clusterId, target: header.target, ...check }
}

/**
 * Restores the displaced logs and their checkpoints, and keeps the copied logs in the folder.
 * @throws RefusedError, with nothing changed; InputFileError for a missing or damaged journal
 */
export async function undoCopy(folder: string, options: CopyOptions = {}): Promise<CopyResult<'restored'>> {
  const { header, dirs } = await open(folder)
  const { clusterId, target } = header
  return withHeldDirs(target, async (scratchOf) => {
    const jobs = await plan(folder, dirs, 'contents')
    await checkJobs(jobs, folder)
    return { clusterId, target, partitions: await runJobs(jobs, 'restored', { folder, scratchOf }, options) }
  })
}

async function open(folder: string): Promise<{ header: JournalHeader; dirs: MountedLogDir[] }> {
  const header = await readHeader(folder)
  if (header === null) throw new InputFileError(`${folder}: is not the folder of a copy: it has no ${HEADER_NAME}`)
  systemCalls()
  const dirs = await openBrokerDirs(header.clusterId, header.target)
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
        const path = join(keptPath(folder, entry, 'displaced'), name)
        if ((await stat(path).catch(() => null))?.size !== bytes) throw damagedRefusal(path)
      }
      const perform = (place: Workplace): Promise<void> => restore(place, target, entry)
      const bytes = entry.displaced.files.reduce((sum, file) => sum + file.bytes, 0)
      return { target, bytes, displacedBytes: target.bytes, keptAt: keptPath(folder, entry, 'copied'), perform }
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

async function restore(place: Workplace, target: TargetFolder, entry: JournalEntry): Promise<void> {
  const kept = keptPath(place.folder, entry, 'displaced')
  // A killed broker's log needs recovery. If a clean shutdown has come between, only missing indexes bring that about.
  const mustRecover = !entry.wasCleanShutdown && target.dir.checkpointsOf(entry).isCleanShutdown
  const files = entry.displaced.files.filter(({ name }) => !(mustRecover && /\.(time)?index$/.test(name)))
  const planned = files.map(({ name, bytes }) => ({ name, bytes, from: join(kept, name) }))
  const written = await stage(place, target, planned)
  const changed = files.find(({ sha256 }, index) => written[index]?.sha256 !== sha256)
  if (changed !== undefined) throw damagedRefusal(join(kept, changed.name))
  await keep(place, target, keptPath(place.folder, entry, 'copied'))
  await exchange(place, target, entry, 'undone')
}

function damagedRefusal(path: string): PartitionRefusal {
  return new PartitionRefusal(`${path} is missing or has changed, so the displaced log is not whole`)
}

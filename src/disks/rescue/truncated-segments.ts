import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, HostError, unreadable, unusable } from '../../hosts/files.js'
import { MAX_PATHS_PER_COMMAND, pathWord } from '../../hosts/shell.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { hostPath } from '../../lib/files/host-path.js'
import { chunks } from '../../lib/groups.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { hostMachine, runOrThrow } from '../copy/host-machine.js'
import { asideFolderOf, isInsideLogDir, parentStateOf } from '../log-dir/aside-folder.js'
import { mapEntries, ownershipIn } from '../log-dir/entries.js'
import { type MountedLogDir, NO_CHECKPOINTS, openLogDirs, pathsOf } from '../log-dir/mounted-log-dir.js'

/**
 * Rescues the segments that a follower has just truncated. It hard-links the `*.log.deleted` files of these partitions
 * into folders that read like log directories. The broker may be running, and the call can be repeated.
 *
 * Kafka deletes such a file `file.delete.delay.ms` after the truncation, or at its next start. A link outlives both,
 * and takes neither time nor space, whereas a copy of a large log would lose that race.
 *
 * @param name names the new folder, which lies on the log directory's mount, where Kafka ignores it
 * @returns the folders that have links, and one line for each log directory in which the work failed
 * @throws InputFileError if the host cannot be used; RefusedError if nothing may be changed
 */
export async function linkTruncatedSegments(
  disks: Disks,
  broker: number,
  partitions: readonly string[],
  name: string,
): Promise<{ readonly folders: string[]; readonly problems: string[] }> {
  const exists = async (path: string) => (await disks.stat(path).catch(unusable)) !== null
  const [folders, problems]: [string[], string[]] = [[], []]
  for (const dir of await pathsOf(disks, [hostPath(broker)])) {
    const listed = await disks.list(dir).catch(errorCode)
    if (listed === 'EACCES') problems.push(unreadable(dir, listed).message)
    // Kafka deletes nothing in a directory that has failed, and other steps deal with that directory.
    if (typeof listed === 'string' || listed.length === 0) continue
    const present = new Set(listed)
    const real = await disks.realPath(dir)
    const aside = asideFolderOf(real, await parentStateOf(disks, real), new Set())
    const target = join(aside, name)
    try {
      const own = partitions.filter((partition) => present.has(partition))
      if (own.length > 0 && isInsideLogDir(aside) && !(await exists(aside)))
        await hostMachine(disks, broker).makeDir(aside, { ...(await ownershipIn(disks, dir)), mode: 0o770 })
      for (const some of chunks(own, MAX_PATHS_PER_COMMAND)) {
        const calls = some.map((one) => `link_truncated ${pathWord(join(dir, one))} ${pathWord(target)}`)
        await runOrThrow(disks.writerOf(broker), calls.join(' && '), { uses: 'disks/scripts/rescue.sh' })
      }
    } catch (error) {
      if (error instanceof HostError || error instanceof RefusedError) throw error
      problems.push(`${dir}: ${errorText(error)}`)
    }
    // A log that is truncated twice can have two segments of one name. The script links the second in `${target}-2`.
    for (let [folder, wipe] = [target, 1]; await exists(folder); folder = `${target}-${++wipe}`) folders.push(folder)
  }
  return { folders, problems }
}

/**
 * Opens folders of links as log directories. They have no checkpoints, so each log is taken to start with its first
 * segment. What lay before that was either deleted long ago, or truncated in place.
 */
export async function openLinkedSegments(
  disks: Disks,
  broker: number,
  folders: readonly string[],
): Promise<MountedLogDir[]> {
  const withStarts = async (dir: MountedLogDir): Promise<MountedLogDir> => {
    const starts = await mapEntries(dir.path, [...dir.folders.keys()], async (name) => {
      const [first] = (await disks.list(join(dir.path, name))).sort()
      return [name, first === undefined ? null : Number.parseInt(first, 10)] as const
    })
    const startOf = new Map(starts)
    return {
      ...dir,
      checkpointsOf: (log) => ({ ...NO_CHECKPOINTS, logStart: startOf.get(partitionName(log)) ?? null }),
    }
  }
  return Promise.all((await openLogDirs(folders, { disks, broker })).map(withStarts))
}

import { randomBytes } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, HostError, readEnd, unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { ownershipIn } from '../log-dir/entries.js'
import { HELD_META, holdStateOf, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { ASIDE, type Hold, SCRATCH, stagingName } from './machine.js'
import { machineOf } from './owned-files.js'
import type { BrokerDirs } from './request.js'

// A hold keeps a stopped broker from starting while its log directories are changed. On this machine, it takes Kafka's
// lock on each directory. A shell on the broker's host cannot take that lock, so there the hold renames meta.properties
// to `HELD_META`, and writes one that makes Kafka exit. That file stays if the shell is killed.
//
// A copy prepares its files in a staging folder, which lies in the log directory and is named like a deleted partition.

const STAGING = /^kafka-recovery-copy-0\.[0-9a-f]{32}-delete$/
const newStagingName = (): string => stagingName(randomBytes(16).toString('hex'))

/** The disks of a broker that is held down: a `Hold` keeps it from starting. */
export interface Held extends Pick<Hold, 'confirm'> {
  readonly disks: Disks
}

export interface HeldDirs extends Held {
  /** Returns the scratch directory inside a held log directory. */
  readonly scratchOf: (dir: string) => string
}

const refuseAsUnwritable = (dir: string) => (error: unknown) => {
  if (error instanceof RefusedError || error instanceof HostError) throw error
  throw new RefusedError('step', `${dir} cannot be written: ${errorText(error)}`)
}

/** Runs `work` while the broker cannot start. @throws RefusedError if a directory is in use, or cannot be written */
export async function withHold<T>(disks: Disks, target: BrokerDirs, work: (held: Held) => Promise<T>): Promise<T> {
  const machine = machineOf(disks, target.dirs[0] ?? '')
  const { confirm, release } = await machine.hold(target).catch(refuseAsUnwritable(target.dirs.join(', ')))
  return work({ disks, confirm }).finally(release)
}

/** Releases a hold that a killed shell left behind. @throws RefusedError if that shell still runs */
export function releaseHold(disks: Disks, target: BrokerDirs): Promise<void> {
  return withHold(disks, target, async () => {})
}

/**
 * Runs `work` like `withHold`, with a scratch directory in each log directory. It also removes the staging folders of a
 * killed run, which never hold the only copy of a log.
 * @throws RefusedError also if a file system cannot exchange folders
 */
export function withHeldDirs<T>(disks: Disks, target: BrokerDirs, work: (held: HeldDirs) => Promise<T>): Promise<T> {
  const staging = newStagingName()
  const removeStaging = async (dir: string): Promise<void> => {
    for (const path of await stagingFoldersIn(disks, dir)) await machineOf(disks, dir).remove(path)
  }
  return withHold(disks, target, async (held) => {
    try {
      for (const dir of target.dirs) {
        await removeStaging(dir).catch(refuseAsUnwritable(dir))
        await prepareScratchDir(disks, dir, staging).catch(refuseAsUnwritable(dir))
      }
      return await work({ ...held, scratchOf: (dir) => join(dir, staging, SCRATCH) })
    } finally {
      // A leftover staging folder is harmless, so a failure to remove it must not hide the result.
      for (const dir of target.dirs) await removeStaging(dir).catch(() => {})
    }
  })
}

/** Returns a view of the disks in which a held log directory shows its original meta.properties. */
export function throughHold(disks: Disks): Disks {
  const isMetaReplaced = async (dir: string): Promise<boolean> => (await holdStateIn(disks, dir)) === 'held'
  const through =
    <Result>(read: (path: string) => Promise<Result>) =>
    async (path: string): Promise<Result> =>
      read(
        basename(path) === META_PROPERTIES && (await isMetaReplaced(dirname(path)))
          ? join(dirname(path), HELD_META)
          : path,
      )
  const list: Disks['list'] = async (path) => {
    const names = await disks.list(path)
    if (!names.some((name) => name === META_PROPERTIES || name === HELD_META) || !(await isMetaReplaced(path)))
      return names
    return names.filter((name) => name !== META_PROPERTIES).map((name) => (name === HELD_META ? META_PROPERTIES : name))
  }
  return { ...disks, open: through(disks.open), stat: through(disks.stat), list }
}

/** An unreadable meta.properties does not count as the holding one. */
async function holdStateIn(disks: Disks, dir: string): Promise<ReturnType<typeof holdStateOf>> {
  const [meta, held] = await Promise.all([
    readEnd(disks, join(dir, META_PROPERTIES)).catch(errorCode),
    disks.stat(join(dir, HELD_META)).catch(unusable),
  ])
  return holdStateOf(meta === null ? null : String(meta), held !== null)
}

/** Whether one of these directories has a hold on its host, even an overwritten one. */
export async function isHeld(disks: Disks, dirs: readonly string[]): Promise<boolean> {
  return (await Promise.all(dirs.map((dir) => holdStateIn(disks, dir)))).some((state) => state !== 'none')
}

/**
 * Tests whether a log directory's file system can swap two folders atomically, before its broker is stopped for a copy.
 * Other failures are ignored, since the preview of the copy reports a directory that cannot be written. A broker's host
 * needs no test, because the swap uses plain renames there.
 * @throws RefusedError
 */
export async function refuseWithoutExchange(dir: string): Promise<void> {
  if (parseHostPath(dir) !== null) return
  const [name, machine] = [newStagingName(), machineOf(localDisks, dir)]
  try {
    await machine.access(dir)
    await prepareScratchDir(localDisks, dir, name)
  } catch (error) {
    if (error instanceof RefusedError) throw error
  } finally {
    await machine.remove(join(dir, name)).catch(() => {})
  }
}

async function prepareScratchDir(disks: Disks, dir: string, name: string): Promise<void> {
  const [machine, owner, scratch] = [machineOf(disks, dir), await ownershipIn(disks, dir), join(dir, name, SCRATCH)]
  const [first, second] = [join(scratch, 'first'), join(scratch, 'second')]
  for (const path of [join(dir, name), scratch, join(scratch, ASIDE), first, second]) await machine.makeDir(path, owner)
  await machine.exchange(first, second).catch((error: unknown) => {
    const problem = `The file system of ${dir} cannot exchange two folders atomically (${errorCode(error)}).`
    throw new RefusedError('step', `${problem} Save the records and replay them instead.`)
  })
}

/**
 * Returns the directory in which a log's folder is now. That is its log directory, unless an interrupted exchange has
 * left the log in a staging folder, from which the release of the hold will move it back.
 */
export async function placeOfLog(disks: Disks, dir: string, folder: string): Promise<string> {
  const has = async (place: string): Promise<boolean> =>
    (await disks.stat(join(place, folder)).catch(unusable)) !== null
  const stagings = (await has(dir)) ? [] : ((await stagingFoldersIn(disks, dir).catch(unusable)) ?? [])
  for (const place of stagings.map((staging) => join(staging, SCRATCH, ASIDE))) if (await has(place)) return place
  return dir
}

/** The staging folders in a log directory. The next run removes them before it writes. */
export async function stagingFoldersIn(disks: Disks, dir: string): Promise<string[]> {
  return (await disks.list(dir)).filter((name) => STAGING.test(name)).map((name) => join(dir, name))
}

import { readdir } from 'node:fs/promises'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, HostError } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { refuseInLogDir } from '../../lib/files/log-directories.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { ownershipIn } from '../log-dir/entries.js'
import { withoutSuffix } from '../log-dir/folder-names.js'
import { identityOf, type MountedLogDir, NO_CHECKPOINTS, openLogDirs, pathsOf } from '../log-dir/mounted-log-dir.js'
import { throughHold } from './held-dirs.js'
import { HEADER_NAME, readHeader } from './journal.js'
import { machineOf } from './owned-files.js'
import { type BrokerDirs, type CopyRequest, runningRefusal } from './request.js'

/**
 * Opens a broker's log directories under their real paths.
 * @param mayRun allows a running broker, for the preview of a target that has not been stopped yet
 * @throws RefusedError if a directory belongs to another broker or cluster
 */
export async function openBrokerDirs(
  disks: Disks,
  clusterId: string,
  { broker, dirs }: BrokerDirs,
  mayRun = false,
): Promise<MountedLogDir[]> {
  if (dirs.length === 0) throw new RefusedError('step', `No log directory of broker ${broker} is named.`)
  const opened: MountedLogDir[] = []
  try {
    for (const path of new Set(await Promise.all((await pathsOf(disks, dirs)).map((dir) => disks.realPath(dir))))) {
      const files = parseHostPath(path) === null ? disks : throughHold(disks)
      const isRunning = await isInUse(disks, path)
      if (isRunning && !mayRun) throw runningRefusal(broker, path)
      opened.push(...(isRunning ? [await runningDir(files, path)] : await openLogDirs([path], { disks: files })))
    }
  } catch (error) {
    throw error instanceof RefusedError || error instanceof HostError
      ? error
      : new RefusedError('step', errorText(error))
  }
  for (const dir of opened) {
    if (dir.clusterId !== clusterId) {
      const cluster = dir.clusterId === null ? 'names no cluster' : `belongs to cluster ${dir.clusterId}`
      throw new RefusedError('otherCluster', `${dir.path} ${cluster}; a disk of cluster ${clusterId} is expected.`)
    }
    if (dir.broker !== broker) {
      throw new RefusedError('step', `${dir.path} belongs to broker ${dir.broker}, not to broker ${broker}.`)
    }
  }
  return opened
}

/** Opens the directory of a running broker. Its checkpoints lag behind its logs, so they are left out. */
async function runningDir(files: Disks, path: string): Promise<MountedLogDir> {
  const [identity, folders] = [await identityOf(files, path), Map.groupBy(await files.list(path), withoutSuffix)]
  return {
    files,
    path,
    ...identity,
    folders,
    cleanShutdown: null,
    checkpointsOf: () => NO_CHECKPOINTS,
    missingLogs: [],
    warnings: [],
  }
}

/** @throws RefusedError unless this user can write the directories, and give new files their owner */
export async function refuseUnwritable(dirs: readonly MountedLogDir[]): Promise<void> {
  if (new Set(dirs.map(({ path }) => parseHostPath(path)?.broker)).size > 1) {
    throw new RefusedError('step', `The log directories of broker ${dirs[0]?.broker} must be named on one machine.`)
  }
  for (const { files, path, warnings } of dirs) {
    const { user, problem } = await machineOf(files, path).access(path)
    if (problem !== null) {
      throw new RefusedError('step', `${path} cannot be written (${problem}). Fix permissions or the mount.`)
    }
    const { uid } = await ownershipIn(files, path)
    if (user !== 0 && user !== uid) {
      throw new RefusedError('step', `The data in ${path} belongs to user ${uid}. Run this as that user or as root.`)
    }
    if (warnings.length > 0) {
      const advice = 'Start and stop its broker, which rewrites them.'
      throw new RefusedError('step', `${path} has damaged or unreadable offset checkpoints. ${advice}`)
    }
  }
}

/**
 * Refuses a folder inside any log directory, because Kafka does not start with a foreign folder there.
 * @throws RefusedError
 */
export function refuseFolderInLogDir(folder: string): void {
  try {
    refuseInLogDir(folder)
  } catch (error) {
    throw new RefusedError('step', errorText(error))
  }
}

/** @throws RefusedError unless the folder is new, empty, or holds an earlier copy between the same brokers */
export async function refuseUsedFolder({ folder, clusterId, source }: CopyRequest, target: BrokerDirs): Promise<void> {
  const earlier = await readHeader(folder)
  if (earlier === null) {
    const names = await readdir(folder).catch((error: unknown) => {
      if (errorCode(error) === 'ENOENT') return []
      throw new RefusedError('journalUnavailable', `${folder} cannot be used as a folder (${errorCode(error)}).`)
    })
    // A kill may have left the header's temporary file.
    if (names.every((name) => name.startsWith(`${HEADER_NAME}.`))) return
    throw new RefusedError('journalUnavailable', `${folder} is not empty. Name a new folder.`)
  }
  const isSame =
    earlier.clusterId === clusterId &&
    earlier.source.broker === source.broker &&
    earlier.target.broker === target.broker &&
    target.dirs.every((dir) => earlier.target.dirs.includes(dir))
  if (!isSame) throw new RefusedError('journalUnavailable', `${folder} holds another copy. Name a new folder.`)
}

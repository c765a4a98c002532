import { constants, existsSync } from 'node:fs'
import { access, readdir, realpath } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { refuseInLogDir } from '../../lib/files/log-directories.js'
import { groupBy } from '../../lib/groups.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { errorCode } from '../files/files.js'
import { localDisks } from '../files/hosts.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { withoutSuffix } from '../log-dir/folder-names.js'
import { identityOf, type MountedLogDir, NO_CHECKPOINTS, openLogDirs } from '../log-dir/mounted-log-dir.js'
import { HEADER_NAME, readHeader } from './journal.js'
import { ownershipIn } from './owned-files.js'
import type { BrokerDirs, CopyRequest } from './request.js'

/**
 * Opens a broker's log directories under their real paths.
 * @param mayRun for the preview of a target that is yet to be stopped
 * @throws RefusedError unless they are that broker's
 */
export async function openBrokerDirs(
  clusterId: string,
  { broker, dirs }: BrokerDirs,
  mayRun = false,
): Promise<MountedLogDir[]> {
  if (dirs.length === 0) throw new RefusedError('step', `No log directory of broker ${broker} is named.`)
  const opened: MountedLogDir[] = []
  for (const path of new Set(await Promise.all(dirs.map((dir) => realpath(dir).catch(() => resolve(dir)))))) {
    const isRunning = await isInUse(localDisks, path)
    if (isRunning && !mayRun) throw runningRefusal(broker, path)
    try {
      opened.push(...(isRunning ? [await runningDir(path)] : await openLogDirs([path])))
    } catch (error) {
      throw new RefusedError('step', errorText(error))
    }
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

export function runningRefusal(broker: number, dir: string): RefusedError {
  return new RefusedError('running', `Broker ${broker} is running, or another copy uses ${dir}. Stop it first.`)
}

/** A running broker's checkpoints lag behind its logs, so they are left out. */
async function runningDir(path: string): Promise<MountedLogDir> {
  const [identity, folders] = [await identityOf(localDisks, path), groupBy(await readdir(path), withoutSuffix)]
  return {
    files: localDisks,
    path,
    ...identity,
    folders,
    cleanShutdown: null,
    checkpointsOf: () => NO_CHECKPOINTS,
    missingLogs: [],
    warnings: [],
  }
}

/** The real path of a folder, or of its nearest ancestor that exists. */
export function existingPart(folder: string): Promise<string> {
  const path = resolve(folder)
  return existsSync(path) ? realpath(path) : existingPart(dirname(path))
}

/** @throws RefusedError unless this user can write the directories, and give new files their owner */
export async function refuseUnwritable(dirs: readonly MountedLogDir[]): Promise<void> {
  for (const { path, warnings } of dirs) {
    await access(path, constants.W_OK).catch((error: unknown) => {
      throw new RefusedError('step', `${path} cannot be written (${errorCode(error)}). Fix permissions or the mount.`)
    })
    const [{ uid }, user] = [await ownershipIn(path), process.geteuid?.()]
    if (user !== 0 && user !== uid) {
      throw new RefusedError('step', `The data in ${path} belongs to user ${uid}. Run this as that user or as root.`)
    }
    if (warnings.length > 0) {
      const advice = 'Start and stop its broker, which rewrites them.'
      throw new RefusedError('step', `${path} has damaged or unreadable offset checkpoints. ${advice}`)
    }
  }
}

/** Kafka does not start with a foreign folder in a log directory. @throws RefusedError, also for one not named */
export function refuseFolderInLogDir(folder: string): void {
  try {
    refuseInLogDir(folder)
  } catch (error) {
    throw new RefusedError('step', errorText(error))
  }
}

/** @throws RefusedError unless the folder is new, empty, or of a copy between the same brokers */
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

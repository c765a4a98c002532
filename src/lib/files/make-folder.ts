import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { refuseInLogDir } from './log-directories.js'

/**
 * Makes a folder and those above it that are missing, for their owner alone. One that exists stays as it is.
 * @throws InLogDirError, also for one that exists; the system's error; EEXIST where a file stands in its place
 */
export function makeFolder(folder: string): void {
  refuseInLogDir(folder)
  makeAnyFolder(folder)
}

/** `makeFolder` without the check: for a new folder below a checked one, or one that is to become a log directory itself. */
export function makeAnyFolder(folder: string): void {
  // Node's own `recursive` never returns where the kernel calls an existing parent missing, as in /proc (Node 20.20).
  const parent = dirname(folder)
  if (parent !== folder && !existsSync(parent)) makeAnyFolder(parent)
  try {
    mkdirSync(folder, 0o700)
  } catch (error) {
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) throw error
  }
}

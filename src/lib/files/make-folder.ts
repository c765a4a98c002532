import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { refuseInLogDir } from './log-directories.js'

/**
 * Creates a folder and its missing parents with mode 0700. An existing folder is not changed.
 * @throws InLogDirError, even if the folder exists; the system's error, which is EEXIST if a file has that name
 */
export function makeFolder(folder: string): void {
  refuseInLogDir(folder)
  makeAnyFolder(folder)
}

/**
 * `makeFolder` without the check: for a new folder below a checked one, or one that is to become a log directory
 * itself.
 */
export function makeAnyFolder(folder: string): void {
  // One level at a time, so that the error names the parent that is in the way. Node's `recursive` names the whole path.
  const parent = dirname(folder)
  if (parent !== folder && !existsSync(parent)) makeAnyFolder(parent)
  try {
    mkdirSync(folder, 0o700)
  } catch (error) {
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) throw error
  }
}

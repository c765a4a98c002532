import { access, constants, lstat, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { InputFileError } from '../input-file-error.js'
import { codeOf } from '../text/error-text.js'
import { replaceFile } from './cluster-file.js'
import { refuseInLogDir } from './log-directories.js'

/**
 * Fails early, before slow work, on a path that `writeNewFile` would refuse: one that exists (even as a dangling
 * symbolic link), lies in a log directory, or has no writable folder.
 */
export async function checkNewFile(path: string): Promise<void> {
  if ((await lstat(path).catch(() => null)) !== null) throw alreadyThere(path)
  if (path === '') throw new InputFileError('the name of the new file is empty')
  refuseInLogDir(path)
  const folder = dirname(path)
  const found = await stat(folder).catch(() => null)
  if (found?.isDirectory() !== true)
    throw new InputFileError(`${path}: the folder ${folder} does not exist or may not be entered`)
  await access(folder, constants.W_OK | constants.X_OK).catch(() => {
    throw new InputFileError(`${path}: no file may be made in the folder ${folder}`)
  })
}

/** Writes a file that did not exist, readable by its owner alone. It never appears half written. */
export async function writeNewFile(path: string, text: string | Iterable<string>): Promise<void> {
  refuseInLogDir(path)
  await replaceFile(path, text, 'wx').catch((error: unknown) => {
    if (codeOf(error) === 'EEXIST') throw alreadyThere(path)
    throw new InputFileError(`${path}: cannot be written (${codeOf(error) ?? 'unknown error'})`)
  })
}

function alreadyThere(path: string): InputFileError {
  return new InputFileError(`${path}: exists already and is never overwritten, name a new file`)
}

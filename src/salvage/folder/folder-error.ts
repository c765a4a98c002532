import { folderFault } from '../../lib/files/folder-fault.js'
import { InputFileError } from '../../lib/input-file-error.js'

/** The folder of a salvage could not be written to. What is in it stays, and the next run goes on there. */
export class SalvageFolderError extends Error {
  override readonly name = 'SalvageFolderError'
  /** Whether the manifest lists what was saved up to the failure, and all of that is synced. */
  isSavedPartKept = false
}

/**
 * For a run that cannot begin. One line: the folder, the cause, what to do. Other errors than the system's stay as they are.
 * @param done what is true of the run besides
 */
export function cannotBegin(folder: string, error: unknown, done: string): unknown {
  const fault = folderFault(error)
  if (fault === null) return error
  const text = `${folder}: ${fault.cause}: ${fault.remedy}, and run the same command again; ${done}`
  return fault.isFull ? new SalvageFolderError(text, { cause: error }) : new InputFileError(text)
}

import { folderFault } from '../../lib/files/folder-fault.js'
import { InputFileError } from '../../lib/input-file-error.js'

/** The folder for saved records could not be written. Its contents stay, and the next run resumes from them. */
export class SalvageFolderError extends Error {
  override readonly name = 'SalvageFolderError'
  /** Whether the manifest lists what was saved up to the failure, and all of that is synced. */
  isSavedPartKept = false
}

/**
 * Converts a file system error that prevents a run from starting into one line with the folder, the cause and the
 * remedy. Other errors are returned unchanged.
 * @param done the end of the message, such as "this run has saved nothing"
 */
export function cannotBegin(folder: string, error: unknown, done: string): unknown {
  const fault = folderFault(error)
  if (fault === null) return error
  const text = `${folder}: ${fault.cause}: ${fault.remedy}, and run the same command again; ${done}`
  return fault.isFull ? new SalvageFolderError(text, { cause: error }) : new InputFileError(text)
}

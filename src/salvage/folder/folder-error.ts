import { InputFileError } from '../../lib/input-file-error.js'

/** The folder of a salvage could not be written to. What is in it stays, and the next run goes on there. */
export class SalvageFolderError extends Error {
  override readonly name = 'SalvageFolderError'
  /** Whether the manifest lists what was saved up to the failure, and all of that is synced. */
  isSavedPartKept = false
}

/** Why the system does not write, and what helps. */
export interface FolderFault {
  readonly isFull: boolean
  readonly cause: string
  readonly remedy: string
}

/** Null: the error is not the system's. */
export function folderFault(error: unknown): FolderFault | null {
  if (!(error instanceof Error && 'code' in error && 'syscall' in error)) return null
  switch (error.code) {
    case 'ENOSPC':
    case 'EDQUOT':
      return { isFull: true, cause: 'the disk is full', remedy: 'free space' }
    case 'EACCES':
    case 'EPERM':
      return { isFull: false, cause: 'this user may not write to it', remedy: 'allow that' }
    case 'EROFS':
      return { isFull: false, cause: 'its disk is mounted read-only', remedy: 'mount it for writing' }
    default:
      return { isFull: false, cause: `cannot be used (${String(error.code)})`, remedy: 'fix that' }
  }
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

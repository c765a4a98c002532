/** Why a write to a folder failed, and how the operator can fix that. */
interface FolderFault {
  readonly isFull: boolean
  /** False if `cause` only quotes the system's code. */
  readonly isKnown: boolean
  readonly cause: string
  readonly remedy: string
}

/** Explains a failed system call. Returns null for any other error. */
export function folderFault(error: unknown): FolderFault | null {
  if (!(error instanceof Error && 'code' in error && 'syscall' in error)) return null
  switch (error.code) {
    case 'ENOSPC':
    case 'EDQUOT':
      return { isFull: true, isKnown: true, cause: 'the disk is full', remedy: 'free space' }
    case 'EACCES':
    case 'EPERM':
      return { isFull: false, isKnown: true, cause: 'this user may not write to it', remedy: 'allow that' }
    case 'EROFS':
      return { isFull: false, isKnown: true, cause: 'its disk is mounted read-only', remedy: 'mount it for writing' }
    default:
      return { isFull: false, isKnown: false, cause: `cannot be used (${String(error.code)})`, remedy: 'fix that' }
  }
}

/** A part of the state folder cannot be written to. */
export class StateFolderError extends Error {
  override readonly name = 'StateFolderError'
  /** The message without its advice. */
  readonly problem: string

  constructor(folder: string, { cause, remedy }: FolderFault, options: ErrorOptions) {
    // An empty state folder would forget the incident, and with it which logs were emptied.
    const elsewhere = 'or copy the state folder to another disk and set KAFKA_RECOVERY_HOME to the copy'
    super(`${folder}: ${cause}: ${remedy}, ${elsewhere}; then run the same command again`, options)
    this.problem = `${folder}: ${cause}`
  }
}

/** Runs a write to the state folder. @throws StateFolderError in place of a system error, which often names no path */
export async function writingState<T>(folder: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write()
  } catch (error) {
    const fault = folderFault(error)
    throw fault === null ? error : new StateFolderError(folder, fault, { cause: error })
  }
}

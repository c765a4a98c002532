import { parseHostPath } from '../lib/files/host-path.js'
import { InputFileError } from '../lib/input-file-error.js'
import { errorText } from '../lib/text/error-text.js'

export interface FileInfo {
  readonly kind: 'file' | 'directory' | 'other'
  /** The size in bytes. */
  readonly size: number
  /** The permission bits. */
  readonly mode: number
  readonly uid: number
  readonly gid: number
  /** The id of the file system, which is unique on its machine. */
  readonly device: number
  /** Seconds since 1970. */
  readonly modifiedAt: number
}

export interface OpenFile {
  /** The size in bytes. */
  readonly size: number
  /**
   * Returns fewer than `length` bytes at the end of the file, and before an unreadable sector. The buffer may be
   * shared, so callers must not change it.
   */
  read(at: number, length: number): Promise<Buffer>
  close(): Promise<void>
}

export interface Space {
  /** The bytes available to a user other than root. */
  readonly freeBytes: number
  /** Null if the file system does not count its inodes. */
  readonly freeInodes: number | null
  /** Whether it is mounted read-only, as Linux does after an error of the disk. */
  readonly isReadOnly: boolean
  /** Set if this user may not write the path. */
  readonly isDenied?: boolean
  /** Distinguishes two mounts of one file system. Only Linux shows it. */
  readonly mountId?: string | undefined
}

/** The id of the mount in the fdinfo of an open file. */
export function mountIdIn(fdinfo: string | null): string | undefined {
  return /^mnt_id:\s*(\d+)$/m.exec(fdinfo ?? '')?.[1]
}

/** Reads the disks of this machine or of a broker's host. A failure rejects with the system's `code`, or with HostError. */
export interface Files {
  /** Follows links. */
  stat(path: string): Promise<FileInfo>
  list(path: string): Promise<string[]>
  open(path: string): Promise<OpenFile>
  /** Resolves symbolic links. A path that does not exist is returned unchanged. */
  realPath(path: string): Promise<string>
  space(path: string): Promise<Space>
  /**
   * Names the holder of a lock on the file, as `process 4711 (java)`. Returns null if there is none, or if it runs in a
   * container that the reader cannot see.
   */
  lockHolder(path: string): Promise<string | null>
}

/** A host cannot be reached, or its connection has ended. The message is one line. */
export class HostError extends InputFileError {}

/** The supervisor cannot open a shell on a node for now, as in a pod whose container does not run. */
export class NoShellError extends HostError {}

/** One call hung, or failed for a reason that says nothing about its file, such as a network file system's timeout. */
export class UnansweredError extends HostError {}

/**
 * Returns an error's code, such as EIO, or its message if it has no code.
 * @throws HostError, since a lost connection must never count as a damaged or missing file
 */
export function errorCode(error: unknown): string {
  if (error instanceof HostError) throw error
  return error instanceof Error && 'code' in error ? String(error.code) : errorText(error)
}

/** A `catch` handler that turns any file error into null. @throws HostError */
export function unusable(error: unknown): null {
  errorCode(error)
  return null
}

/** A `catch` handler that turns an unreadable file or an unreachable host into null. */
export function nullIfUnreadable(error: unknown): null {
  if (error instanceof InputFileError) return null
  throw error
}

/** Builds the error for a required file that cannot be read. */
export function unreadable(path: string, code: string): InputFileError {
  const isDenied = code === 'EACCES' && parseHostPath(path) !== null
  const advice = isDenied ? "; the host prefix must lead to the broker's user or root, as sudo -n does" : ''
  return new InputFileError(`${path}: cannot be read (${code})${advice}`)
}

/** Reads up to `length` bytes. It returns fewer than `least` only at the end of the file. */
export async function bytesAt(file: OpenFile, at: number, length: number, least = length): Promise<Buffer> {
  if (at >= file.size) return Buffer.alloc(0)
  const first = await file.read(at, Math.min(length, file.size - at))
  if (first.length === 0 || first.length >= Math.min(least, file.size - at)) return first
  return Buffer.concat([first, await bytesAt(file, at + first.length, least - first.length)])
}

/** Reads a file, or only its last `most` bytes. Returns null if the file does not exist. */
export async function readEnd(files: Files, path: string, most = Number.POSITIVE_INFINITY): Promise<Buffer | null> {
  const file = await files.open(path).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return null
    throw error
  })
  if (file === null) return null
  return bytesAt(file, Math.max(0, file.size - most), most).finally(() => file.close())
}

/**
 * Names the process that holds a lock on the inode, according to /proc/locks. Its command line may hold secrets, so
 * only its program is named.
 * @param mountOf reads /proc/self/fdinfo of the open file, and /proc/self/mountinfo. They give the device, because on
 * btrfs and overlayfs, stat reports another device than /proc/locks does.
 */
export async function holderIn(
  locks: string,
  inode: string,
  mountOf: () => Promise<string | null>,
  read: (path: string) => Promise<string | null>,
): Promise<string | null> {
  // A process that waits for a lock is listed after its holder.
  const listed = [...locks.matchAll(new RegExp(` (-?\\d+) ([0-9a-f]+):([0-9a-f]+):${inode} `, 'g'))]
  if (listed.length === 0) return null
  const info = (await mountOf().catch(unusable)) ?? ''
  const mount = mountIdIn(info)
  const device = new RegExp(`^${mount} \\d+ (\\d+:\\d+) `, 'm').exec(info)?.[1]
  const isOnDevice = ([, , major, minor]: string[]) => device === `${Number(`0x${major}`)}:${Number(`0x${minor}`)}`
  const pid = (device === undefined ? listed[0] : listed.find(isOnDevice))?.[1]
  if (pid === undefined) return null
  // The lock of an open file description has no process id.
  if (Number(pid) <= 0) return 'a process'
  const program = (await read(`/proc/${pid}/comm`).catch(unusable))?.trim().replace(/[^ -~]/g, '?')
  return program ? `process ${pid} (${program})` : `process ${pid}`
}

/** An owner and a mode. A copy gives files those of their directory, without the execute bits. */
export type Ownership = Pick<FileInfo, 'uid' | 'gid' | 'mode'>

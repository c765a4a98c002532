import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { folderFault } from '../../lib/files/folder-fault.js'
import { errorText } from '../../lib/text/error-text.js'

/** The temporary file cannot be written. The message says what to change. */
export class ScratchError extends Error {
  override readonly name = 'ScratchError'
}

/** The descriptor after close(). Work that was abandoned at a stop fails on it, instead of opening a new file. */
const CLOSED = -1

/** A temporary file that is created at the first write. It has no name, so that not even a kill leaves keys behind. */
export class ScratchFile {
  private descriptor: number | null = null
  private failure: ScratchError | null = null

  /** @throws ScratchError, also at every later write, because the caller's state then lacks an update */
  write(bytes: Buffer, position: number): void {
    if (this.failure !== null) throw this.failure
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(this.opened(), bytes, at, bytes.length - at, position + at)
    } catch (error) {
      const cause = folderFault(error)?.cause ?? errorText(error)
      this.failure = new ScratchError(
        `a replay of this size needs a temporary file in ${tmpdir()}: ${cause}. Set TMPDIR to a writable folder with free space`,
      )
      throw this.failure
    }
  }

  /** Reads bytes that were written before. @throws the system's error */
  read(into: Buffer, length: number, position: number): void {
    if (readSync(this.opened(), into, 0, length, position) < length) {
      throw new ScratchError(`a temporary file in ${tmpdir()} has lost data. Set TMPDIR to another folder`)
    }
  }

  close(): void {
    if (this.descriptor !== null && this.descriptor !== CLOSED) closeSync(this.descriptor)
    this.descriptor = CLOSED
  }

  private opened(): number {
    if (this.descriptor === null) {
      const path = join(tmpdir(), `kafka-recovery-${randomUUID()}`)
      this.descriptor = openSync(path, 'wx+', 0o600)
      unlinkSync(path)
    }
    return this.descriptor
  }
}

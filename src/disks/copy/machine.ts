import type { Ownership } from '../../hosts/files.js'
import type { Checksum } from './checksums.js'
import type { BrokerDirs } from './request.js'

/** An entry of a directory. A link is not followed. */
interface Entry {
  /** The permission bits and the file type bits. */
  readonly mode: number
  readonly size: number
  readonly blocks: number
}

/** The unit in which stat counts allocated blocks. */
export const BLOCK_BYTES = 512

/** A file that is being written. Only this user can read it until it is finished. Calls may overlap. */
export interface NewFile {
  /** The fastest checksum that the file's machine has. It detects a failing disk or connection, and is never stored. */
  readonly checksum: Checksum
  write(piece: Buffer, at: number): Promise<void>
  /** Extends the file to this size with a hole. */
  extend(end: number): Promise<void>
  /**
   * Sets the owner and syncs the file, so that the next read comes from the disk.
   * @param modifiedAt seconds since 1970
   */
  finish(owner: Ownership | null, modifiedAt: number | null): Promise<void>
  /** The digest of the finished file. @param onBytes may throw to stop the reading */
  readBack(onBytes: (bytes: number) => void): Promise<string>
  close(): Promise<void>
}

/** Keeps a broker from starting. */
export interface Hold {
  /** @throws PartitionRefusal if the broker has started nevertheless */
  confirm(dir: string): Promise<void>
  release(): Promise<void>
}

/**
 * The operations that a copy needs beyond `Files`, on this machine or a broker's host. They fail like those of `Files`.
 */
export interface Machine {
  /** Returns the id of the user who would write the directory. `problem` is null if that user may write it. */
  access(dir: string): Promise<{ readonly user: number | undefined; readonly problem: string | null }>
  entries(folder: string, names: readonly string[]): Promise<Entry[]>
  /** Returns the bytes allocated below a folder, or 0 if the folder does not exist. */
  allocatedIn(folder: string): Promise<number>
  /**
   * Creates a directory. With an owner, it is writable by everyone until it has that owner, because a kill can come
   * between the two steps, and Kafka takes a log directory offline for an entry that it may not write. With null, the
   * directory and any missing parents are private to this user.
   */
  makeDir(path: string, owner: Ownership | null): Promise<void>
  create(path: string): Promise<NewFile>
  /** Creates hard links to these files in another folder. */
  link(from: string, names: readonly string[], to: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Removes a path recursively, if it exists. */
  remove(path: string): Promise<void>
  sync(folder: string): Promise<void>
  /** Swaps a folder with one in the scratch directory. A broker never starts with neither in place. */
  exchange(current: string, staged: string): Promise<void>
  /** @throws RefusedError if the broker runs, or another copy or remedy holds it */
  hold(target: BrokerDirs): Promise<Hold>
}

/** Kafka takes a folder of this form for a deleted partition, and removes it by itself. */
export const stagingName = (id: string): string => `kafka-recovery-copy-0.${id}-delete`
/** Kafka loads the files of a deleted partition, but does not look into its subdirectories. */
export const SCRATCH = 'scratch'
/** The subfolder of the scratch directory that holds a log between the two renames of an exchange on a host. */
export const ASIDE = 'aside'

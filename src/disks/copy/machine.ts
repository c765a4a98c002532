import type { Ownership } from '../../hosts/files.js'
import type { Checksum } from './checksums.js'
import type { BrokerDirs } from './request.js'

/** An entry of a directory. A link is not followed. */
interface Entry {
  /** With the bits of its type. */
  readonly mode: number
  readonly size: number
  readonly blocks: number
}

/** The unit in which stat counts allocated blocks. */
export const BLOCK_BYTES = 512

/** A new file, for this user alone until it is finished. Calls may overlap. */
export interface NewFile {
  /** The fastest that its machine has. It detects a failing disk or link, and is never stored. */
  readonly checksum: Checksum
  write(piece: Buffer, at: number): Promise<void>
  /** Leaves a hole up to this byte. */
  extend(end: number): Promise<void>
  /** Syncs it, so that the next read comes from the disk. @param modifiedAt seconds since 1970 */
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

/** What a copy needs of this machine or of a broker's host, beyond `Files`. It fails as `Files` does. */
export interface Machine {
  /** Who writes there, and why that user cannot. Null: nothing speaks against it. */
  access(dir: string): Promise<{ readonly user: number | undefined; readonly problem: string | null }>
  entries(folder: string, names: readonly string[]): Promise<Entry[]>
  /** The disk space of all that is below a folder; 0 if there is none. Bytes. */
  allocatedIn(folder: string): Promise<number>
  /**
   * With an owner, it is open to all until it has that owner: Kafka takes a log directory offline for an entry that it
   * may not write, and a kill can come between the two steps. Null: for this user alone, with those above it.
   */
  makeDir(path: string, owner: Ownership | null): Promise<void>
  create(path: string): Promise<NewFile>
  /** Gives files a second name in another folder. */
  link(from: string, names: readonly string[], to: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** With all that is below it, if it exists. */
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
/** In the scratch directory: where a log is between the two renames of an exchange on a host. */
export const ASIDE = 'aside'

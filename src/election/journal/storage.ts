/**
 * A folder of append-only journal files. It is an interface so that tests can simulate a crash at each fsync. Every
 * method rejects with the system's error, and a rejected `append` may have written some of its bytes.
 */
export interface JournalStorage {
  /** For messages: where the operator finds the file. */
  pathOf(name: string): string
  /** The names of all entries, whether files or not. Empty if the folder does not exist yet. */
  list(): Promise<readonly string[]>
  /** Streams the file, which may be huge if it is not a journal. Throws if it is not a regular file. */
  read(name: string): AsyncIterable<Uint8Array>
  /**
   * Tests space and permissions: creates the folder if needed, then writes and syncs `bytes` bytes. The space is freed
   * even if the process dies meanwhile.
   */
  probe(bytes: number): Promise<void>
  /** Creates a file with mode 0600, and syncs the folder so that the file survives a crash. Rejects if it exists. */
  create(name: string): Promise<JournalFile>
  /** Opens an existing file for appending. */
  open(name: string): Promise<JournalFile>
  /** Renames a file, and syncs the folder. */
  rename(from: string, to: string): Promise<void>
}

export interface JournalFile {
  /** Resolves when the bytes are on the disk (fsync). After a failure the next one begins on a line of its own. */
  append(bytes: Uint8Array): Promise<void>
  close(): Promise<void>
}

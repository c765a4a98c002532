import { checkedLine } from '../../election/journal/line.js'
import { nodeJournalStorage } from '../../election/journal/node-storage.js'
import type { JournalFile } from '../../election/journal/storage.js'
import { errorText } from '../../lib/text/error-text.js'
import { folderFault } from '../folder/folder-error.js'
import { type Entry, JOURNAL_NAME } from './produce-journal.js'

/** Writes what is about to be sent. Partitions that announce a batch at the same time share a sync of the disk. */
export class JournalWriter {
  private waiting: { readonly entry: Entry; readonly done: (error: Error | null) => void }[] = []
  private writing: Promise<void> | null = null
  private failure: Error | null = null

  private constructor(
    private readonly folder: string,
    private readonly file: JournalFile,
    private nextSeq: number,
  ) {}

  /** @throws the system's error */
  static async open(folder: string, nextSeq: number): Promise<JournalWriter> {
    const storage = nodeJournalStorage(folder)
    const isThere = (await storage.list()).includes(JOURNAL_NAME)
    const file = await (isThere ? storage.open(JOURNAL_NAME) : storage.create(JOURNAL_NAME))
    return new JournalWriter(folder, file, nextSeq)
  }

  /** Resolves when the entry is on the disk. @throws the system's error; nothing may be sent on the strength of it, then or later */
  append(written: Entry): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ entry: written, done: (error) => (error === null ? resolve() : reject(error)) })
      this.writing ??= this.write()
    })
  }

  async close(): Promise<void> {
    await this.writing
    await this.file.close()
  }

  private async write(): Promise<void> {
    // Those that are announced in the same turn go together.
    await Promise.resolve()
    while (this.waiting.length > 0) {
      const some = this.waiting
      this.waiting = []
      const lines = some.map(({ entry }, index) => checkedLine({ seq: this.nextSeq + index, format: 2, entry }))
      this.failure ??= await this.file.append(Buffer.concat(lines)).then(
        () => null,
        (error: unknown) => {
          const fault = folderFault(error)
          return new Error(
            fault === null
              ? `${JOURNAL_NAME} cannot be written: ${errorText(error)}`
              : `${this.folder}: ${fault.cause}: ${fault.remedy}`,
          )
        },
      )
      this.nextSeq += some.length
      for (const { done } of some) done(this.failure)
    }
    this.writing = null
  }
}

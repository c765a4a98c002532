import type { JournalStorage } from '../journal/storage.js'

/** Journals of a rehearsal: an election wants one, and no file of it may be left behind. */
export function memoryJournals(): JournalStorage {
  const files = new Map<string, Uint8Array[]>()
  const contents = (name: string): Uint8Array[] => {
    const found = files.get(name)
    if (found === undefined) throw new Error(`there is no journal ${name}`)
    return found
  }
  const file = (name: string) => ({
    append: async (bytes: Uint8Array) => void contents(name).push(bytes),
    close: async () => {},
  })
  return {
    pathOf: (name) => `rehearsal/${name}`,
    list: async () => [...files.keys()],
    async *read(name) {
      yield* contents(name)
    },
    probe: async () => {},
    async create(name) {
      files.set(name, [])
      return file(name)
    },
    open: async (name) => file(name),
    async rename(from, to) {
      files.set(to, contents(from))
      files.delete(from)
    },
    remove: async (name) => void files.delete(name),
  }
}

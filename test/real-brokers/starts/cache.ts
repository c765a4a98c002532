import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { deserialize, serialize } from 'node:v8'

/** Keeps what Kafka did, so that a survey of a changed program need not start it again. */
export class Cache {
  /** @param folder null: nothing is kept */
  constructor(private readonly folder: string | null) {}

  /** @param isRenewed whether a value that is there is replaced */
  async of<Value>(key: string, make: () => Promise<Value>, isRenewed = false): Promise<Value> {
    if (this.folder === null) return make()
    const file = join(this.folder, key)
    if (!isRenewed && existsSync(file)) return deserialize(readFileSync(file))
    const value = await make()
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(`${file}.${process.pid}`, serialize(value))
    renameSync(`${file}.${process.pid}`, file)
    return value
  }
}

/** A part of a key that changes with these files of the test. */
export function sourcesKey(...names: readonly string[]): string {
  const hash = createHash('sha256')
  for (const name of names) hash.update(readFileSync(new URL(name, import.meta.url)))
  return hash.digest('hex').slice(0, 8)
}

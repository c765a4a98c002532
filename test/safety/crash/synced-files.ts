import fs, { type BigIntStats, fstatSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { onTestFinished, vi } from 'vitest'

/** A file as the program sees it, and what a power loss would leave of it. */
export interface SyncedFile {
  readonly written: string
  readonly synced: string
}

/** An inode's number alone can be used again. */
const identityOf = ({ ino, birthtimeNs }: BigIntStats): string => `${ino} ${birthtimeNs}`

function identityAt(path: string): string {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false })
  return found === undefined ? '' : identityOf(found)
}

/**
 * Watches the real syncs of this process until the test ends, and returns a look-up of the files below `root` by name.
 * A power loss leaves of a file what it held when its last finished sync began, and of a folder the names that it had
 * then. A kill cannot show a missing sync, since the page cache outlives the process.
 */
export async function watchSyncs(root: string): Promise<(name: RegExp) => SyncedFile[]> {
  const contents = new Map<string, string>()
  const folders = new Map<string, ReadonlyMap<string, string>>()
  const paths = () => readdirSync(root, { recursive: true, encoding: 'utf8' }).map((path) => join(root, path))
  const watched = async (descriptor: number, sync: () => Promise<void>): Promise<void> => {
    const stats = fstatSync(descriptor, { bigint: true })
    const path = paths().find((one) => identityAt(one) === identityOf(stats))
    if (path === undefined) return sync()
    const held = stats.isDirectory()
      ? new Map(readdirSync(path).map((name) => [name, identityAt(join(path, name))]))
      : readFileSync(path, 'utf8')
    await sync()
    if (typeof held === 'string') contents.set(identityOf(stats), held)
    else folders.set(path, held)
  }

  const handle = await open(root)
  const prototype: FileHandle = Object.getPrototypeOf(handle)
  await handle.close()
  const [sync, fsync] = [prototype.sync, promisify(fs.fsync)]
  const spies = [
    vi.spyOn(prototype, 'sync').mockImplementation(function (this: FileHandle) {
      return watched(this.fd, () => sync.call(this))
    }),
    vi.spyOn(fs, 'fsync').mockImplementation((descriptor, done) => {
      watched(descriptor, () => fsync(descriptor)).then(() => done(null), done)
    }),
  ]
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  })

  return (name) =>
    paths()
      .filter((path) => name.test(basename(path)))
      .map((path) => ({
        written: readFileSync(path, 'utf8'),
        synced: contents.get(folders.get(dirname(path))?.get(basename(path)) ?? '') ?? '',
      }))
}

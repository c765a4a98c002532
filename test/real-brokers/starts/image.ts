import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { dirname, join } from 'node:path'

/** A file, a folder or a symbolic link. */
export interface Entry {
  readonly type: 'file' | 'folder' | 'link'
  /** A link has its target here. A preallocated file lacks the zeros at its end. */
  readonly bytes: Buffer
  readonly size: number
  readonly uid: number
  readonly gid: number
  readonly mode: number
  readonly modifiedMs: number
}

/** A tree of files in memory, by relative path. */
export type Image = Map<string, Entry>

const PAGE = 4_096
const SPARSE_BYTES = 1024 * 1024
const ZEROS = Buffer.alloc(PAGE)
const NOTHING = Buffer.alloc(0)

export function withBytes(entry: Entry, bytes: Buffer): Entry {
  if (bytes.length < SPARSE_BYTES) return { ...entry, bytes, size: bytes.length }
  let end = bytes.length
  while (end >= PAGE && ZEROS.compare(bytes, end - PAGE, end) === 0) end -= PAGE
  return { ...entry, bytes: Buffer.from(bytes.subarray(0, end + PAGE)), size: bytes.length }
}

export function wholeBytes({ bytes, size }: Entry): Buffer {
  return Buffer.concat([bytes], size)
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`)
}

export function filtered(image: Image, keeps: (path: string) => boolean): Image {
  return new Map([...image].filter(([path]) => keeps(path)))
}

export function childrenOf(image: Image, folder: string): string[] {
  return [...image.keys()].filter((path) => dirname(path) === folder).sort()
}

/** Reads these folders of the root. It leaves out what a running broker removes meanwhile. */
export function capture(root: string, ...folders: readonly string[]): Image {
  const image: Image = new Map()
  const read = (path: string): void => {
    try {
      const full = join(root, path)
      const stat = fs.lstatSync(full)
      const { uid, gid, mtimeMs: modifiedMs } = stat
      const type = stat.isDirectory() ? 'folder' : stat.isSymbolicLink() ? 'link' : 'file'
      const entry: Entry = { type, bytes: NOTHING, size: 0, uid, gid, mode: stat.mode & 0o7777, modifiedMs }
      if (type === 'link') image.set(path, withBytes(entry, fs.readlinkSync(full, 'buffer')))
      else image.set(path, stat.isFile() ? withBytes(entry, fs.readFileSync(full)) : entry)
      if (type === 'folder') for (const name of fs.readdirSync(full)) read(join(path, name))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
  for (const folder of folders) read(folder)
  return image
}

/** Replaces these folders of the root with what the image has of them. */
export function restore(root: string, image: Image, ...folders: readonly string[]): void {
  for (const folder of folders) fs.rmSync(join(root, folder), { recursive: true, force: true })
  const paths = [...image.keys()].filter((path) => folders.some((folder) => isWithin(path, folder))).sort()
  for (const path of paths) {
    const [full, { type, bytes, size, uid, gid, mode }] = [join(root, path), image.get(path)!]
    if (type === 'folder') fs.mkdirSync(full, { recursive: true })
    else if (type === 'link') fs.symlinkSync(bytes, full)
    else fs.writeFileSync(full, bytes)
    if (size > bytes.length) fs.truncateSync(full, size)
    fs.lchownSync(full, uid, gid)
    if (type !== 'link') fs.chmodSync(full, mode)
  }
  for (const path of paths) {
    const seconds = image.get(path)!.modifiedMs / 1000
    fs.lutimesSync(join(root, path), seconds, seconds)
  }
}

/** One line for each path whose bytes, owner or mode differ. Times do not count. */
export function differences(before: Image, after: Image): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((path) => {
    const [old, now] = [before.get(path), after.get(path)]
    if (old === undefined) return `${path} is new`
    if (now === undefined) return `${path} is gone`
    if (old.type !== now.type || old.size !== now.size || !old.bytes.equals(now.bytes)) return `${path} has other bytes`
    return old.uid === now.uid && old.gid === now.gid && old.mode === now.mode
      ? []
      : `${path} has another owner or mode`
  })
}

export function hashOf(image: Image): string {
  const hash = createHash('sha256')
  for (const path of [...image.keys()].sort()) {
    const { type, bytes, size, uid, gid, mode } = image.get(path)!
    hash.update(JSON.stringify([path, type, bytes.length, size, uid, gid, mode])).update(bytes)
  }
  return hash.digest('hex').slice(0, 32)
}

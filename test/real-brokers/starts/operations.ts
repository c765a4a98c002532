import { basename, dirname, extname, join } from 'node:path'
import { type Entry, filtered, type Image, isWithin, wholeBytes, withBytes } from './image.js'
import { IS_ROOT } from './jvm.js'
import type { Random } from './random.js'
import { realLogDirs, type Setup } from './setups.js'

const SECTOR = 512

/** The disks of broker 1 while faults are made on them. Each method changes them, and says what it did. */
export class Damage {
  constructor(
    readonly setup: Setup,
    readonly image: Image,
    private readonly oldFolders: Image,
  ) {}

  #tree(path: string): Image {
    return filtered(this.image, (other) => isWithin(other, path))
  }

  #graft(tree: Image, from: string, to: string): void {
    this.remove(to)
    for (const [path, entry] of tree) this.image.set(to + path.slice(from.length), entry)
  }

  remove(path: string): string {
    for (const inner of this.#tree(path).keys()) this.image.delete(inner)
    return `remove ${path}`
  }

  empty(path: string): string {
    const entry = this.image.get(path)!
    this.remove(path)
    this.image.set(path, withBytes(entry, Buffer.alloc(0)))
    return `empty ${path}`
  }

  /** `change` gets a copy of the file's bytes. */
  rewrite(path: string, what: string, change: (bytes: Buffer) => Buffer): string {
    const entry = this.image.get(path)!
    this.image.set(path, withBytes(entry, change(wholeBytes(entry))))
    return `${what} ${path}`
  }

  append(path: string, what: string, more: Buffer): string {
    return this.rewrite(path, `append ${more.length} ${what} to`, (bytes) => Buffer.concat([bytes, more]))
  }

  zeroSector(path: string, sector: number): string {
    const from = sector * SECTOR
    const zero = (bytes: Buffer) => bytes.fill(0, from, Math.min(from + SECTOR, bytes.length))
    return this.rewrite(path, `zero sector ${sector} of`, zero)
  }

  copy(path: string, to: string): string {
    this.#graft(this.#tree(path), path, to)
    return `copy ${path} to ${dirname(to) === dirname(path) ? basename(to) : to}`
  }

  rename(path: string, to: string): string {
    const text = this.copy(path, to)
    this.remove(path)
    return text.replace('copy', 'rename')
  }

  own(path: string, uid: number, isRecursive: boolean): string {
    for (const [inner, entry] of this.#tree(path)) {
      if (isRecursive || inner === path) this.image.set(inner, { ...entry, uid, gid: uid })
    }
    return `chown ${isRecursive ? '-R ' : ''}${uid} ${path}`
  }

  /** It gets the owner and mode of its parent. */
  makeFolder(path: string): string {
    this.image.set(path, this.image.get(dirname(path))!)
    return `mkdir ${path}`
  }

  hasOldFolder(path: string): boolean {
    return this.oldFolders.has(basename(path))
  }

  /** Puts the folder of the deleted topic with this name here. */
  bringBack(path: string): string {
    const name = basename(path)
    const tree = filtered(this.oldFolders, (other) => isWithin(other, name))
    this.#graft(tree, name, path)
    return `put the deleted topic's folder at ${path}`
  }

  /** The same place in the other log directory. Null: there is none. */
  twinOf(path: string): string | null {
    const dirs = realLogDirs(this.setup)
    const other = dirs.find((dir) => dir !== dirname(path))
    return dirs.includes(dirname(path)) && other !== undefined && this.image.has(other)
      ? join(other, basename(path))
      : null
  }
}

function otherName(damage: Damage, path: string, { type }: Entry, random: Random): string {
  const extension = extname(path)
  const stem = path.slice(0, path.length - extension.length)
  const id = random.bytes(16).toString('hex')
  const twin = damage.twinOf(path)
  const byKafka =
    type === 'file'
      ? ['.deleted', '.swap', '.cleaned', '.tmp'].map((suffix) => path + suffix)
      : ['future', 'stray', 'delete'].map((suffix) => `${path}.${id}-${suffix}`)
  const elsewhere = twin === null ? [] : [twin, twin, ...(type === 'file' ? [] : [`${twin}.${id}-future`])]
  return random.pick([`${stem} - Copy${extension}`, `${path}.bak`, ...byKafka, ...elsewhere])
}

interface Operation {
  readonly fits: (entry: Entry, path: string, damage: Damage) => boolean
  readonly make: (damage: Damage, path: string, entry: Entry, random: Random) => string
}

const always = () => true
const isFile = ({ type }: Entry) => type === 'file'
const hasBytes = ({ type, size }: Entry) => type === 'file' && size > 0

/** What can befall a file or folder, without regard to what it is for. */
export const OPERATIONS: Readonly<Record<string, Operation>> = {
  remove: { fits: always, make: (damage, path) => damage.remove(path) },
  empty: { fits: (entry) => hasBytes(entry) || entry.type === 'folder', make: (damage, path) => damage.empty(path) },
  zero: { fits: hasBytes, make: (damage, path) => damage.rewrite(path, 'zero', (bytes) => bytes.fill(0)) },
  zeroSector: {
    fits: (entry) => isFile(entry) && entry.size > SECTOR,
    make: (damage, path, { bytes }, random) => damage.zeroSector(path, random.below(Math.ceil(bytes.length / SECTOR))),
  },
  cut: {
    fits: (entry) => isFile(entry) && entry.size > 1,
    make(damage, path, entry, random) {
      const length = 1 + random.below(entry.bytes.length - 1)
      return damage.rewrite(path, `keep ${length} of ${entry.size} bytes of`, (bytes) => bytes.subarray(0, length))
    },
  },
  append: {
    fits: isFile,
    make(damage, path, { bytes }, random) {
      const length = random.pick([7, 48, 4_096])
      const what = random.pick(['zeros', 'random bytes', ...(bytes.length > 0 ? ['of its first bytes'] : [])])
      const own = bytes.subarray(0, random.pick([bytes.length, 1 + random.below(bytes.length)]))
      return damage.append(
        path,
        what,
        what === 'zeros' ? Buffer.alloc(length) : what === 'random bytes' ? random.bytes(length) : own,
      )
    },
  },
  copy: {
    fits: always,
    make: (damage, path, entry, random) => damage.copy(path, otherName(damage, path, entry, random)),
  },
  rename: {
    fits: always,
    make: (damage, path, entry, random) => damage.rename(path, otherName(damage, path, entry, random)),
  },
  chown: {
    fits: ({ type }) => IS_ROOT && type !== 'link',
    make: (damage, path, { type }, random) =>
      damage.own(path, random.pick([0, 1_001]), type === 'folder' && random.share() < 0.5),
  },
  newFolder: {
    fits: ({ type }) => type === 'folder',
    make: (damage, path, _, random) =>
      damage.makeFolder(join(path, random.pick(['lost+found', 'backup-1', '.snapshot']))),
  },
  oldTopic: {
    fits: (_, path, damage) => damage.hasOldFolder(path),
    make: (damage, path, _, random) => damage.bringBack(random.pick([path, damage.twinOf(path) ?? path])),
  },
}

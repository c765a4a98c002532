import { constants, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { access, chmod, chown, link, lstat, open, readdir, rename, rm, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode, type Ownership } from '../../hosts/files.js'
import { localFiles } from '../../hosts/local-files.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { ownershipIn } from '../log-dir/entries.js'
import { zlibCrc } from './checksums.js'
import { CHUNK_BYTES } from './chunks.js'
import { BLOCK_BYTES, type Machine, type NewFile } from './machine.js'
import { runningRefusal } from './request.js'
import { dropCache, systemCalls } from './system-calls.js'

/** A background sync starts after this many bytes, so that the final sync has little left to do. */
const SYNC_BYTES = 32 * CHUNK_BYTES

/**
 * The file operations of a log copy, for log directories that are mounted on this machine. It keeps a broker from
 * starting (`hold`) by taking Kafka's own lock on each directory.
 */
export const thisMachine: Machine = {
  async access(dir) {
    systemCalls()
    const problem = await access(dir, constants.W_OK).then(() => null, errorCode)
    return { user: process.geteuid?.(), problem }
  },
  entries: (folder, names) => Promise.all(names.map((name) => lstat(join(folder, name)))),
  async allocatedIn(folder) {
    const names = await readdir(folder, { recursive: true }).catch(() => [])
    const found = await Promise.all(names.map((name) => lstat(join(folder, name)).catch(() => null)))
    return found.reduce((sum, entry) => sum + (entry?.blocks ?? 0) * BLOCK_BYTES, 0)
  },
  makeDir: async (path, owner) => (owner === null ? makeFolder(path) : createWithOwner(owner, 'directory', path)),
  create,
  async link(from, names, to) {
    for (const name of names) await link(join(from, name), join(to, name))
  },
  rename: (from, to) => rename(from, to),
  remove: (path) => rm(path, { recursive: true, force: true }),
  sync: syncFolder,
  exchange: async (current, staged) => systemCalls().exchange(current, staged),
  async hold({ broker, dirs }) {
    const unlocks: (() => Promise<void>)[] = []
    // A lock file that cannot be removed is harmless.
    const release = async () => void (await Promise.allSettled(unlocks.map((unlock) => unlock())))
    try {
      for (const dir of dirs) {
        const path = join(dir, '.lock')
        const isNew = !existsSync(path)
        if (isNew) await createWithOwner(await ownershipIn(localFiles, dir), 'file', path)
        const handle = await open(path, 'r+')
        let isOwn = false
        unlocks.push(() => (isOwn && isNew ? rm(path) : Promise.resolve()).finally(() => handle.close()))
        isOwn = systemCalls().tryLock(handle.fd)
        if (!isOwn) throw runningRefusal(broker, dir)
      }
    } catch (error) {
      await release()
      throw error
    }
    return { confirm: async () => {}, release }
  },
}

/**
 * Creates an entry that everyone may write until it has its owner. A kill can come between the two steps, and Kafka
 * takes a log directory offline for an entry that it may not write.
 */
async function createWithOwner(owner: Ownership, kind: 'directory' | 'file', path: string): Promise<void> {
  const mask = process.umask(0)
  try {
    if (kind === 'directory') mkdirSync(path)
    else writeFileSync(path, '', { flag: 'wx' })
  } finally {
    process.umask(mask)
  }
  await chown(path, owner.uid, owner.gid)
  await chmod(path, owner.mode & (kind === 'directory' ? 0o7777 : 0o666))
}

async function create(path: string): Promise<NewFile> {
  const handle = await open(path, 'wx+', 0o600)
  let synced = Promise.resolve()
  return {
    checksum: zlibCrc(),
    async write(piece, at) {
      for (let done = 0; done < piece.length;) {
        done += (await handle.write(piece, done, piece.length - done, at + done)).bytesWritten
      }
      if (at > 0 && at % SYNC_BYTES === 0) synced = synced.then(() => handle.datasync())
      synced.catch(() => {})
    },
    extend: (end) => handle.truncate(end),
    async finish(owner, modifiedAt) {
      if (owner !== null) {
        await handle.chown(owner.uid, owner.gid)
        await handle.chmod(owner.mode & 0o666)
      }
      if (modifiedAt !== null) await utimes(path, modifiedAt, modifiedAt)
      await synced
      await handle.sync()
      dropCache(handle.fd)
    },
    async readBack(onBytes) {
      const [checksum, buffer] = [zlibCrc(), Buffer.allocUnsafe(CHUNK_BYTES)]
      for (let at = 0; ;) {
        const { bytesRead } = await handle.read(buffer, 0, CHUNK_BYTES, at)
        if (bytesRead === 0) return checksum.digest('hex')
        checksum.update(buffer.subarray(0, bytesRead))
        onBytes(bytesRead)
        at += bytesRead
      }
    },
    close: () => handle.close(),
  }
}

import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type FileHandle, open, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { errorCode } from '../files/files.js'
import { runningRefusal } from './broker-dirs.js'
import { createFor, ownershipIn } from './owned-files.js'
import type { BrokerDirs } from './request.js'
import { systemCalls } from './system-calls.js'

/** Kafka takes a folder of this form for a deleted partition, and removes it by itself. */
const STAGING = /^kafka-recovery-copy-0\.[0-9a-f]{32}-delete$/
const stagingName = (): string => `kafka-recovery-copy-0.${randomBytes(16).toString('hex')}-delete`

/** Kafka loads the files of a deleted partition, but does not look into its subdirectories. */
const SCRATCH = 'scratch'

/** The scratch directory inside a held log directory. */
export type ScratchOf = (dir: string) => string

/**
 * Runs `work` while this process holds the broker's locks, so that the broker cannot start. It also removes the
 * staging folders that a killed run left: they never hold the only copy of a log.
 * @throws RefusedError if a directory is in use, cannot be written, or cannot exchange folders
 */
export async function withHeldDirs<T>(target: BrokerDirs, work: (scratchOf: ScratchOf) => Promise<T>): Promise<T> {
  const releases: (() => Promise<void>)[] = []
  const staging = stagingName()
  const scratchOf: ScratchOf = (dir) => join(dir, staging, SCRATCH)
  const refusing = (dir: string) => (error: unknown) => {
    if (error instanceof RefusedError) throw error
    throw new RefusedError('step', `${dir} cannot be written: ${errorText(error)}`)
  }
  try {
    for (const dir of target.dirs) releases.push(await lock(target.broker, dir).catch(refusing(dir)))
    for (const dir of target.dirs) {
      releases.push(() => removeStaging(dir))
      await removeStaging(dir).catch(refusing(dir))
      await stage(dir, staging).catch(refusing(dir))
    }
    return await work(scratchOf)
  } finally {
    // What cannot be removed is harmless, and must not hide the result.
    for (const release of releases.reverse()) await release().catch(() => {})
  }
}

async function lock(broker: number, dir: string): Promise<() => Promise<void>> {
  const path = join(dir, '.lock')
  const isNew = !existsSync(path)
  if (isNew) await createFor(await ownershipIn(dir), 'file', path)
  const handle: FileHandle = await open(path, 'r+')
  try {
    if (!systemCalls().tryLock(handle.fd)) throw runningRefusal(broker, dir)
  } catch (error) {
    await handle.close()
    throw error
  }
  return async () => {
    try {
      if (isNew) await rm(path)
    } finally {
      await handle.close()
    }
  }
}

/**
 * Tries the exchange in a log directory whose broker may still run, so that it is not stopped in vain. A directory that
 * cannot be written is left to the preview of the copy.
 * @throws RefusedError
 */
export async function refuseWithoutExchange(dir: string): Promise<void> {
  const name = stagingName()
  try {
    await stage(dir, name)
  } catch (error) {
    if (error instanceof RefusedError) throw error
  } finally {
    await rm(join(dir, name), { recursive: true, force: true }).catch(() => {})
  }
}

async function stage(dir: string, name: string): Promise<void> {
  const { exchange } = systemCalls()
  const [staging, scratch] = [join(dir, name), join(dir, name, SCRATCH)]
  const [first, second] = [join(scratch, 'first'), join(scratch, 'second')]
  const owner = await ownershipIn(dir)
  for (const path of [staging, scratch, first, second]) await createFor(owner, 'directory', path)
  try {
    exchange(first, second)
  } catch (error) {
    const problem = `The file system of ${dir} cannot exchange two folders atomically (${errorCode(error)}).`
    throw new RefusedError('step', `${problem} Save the records and replay them instead.`)
  }
}

/** The staging folders in a log directory. The next run removes them before it writes. */
export async function stagingIn(dir: string): Promise<string[]> {
  return (await readdir(dir)).filter((name) => STAGING.test(name)).map((name) => join(dir, name))
}

async function removeStaging(dir: string): Promise<void> {
  for (const path of await stagingIn(dir)) await rm(path, { recursive: true })
}

import { randomBytes } from 'node:crypto'
import { readdir, readFile, stat, unlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseJson } from '../json.js'
import { RefusedError } from '../refused.js'
import { type ProcessTable, processIdentity } from './process-table.js'

const PREFIX = '.taking-'

/** How long a writer waits for a brief lock before it gives up. */
const WAIT_MS = 5_000
/** A brief lock of this age is left over, if its process is on another host or in another container. */
const ABANDONED_MS = 30_000

type Release = () => Promise<void>

/**
 * Makes this process the only one that saves into a folder, or replays from it. Each process first writes its own lock
 * file, and then looks for others. So if two start at once, at least one gives way. The file of a dead process is
 * ignored.
 *
 * @returns a function that releases the lock
 * @throws RefusedError if another process holds the lock; the system's error if the folder cannot be written
 */
export function lockFolder(folder: string, processes: ProcessTable): Promise<Release> {
  return lock(folder, PREFIX, (other) => refuseIfHeld(other, folder, processes), processes)
}

/**
 * Locks one file of a folder for the moment that an update takes, and waits for other holders.
 * @throws RefusedError if the lock is still held after a few seconds; the system's error if it cannot be written
 */
export async function lockFileBriefly(folder: string, name: string, processes: ProcessTable): Promise<Release> {
  const check = (other: string, own: string): Promise<void> =>
    refuseIfHeld(other, join(folder, name), processes, () => isAbandoned(other, own))
  const deadline = performance.now() + WAIT_MS
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await lock(folder, `.${name}.lock-`, check, processes)
    } catch (error) {
      if (!(error instanceof RefusedError) || performance.now() > deadline) throw error
    }
    // Two writers that start at once both give way: a random pause separates them.
    await sleep(Math.random() * Math.min(100, 5 * attempt))
  }
}

/** Both times come from the file system, so the clocks of the two hosts need not agree. */
async function isAbandoned(other: string, own: string): Promise<boolean> {
  const [theirs, ours] = await Promise.all([stat(other).catch(() => null), stat(own)])
  return theirs === null || ours.mtimeMs - theirs.mtimeMs > ABANDONED_MS
}

/** `check` gets the paths of another lock file and of ours, and rejects if the other one still counts. */
async function lock(
  folder: string,
  prefix: string,
  check: (other: string, own: string) => Promise<void>,
  processes: ProcessTable,
): Promise<Release> {
  const own = `${prefix}${randomBytes(6).toString('hex')}`
  const path = join(folder, own)
  const release = () => unlink(path).catch(() => {})
  try {
    // On a full disk the file is created and only its content fails, so this write needs the cleanup too.
    await writeFile(path, JSON.stringify(processes.self()), { flag: 'wx', mode: 0o600 })
    for (const name of await readdir(folder)) {
      if (name.startsWith(prefix) && name !== own) await check(join(folder, name), path)
    }
  } catch (error) {
    await release()
    throw error
  }
  return release
}

async function refuseIfHeld(
  path: string,
  locked: string,
  processes: ProcessTable,
  abandoned?: () => Promise<boolean>,
): Promise<void> {
  const owner = processIdentity.safeParse(parseJson(await readFile(path, 'utf8').catch(() => ''))).data
  // The file is half written. If its process is alive, that process will see our file and give way.
  if (owner === undefined) return
  const state = processes.stateOf(owner)
  if (state === 'running') {
    throw new RefusedError(
      'running',
      `${locked}: another kafka-recovery (process ${owner.pid}) is using it: wait until it has finished`,
    )
  }
  if (state === 'elsewhere' && (await abandoned?.()) !== true) {
    throw new RefusedError(
      'running',
      `${locked}: a kafka-recovery on ${owner.host} (process ${owner.pid}) was using it: if it no longer runs, delete ${path}`,
    )
  }
  await unlink(path).catch(() => {})
}

import { spawnSync } from 'node:child_process'
import { open, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Clock } from '../../lib/clock.js'

/** A running broker holds a lock on this file; a stopped one leaves the file (kafka.utils.FileLock). */
const LOCK = '.lock'
/** Linux opens a file with this flag without reading it, and without the permission to. */
const O_PATH = 0o10000000
/** A broker is fenced early in its shutdown, and then flushes all its logs. ms */
const EXIT_MS = 120_000
const POLL_MS = 200

/** Whether a broker on this machine uses a log directory now. Of one in a container that this process cannot see, it is not known: false. */
export async function isInUse(logDir: string): Promise<boolean> {
  const path = join(logDir, LOCK)
  const found = await stat(path, { bigint: true }).catch(() => null)
  if (found === null) return false
  const locks = await readFile('/proc/locks', 'utf8').catch(() => null)
  if (locks === null) {
    const { stdout } = spawnSync('lsof', ['-t', '--', path], { encoding: 'utf8', timeout: 10_000 })
    return (stdout ?? '').trim() !== ''
  }
  const devices = [...locks.matchAll(new RegExp(` ([0-9a-f]+):([0-9a-f]+):${found.ino} `, 'g'))].map(
    ([, major = '', minor = '']) => `${Number.parseInt(major, 16)}:${Number.parseInt(minor, 16)}`,
  )
  if (devices.length === 0) return false
  const device = await deviceOf(path).catch(() => undefined)
  return device === undefined || devices.includes(device)
}

/** `major:minor` of the file's mount, as /proc/locks names it. On btrfs and overlayfs, stat gives another device. */
async function deviceOf(path: string): Promise<string | undefined> {
  const handle = await open(path, O_PATH)
  const info = await readFile(`/proc/self/fdinfo/${handle.fd}`, 'utf8').finally(() => handle.close())
  const mount = /^mnt_id:\s*(\d+)$/m.exec(info)?.[1]
  return new RegExp(`^${mount} \\d+ (\\d+:\\d+) `, 'm').exec(await readFile('/proc/self/mountinfo', 'utf8'))?.[1]
}

/** Waits for a stopping broker to release its log directories, for a limited time. @throws if asked to stop */
export async function awaitRelease(logDirs: readonly string[], clock: Clock, stop: AbortSignal): Promise<void> {
  const deadline = clock.monotonicMs() + EXIT_MS
  for (const logDir of logDirs) {
    while ((await isInUse(logDir)) && clock.monotonicMs() < deadline) {
      stop.throwIfAborted()
      await clock.sleep(POLL_MS)
    }
  }
}

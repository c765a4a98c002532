import { join } from 'node:path'
import type { Files } from '../../hosts/files.js'
import type { Clock } from '../../lib/clock.js'

/** A running broker holds a lock on this file; a stopped one leaves the file (kafka.utils.FileLock). */
export const LOCK = '.lock'
/** A broker is fenced early in its shutdown, and then flushes all its logs. ms */
export const EXIT_MS = 120_000
export const POLL_MS = 200

/** Who holds the lock of a log directory, as `process 4711 (java)`. It need not be a broker. */
export function holderOf(files: Files, logDir: string): Promise<string | null> {
  return files.lockHolder(join(logDir, LOCK))
}

/** Whether a broker uses a log directory now. Of one in a container that the reader cannot see, it is not known: false. */
export async function isInUse(files: Files, logDir: string): Promise<boolean> {
  return (await holderOf(files, logDir)) !== null
}

/** Waits for a stopping broker to release its log directories, for a limited time. @throws if asked to stop */
export async function awaitRelease(
  files: Files,
  logDirs: readonly string[],
  clock: Clock,
  stop: AbortSignal,
): Promise<void> {
  const deadline = clock.monotonicMs() + EXIT_MS
  for (const logDir of logDirs) {
    while ((await isInUse(files, logDir)) && clock.monotonicMs() < deadline) {
      stop.throwIfAborted()
      await clock.sleep(POLL_MS)
    }
  }
}

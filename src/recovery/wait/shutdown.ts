import type { Disks } from '../../hosts/disks.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import { activityOn } from '../../hosts/process-activity.js'
import { configuredStallMs } from '../../kafka/config/hold-time.js'
import type { Clock } from '../../lib/clock.js'
import { type Measurement, WaitMeter, type WaitProgress } from './wait-meter.js'

const POLL_MS = 200
/** The pause between two measurements. Most shutdowns finish before the first. */
export const MEASURE_EVERY_MS = 1_000

/** Measures a shutdown by the segments that the broker still has to flush and close. */
export async function measureShutdown(disks: Disks, logDirs: readonly string[]): Promise<Measurement> {
  const left = (await activityOn(disks, logDirs).catch(nullIfUnreadable))?.openSegments ?? 0
  return left === 0 ? {} : { work: { left, unit: 'segment' } }
}

interface ShutdownPorts {
  readonly clock: Clock
  readonly stop: AbortSignal
  onProgress(progress: WaitProgress): void
}

/**
 * Waits for a stopping broker to exit, as long as its shutdown advances. A broker is fenced early in its shutdown, and
 * flushes its logs afterwards. Returns null once it has exited, or else why the wait ended. @throws if asked to stop
 */
export async function awaitShutdown(
  disks: Disks,
  logDirs: readonly string[],
  isRunning: () => Promise<boolean>,
  { clock, stop, onProgress }: ShutdownPorts,
): Promise<string | null> {
  const [meter, begunMs] = [new WaitMeter(configuredStallMs()), clock.monotonicMs()]
  let measuredMs = begunMs
  while (await isRunning()) {
    stop.throwIfAborted()
    await clock.sleep(POLL_MS)
    if (clock.monotonicMs() - measuredMs < MEASURE_EVERY_MS) continue
    const progress = meter.after(await measureShutdown(disks, logDirs), clock.monotonicMs() - begunMs)
    measuredMs = clock.monotonicMs()
    onProgress({ ...progress, text: "Waiting for the broker's process to close its logs and exit." })
    if (progress.stall !== null) return progress.stall
  }
  return null
}

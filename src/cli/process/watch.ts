import { setTimeout as sleep } from 'node:timers/promises'
import type { CommandContext } from './context.js'

/**
 * Polls are at least INTERVAL_MS apart. To spare a struggling cluster, the pause is also at least REST_FACTOR times as
 * long as the last poll took.
 */
const INTERVAL_MS = 2_000
const REST_FACTOR = 4

/** Calls `poll` repeatedly until it returns an exit code, or a signal arrives. */
export async function watch(
  { interruption }: Pick<CommandContext, 'interruption'>,
  poll: () => Promise<number | null>,
): Promise<number> {
  for (;;) {
    const started = performance.now()
    const exit = await poll()
    if (exit !== null) return exit
    await interruption.whileReading(sleep(Math.max(INTERVAL_MS, REST_FACTOR * (performance.now() - started))))
  }
}

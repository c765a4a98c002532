import type { PendingChange } from '../../../hosts/supervisor.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import type { Clock } from '../../../lib/clock.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { MEASURE_EVERY_MS } from '../../wait/shutdown.js'
import { WaitMeter } from '../../wait/wait-meter.js'
import { type Operator, untilStopped } from '../ports/operator.js'

/**
 * Waits until a supervisor has applied a change. As with a command, a person decides how long to wait, and an unattended
 * run waits until nothing advances. @throws InputFileError if it stalls or exceeds its time limit
 */
export async function awaitChange(
  check: () => Promise<PendingChange | null>,
  operator: Operator,
  clock: Clock,
  timeLimitMs: number | undefined,
): Promise<void> {
  const [wait, meter, begunMs] = [Symbol('wait'), new WaitMeter(configuredStallMs()), clock.monotonicMs()]
  for (;;) {
    operator.stop.throwIfAborted()
    const pending = await untilStopped(check(), operator.stop)
    if (pending === null) return
    const waitedMs = clock.monotonicMs() - begunMs
    const progress = meter.after({ ...pending, activity: pending.isActive ? { waitedMs } : {} }, waitedMs)
    operator.progress({ type: 'waiting', wait, ...progress })
    if (timeLimitMs !== undefined && waitedMs > timeLimitMs)
      throw new InputFileError(`${pending.text} That timed out after ${timeLimitMs / 1000} s.`)
    if (timeLimitMs === undefined && progress.stall !== null && !operator.takesTimeToAnswer)
      throw new InputFileError(`${pending.text} ${progress.stall}`)
    await clock.sleep(MEASURE_EVERY_MS)
  }
}

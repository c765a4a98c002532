import { KILL_AFTER_SECONDS } from '../../../assessment/steps/step.js'
import type { Disks } from '../../../hosts/disks.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import { activityOn } from '../../../hosts/process-activity.js'
import type { DrivePorts } from '../ports/performing.js'

const POLL_MS = 500

/**
 * Runs the stop command of a hung broker, and kills its process if it still runs after `KILL_AFTER_SECONDS`. Returns
 * whether it was killed.
 *
 * The shutdown hangs on the same disk as the broker did, and many stop commands wait for it without a limit. Only the
 * process that was seen before the stop is killed, never one that was started since.
 */
export async function stopOrKill(
  disks: Disks,
  broker: number,
  { clock }: Pick<DrivePorts, 'clock'>,
  stop: AbortSignal,
  runStop: () => Promise<void>,
): Promise<boolean> {
  const read = () =>
    disks
      .layoutOf(broker)
      .then(({ logDirs }) => activityOn(disks, logDirs))
      .catch(nullIfUnreadable)
  const hung = await read()
  const failed = new AbortController()
  const killLate = async (): Promise<boolean> => {
    const dueMs = clock.monotonicMs() + KILL_AFTER_SECONDS * 1_000
    while (hung !== null && (await read())?.startTime === hung.startTime && !stop.aborted && !failed.signal.aborted) {
      if (clock.monotonicMs() >= dueMs)
        return (await disks.writerOf(broker).run(`kill -s KILL ${hung.pid}`)).status === 0
      await clock.sleep(POLL_MS)
    }
    return false
  }
  const [isKilled] = await Promise.all([killLate().catch(nullIfUnreadable), runStop()]).finally(() => failed.abort())
  return isKilled === true
}

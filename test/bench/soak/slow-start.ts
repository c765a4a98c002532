import { setTimeout as sleep } from 'node:timers/promises'
import type { TestBroker } from '../../real-brokers/harness/broker.js'

/**
 * Starts a broker, and spreads the loading of its first `logs` logs over `durationMs`. Like a processor quota, it
 * suspends the process whenever it is ahead of that schedule. `onLoading` is called when the first log is loaded.
 */
export async function startSlowly(
  broker: TestBroker,
  logs: number,
  durationMs: number,
  onLoading: () => void,
): Promise<void> {
  const earlier = (await broker.log()).length
  const untilLoaded = async (wanted: number): Promise<void> => {
    while (broker.isRunning && (await broker.log()).slice(earlier).split(' completed in /').length <= wanted) {
      broker.thaw()
      await sleep(5)
    }
    broker.freeze()
  }
  await broker.launch()
  for (let loaded = 1; loaded <= logs && broker.isRunning; loaded++) {
    await untilLoaded(loaded)
    if (loaded === 1) onLoading()
    await sleep(durationMs / logs)
  }
  broker.thaw()
}

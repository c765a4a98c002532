import type { Cluster } from '../../kafka/cluster/cluster.js'
import { type ThrottleSetting, throttleChanges, type WantedThrottle } from '../../kafka/cluster/throttles.js'
import type { Clock } from '../../lib/clock.js'
import { delayBeforeRetry, LOOK_AGAIN } from '../../lib/retry.js'

interface ThrottlePorts {
  readonly cluster: Pick<Cluster, 'throttles' | 'alterThrottles'>
  readonly clock: Clock
  readonly requestTimeoutMs: number
}

/**
 * Makes this program's throttles on these brokers and topics the wanted ones, and reads until that shows. Returns the
 * settings that the cluster then has. The caller journals it first, and may run it again.
 * @throws Error with one line, if the settings cannot be read or changed
 */
export async function setThrottles(
  { cluster, clock, requestTimeoutMs }: ThrottlePorts,
  brokers: readonly number[],
  topics: readonly string[],
  wanted: WantedThrottle,
): Promise<readonly ThrottleSetting[]> {
  const deadline = clock.monotonicMs() + requestTimeoutMs
  for (let look = 1; ; look += 1) {
    const settings = await cluster.throttles(brokers, topics)
    if (settings === null)
      throw new Error('the throttles cannot be read (needs DescribeConfigs on the cluster and on the topics)')
    const changes = throttleChanges(settings, wanted)
    if (changes.length === 0) return settings
    if (look === 1) await cluster.alterThrottles(changes, requestTimeoutMs)
    else if (clock.monotonicMs() >= deadline)
      throw new Error('Kafka accepted the change of the throttles, but it does not show')
    await clock.sleep(delayBeforeRetry(LOOK_AGAIN, look))
  }
}

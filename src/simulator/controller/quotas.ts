import type { SimulatedCluster } from '../model/cluster.js'
import type { SimulatedPartition } from '../model/partition.js'

/**
 * The bytes that throttled replicas may still copy. A broker's rate applies to the replicas that are out of sync and that
 * their topic lists for the same side. Source: KIP-73, and ReplicationQuotaManager of 4.4.0.
 */
export class Quotas {
  /** By side and broker. A copy may overdraw it, as a fetch does, and the next ones then wait. */
  readonly #credit = new Map<string, { bytes: number; atMs: number }>()

  constructor(private readonly cluster: SimulatedCluster) {}

  /** How many of `wanted` offsets the follower may copy now. They are charged to the quotas. */
  grant(partition: SimulatedPartition, follower: number, wanted: number, bytesPerOffset: number): number {
    const { leader, isr } = partition.registration.current
    if (wanted <= 0 || isr.includes(follower)) return wanted
    const credits = [
      this.#creditOf(partition, 'leader', leader),
      this.#creditOf(partition, 'follower', follower),
    ].flat()
    const granted = Math.min(wanted, ...credits.map(({ bytes }) => Math.max(0, Math.ceil(bytes / bytesPerOffset))))
    for (const credit of credits) credit.bytes -= granted * bytesPerOffset
    return granted
  }

  #creditOf({ topic, index }: SimulatedPartition, side: 'leader' | 'follower', broker: number) {
    const { brokerConfigs, clock } = this.cluster
    const key = `${side}.replication.throttled.rate`
    const rate = Number(brokerConfigs.get(String(broker))?.get(key) ?? brokerConfigs.get('')?.get(key))
    const entries = topic.config.get(`${side}.replication.throttled.replicas`)?.split(',') ?? []
    const isListed = entries.some(
      (entry) => entry === '*' || entry.split(':').map(Number).join() === `${index},${broker}`,
    )
    if (!isListed || Number.isNaN(rate)) return []
    const credit = this.#credit.get(`${side} ${broker}`) ?? { bytes: rate, atMs: clock.now() }
    // Kafka measures over one-second samples, so no more than that can be saved up.
    credit.bytes = Math.min(rate, credit.bytes + (rate * (clock.now() - credit.atMs)) / 1_000)
    credit.atMs = clock.now()
    this.#credit.set(`${side} ${broker}`, credit)
    return [credit]
  }
}

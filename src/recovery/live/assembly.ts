import type { LogsOfReading } from '../../incident/detectors/held-logs.js'
import type { LedReading } from '../../incident/detectors/led-by-emptied.js'
import {
  NOTHING_REMEMBERED,
  type Remembered,
  type SeenEmptyStorage,
  sameRemembered,
  withReplacedDisks,
} from '../../incident/detectors/remembered.js'
import type { ShownEmpty } from '../../incident/detectors/seen-empty-now.js'
import { acknowledgeWiped, keepFacts } from '../../incident/incident-stores.js'
import { updateFacts } from '../../incident/update.js'
import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Slices } from '../../lib/slices.js'
import type { Diagnosis } from '../diagnosis/diagnosis.js'
import { type Assembled, assemble } from './assemble.js'
import type { LedLogs } from './led-logs.js'
import type { Tracked } from './tracked.js'

/** The last {@link Assembled} of a watched cluster, with what is remembered of emptied brokers and the partitions that are being elected. */
export class LiveAssembly {
  readonly #electing = new Set<string>()
  /** All that is remembered, also about brokers that are up. */
  #remembered: Remembered = NOTHING_REMEMBERED
  /** Null: the cluster was not read yet. */
  current: Assembled | null = null

  constructor(
    private readonly memory: SeenEmptyStorage | null,
    private readonly led: LedLogs,
  ) {}

  /** Until it is ended, no alarm is about these. @returns ends it */
  electing(partitions: readonly TopicPartition[]): () => void {
    const names = partitions.map(partitionName)
    for (const name of names) this.#electing.add(name)
    return () => {
      for (const name of names) this.#electing.delete(name)
    }
  }

  get isElectingAny(): boolean {
    return this.#electing.size > 0
  }

  isElecting = (partition: TopicPartition): boolean => this.#electing.has(partitionName(partition))

  /** Rejects where that cannot be kept. */
  async acknowledgeWiped(clusterId: string | null): Promise<void> {
    if (this.memory !== null && clusterId !== null) await acknowledgeWiped(this.memory, clusterId)
    this.#remembered = { ...this.#remembered, wiped: [] }
  }

  /** What follows from all; again if the alarms in it show that a broker was emptied, or that one is so no more. */
  async assemble(
    tracked: readonly Tracked[],
    snapshot: ClusterSnapshot,
    context: PlanningContext,
    slices: Slices,
  ): Promise<Assembled> {
    const led = this.led.current(snapshot)
    const regrouped: Assembled['regrouped'][number][] = []
    const look = async (remembered: Remembered) => {
      this.#remembered = remembered
      const beside = { remembered, led, electing: this.#electing }
      const now = await assemble(tracked, snapshot, context, beside, slices)
      regrouped.push(...now.regrouped)
      return now
    }
    const { remembered, shown } = await rememberAll(
      this.memory,
      this.#remembered,
      look,
      ({ partitions }) => logsIn(partitions, led),
      snapshot,
    )
    this.#remembered = remembered
    return { ...shown, regrouped }
  }

  /** Reads, where it is time to, the logs that a remembered broker may have led. */
  lookAtLed(snapshot: ClusterSnapshot, fullRead: boolean): void {
    this.led.look(snapshot, this.#remembered, fullRead)
  }
}

function logsIn(partitions: Diagnosis['partitions'], led: LedReading): LogsOfReading {
  const suspects = new PartitionMap<PartitionEvidence>()
  for (const evidence of led.suspects) suspects.set(evidence.state, evidence)
  return {
    evidenceOf: (partition) => findPartition(partitions, partition)?.decided?.evidence ?? suspects.get(partition),
    offline: () => partitions.flatMap(({ decided }) => decided?.evidence ?? []),
  }
}

async function rememberAll<Shown extends ShownEmpty>(
  memory: SeenEmptyStorage | null,
  before: Remembered,
  look: (remembered: Remembered) => Promise<Shown>,
  logsOf: (shown: Shown) => LogsOfReading,
  snapshot: ClusterSnapshot,
): Promise<{ readonly remembered: Remembered; readonly shown: Shown }> {
  let remembered = withReplacedDisks(before, snapshot)
  let shown = await look(remembered)
  for (let round = 0; round < 4; round += 1) {
    const last = remembered
    const event = { type: 'sighted', shown, snapshot, logs: logsOf(shown) } as const
    remembered = memory === null ? updateFacts(last, event) : await keepFacts(memory, snapshot.clusterId, event, last)
    if (sameRemembered(last, remembered) && last.trouble === remembered.trouble) break
    shown = await look(remembered)
  }
  return { remembered, shown }
}

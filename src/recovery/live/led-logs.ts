import { type LedReading, NO_LED } from '../../incident/detectors/led-by-emptied.js'
import { leadersToAsk, rememberedAndLed } from '../../incident/detectors/led-to-read.js'
import type { Remembered } from '../../incident/detectors/remembered.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { type LedCluster, readLedLogs, type WellLed } from './read-led-logs.js'

/**
 * The logs of partitions that have a leader, where an emptied log may lead: read when such a partition appears or changes, and with each
 * full read those that are still in doubt. One read at a time.
 */
export class LedLogs {
  #reading: LedReading = NO_LED
  readonly wellLed: WellLed = new WeakSet()
  #asked: readonly PartitionState[] = []
  #arrived = false
  #underWay: Promise<void> | null = null

  constructor(
    private readonly cluster: LedCluster,
    private readonly durationMs: number,
    private readonly onArrived: () => void,
  ) {}

  /** Resolves when the read that is in progress, if any, has ended. */
  get ended(): Promise<void> {
    return this.#underWay ?? Promise.resolve()
  }

  /** Whether logs have come since this was last called. */
  takeArrived(): boolean {
    const arrived = this.#arrived
    this.#arrived = false
    return arrived
  }

  /** Starts a read where one is due. `again`: even of what is unchanged. */
  look(snapshot: ClusterSnapshot, remembered: Remembered, again: boolean): void {
    const { brokers } = clusterContext(snapshot)
    const inQuestion = leadersToAsk(snapshot, brokers).filter((state) => !this.wellLed.has(state))
    const toReadAgain = rememberedAndLed(snapshot, remembered.seenEmpty)
    const states = [...inQuestion, ...toReadAgain]
    const changed = states.length !== this.#asked.length || states.some((state, index) => state !== this.#asked[index])
    if (states.length === 0) {
      if (changed) this.#asked = []
      this.#reading = NO_LED
      return
    }
    if (this.#underWay !== null || (!changed && !again)) return
    this.#asked = states
    this.#underWay = readLedLogs(this.cluster, snapshot, remembered, this.durationMs, this.wellLed)
      .then(
        (reading) => {
          // Where no leader is in doubt, as mostly, nothing is to be decided again.
          if (reading.suspects.length + this.#reading.suspects.length > 0) this.#arrived = true
          this.#reading = reading
          this.#asked = [...inQuestion.filter((state) => !this.wellLed.has(state)), ...toReadAgain]
        },
        // Asked again with the next full read; until then what was read before is what is known.
        () => undefined,
      )
      .then(() => {
        this.#underWay = null
        this.onArrived()
      })
  }

  /** What was read, with the state as it is now; without what has another leader since. */
  current({ partitions }: Pick<ClusterSnapshot, 'partitions'>): LedReading {
    const { suspects } = this.#reading
    if (suspects.length === 0) return NO_LED
    const byName = new Map(suspects.map((evidence) => [partitionName(evidence.state), evidence]))
    const holding = partitions.flatMap((state): readonly PartitionEvidence[] => {
      if (state.leader === null) return []
      const evidence = byName.get(partitionName(state))
      const same = evidence?.state.leader === state.leader && evidence.state.leaderEpoch === state.leaderEpoch
      return evidence !== undefined && same ? [{ ...evidence, state }] : []
    })
    return { ...this.#reading, suspects: holding }
  }
}

import type { RecordBatch } from '../../kafka/records/batch.js'
import { addTo } from '../../lib/groups.js'
import { byPlace, type Place, placeOf } from '../reading/places.js'
import { RaisedEpochs } from './raised-epochs.js'
import { storedKey } from './sent-batch.js'

/** The places at which one batch of a producer was written. */
export interface Attempts {
  readonly saved: Place[]
  readonly onLeader: Place[]
}

interface Sending {
  /** The batch's greatest CreateTime; null: the broker sets the time. */
  readonly time: number | null
  readonly isWhole: boolean
  attempts: Attempts
}

/**
 * Detects batches that an idempotent producer sent again after it lost its leader. The retry has the same sequence
 * (KIP-98), unless the next leader refuses that (RaisedEpochs).
 */
export class Retries {
  private readonly sendings = new Map<string, Sending[]>()
  private readonly raised = new RaisedEpochs<Sending>()

  /** Whether a saved batch is from an idempotent producer, which may not have sent its retry yet. */
  get mayFollow(): boolean {
    return this.sendings.size > 0
  }

  /** Notes a saved batch, in the order of writing. */
  addSaved(batch: RecordBatch): void {
    if (batch.producer === null || batch.producer.baseSequence < 0) return
    const known = this.find(batch)
    const sending = known ?? { ...timeOf(batch), attempts: { saved: [], onLeader: [] } }
    if (known === undefined) {
      addTo(this.sendings, nameOf(batch), sending)
      sending.attempts = this.raised.add(batch, sending)[0]?.attempts ?? sending.attempts
    }
    sending.attempts.saved.push(placeOf(batch))
  }

  /** The saved batch that a batch of the leader repeats, if any. Call it in the order of the log. */
  repeatedBy(batch: RecordBatch): Attempts | null {
    const [underLowerEpoch] = this.raised.sentBefore(batch)
    return (this.find(batch) ?? underLowerEpoch)?.attempts ?? null
  }

  /** Where else a saved batch was written. */
  otherAttempts(batch: RecordBatch): Attempts {
    const { saved = [], onLeader = [] } = this.find(batch)?.attempts ?? {}
    const isOther = (place: Place): boolean => byPlace(place, placeOf(batch)) !== 0
    return { saved: saved.filter(isOther), onLeader: onLeader.filter(isOther) }
  }

  /**
   * Old clients reuse sequences, so the time has to fit as well. Compaction rewrites the base timestamp, and can only
   * lower the greatest one, by removing records.
   */
  private find(batch: RecordBatch): Sending | undefined {
    const { time, isWhole } = timeOf(batch)
    return this.sendings.get(nameOf(batch))?.find((other) => {
      if (time === null || other.time === null || time === other.time) return true
      return time < other.time ? !isWhole : !other.isWhole
    })
  }
}

function nameOf(batch: RecordBatch): string {
  return `${storedKey(batch)}/${batch.lastOffset - batch.baseOffset}`
}

function timeOf(batch: RecordBatch): Pick<Sending, 'time' | 'isWhole'> {
  return {
    time: batch.timestampType === 'create' ? batch.maxTimestamp : null,
    isWhole: batch.records > batch.lastOffset - batch.baseOffset,
  }
}

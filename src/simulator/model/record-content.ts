import type { KafkaRecord } from '../../kafka/records/batch.js'
import { hash } from './hash.js'

/**
 * Makes up a record that no client produced, deterministically from its position. Diverged logs have different records
 * at the same offset, because their epochs differ.
 */
export function workedOutRecord(
  topic: string,
  partition: number,
  epoch: number,
  offset: number,
  timestamp: number,
): KafkaRecord {
  const drawn = hash(partition, epoch, offset, Math.floor(offset / 2 ** 32))
  const id = `${topic}-${partition}-${epoch}-${offset}`
  return {
    offset,
    timestamp,
    key: Buffer.from(`customer-${drawn % 500}`),
    value: Buffer.from(JSON.stringify({ id, amount: ((drawn >>> 9) % 100_000) / 100 })),
    headers: drawn % 4 === 0 ? [{ key: 'trace', value: Buffer.from(drawn.toString(16)) }] : [],
  }
}

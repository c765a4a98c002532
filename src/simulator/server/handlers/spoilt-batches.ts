import { AT } from '../../../kafka/records/layout.js'
import type { ScenarioFault } from '../../scenario/scenario-schema.js'

/** Corrupts the batches of one Fetch response as the fault specifies. */
export function spoiltBatches(batches: readonly Buffer[], fault: NonNullable<ScenarioFault['records']>): Buffer {
  const [first = Buffer.alloc(0), ...others] = batches
  switch (fault) {
    case 'cutOff':
      return first.subarray(0, Math.floor(first.length / 2))
    case 'damaged': {
      const damaged = Buffer.from(first)
      damaged.writeUInt8(damaged.readUInt8(damaged.length - 1) ^ 0xff, damaged.length - 1)
      return Buffer.concat([damaged, ...others])
    }
    case 'missing':
      return Buffer.concat(others)
    case 'otherEpoch':
      // The checksum does not cover the leader epoch, so it stays valid.
      return Buffer.concat(
        batches.map((batch) => {
          const other = Buffer.from(batch)
          other.writeInt32BE(batch.readInt32BE(AT.leaderEpoch) + 1, AT.leaderEpoch)
          return other
        }),
      )
  }
}

import { rpc } from '../schema/rpc.js'
import { int16, int32, int64, nullable, optional, since, string } from '../schema/types.js'

/** Gives a producer the id by which brokers recognise its batches (KIP-98). Only the simulator uses this schema. */
export const InitProducerId = rpc({
  name: 'InitProducerId',
  apiKey: 22,
  versions: [0, 4],
  flexibleFrom: 2,
  writes: true,
  request: {
    /** Null: idempotent, without transactions. */
    transactionalId: nullable(string),
    transactionTimeoutMs: int32,
    producerId: since(3, int64, -1n),
    producerEpoch: since(3, int16, -1),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    producerId: optional(int64, -1n),
    producerEpoch: int16,
  },
})

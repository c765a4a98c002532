import { rpc } from '../schema/rpc.js'
import { arrayOf, bytes, int16, int32, int64, nullable, optional, since, string } from '../schema/types.js'

/** Versions that every broker from 2.1 on has; from 13 on topics have ids in place of names. */
export const Produce = rpc({
  name: 'Produce',
  apiKey: 0,
  versions: [7, 9],
  flexibleFrom: 9,
  writes: true,
  request: {
    transactionalId: optional(nullable(string), null),
    /** -1 waits for all in-sync replicas. This program never sends 0, to which a broker does not respond. */
    acks: int16,
    timeoutMs: int32,
    topicData: arrayOf({ name: string, partitionData: arrayOf({ index: int32, records: nullable(bytes) }) }),
  },
  response: {
    responses: arrayOf({
      name: string,
      partitionResponses: arrayOf({
        index: int32,
        errorCode: int16,
        baseOffset: int64,
        logAppendTimeMs: optional(int64, -1n),
        logStartOffset: optional(int64, -1n),
        recordErrors: since(
          8,
          arrayOf({ batchIndex: int32, batchIndexErrorMessage: optional(nullable(string), null) }),
          [],
        ),
        errorMessage: since(8, nullable(string), null),
      }),
    }),
    throttleTimeMs: optional(int32, 0),
  },
})

import { rpc } from '../schema/rpc.js'
import { array, arrayOf, int16, int32, int64, nullable, since, string } from '../schema/types.js'

/** Lists the transactions that one broker coordinates, if the user has DESCRIBE on their transactional ids. */
export const ListTransactions = rpc({
  name: 'ListTransactions',
  apiKey: 66,
  versions: [0, 2],
  flexibleFrom: 0,
  writes: false,
  request: {
    stateFilters: array(string),
    producerIdFilters: array(int64),
    durationFilter: since(1, int64, -1n),
    transactionalIdPattern: since(2, nullable(string), null),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    unknownStateFilters: array(string),
    transactionStates: arrayOf({ transactionalId: string, producerId: int64, transactionState: string }),
  },
})

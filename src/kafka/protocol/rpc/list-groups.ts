import { rpc } from '../schema/rpc.js'
import { array, arrayOf, int16, int32, since, string } from '../schema/types.js'

/**
 * Lists the groups that one broker coordinates. A user without DESCRIBE on the cluster sees only the groups that they
 * may describe (KafkaApis, 4.4.0).
 */
export const ListGroups = rpc({
  name: 'ListGroups',
  apiKey: 16,
  versions: [3, 5],
  flexibleFrom: 3,
  writes: false,
  request: { statesFilter: since(4, array(string), []), typesFilter: since(5, array(string), []) },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    groups: arrayOf({
      groupId: string,
      protocolType: string,
      groupState: since(4, string, ''),
      groupType: since(5, string, ''),
    }),
  },
})

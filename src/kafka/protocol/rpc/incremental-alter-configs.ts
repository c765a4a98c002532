import { rpc } from '../schema/rpc.js'
import { arrayOf, bool, int8, int16, int32, nullable, string } from '../schema/types.js'

/** AlterConfigOp of KIP-339. */
export const CONFIG_OPERATIONS = { set: 0, delete: 1, append: 2, subtract: 3 } as const

/** KIP-339. This program changes a topic's unclean.leader.election.enable with it, and replication throttles. */
export const IncrementalAlterConfigs = rpc({
  name: 'IncrementalAlterConfigs',
  apiKey: 44,
  versions: [0, 1],
  flexibleFrom: 1,
  writes: true,
  request: {
    resources: arrayOf({
      resourceType: int8,
      resourceName: string,
      configs: arrayOf({ name: string, configOperation: int8, value: nullable(string) }),
    }),
    validateOnly: bool,
  },
  response: {
    throttleTimeMs: int32,
    responses: arrayOf({
      errorCode: int16,
      errorMessage: nullable(string),
      resourceType: int8,
      resourceName: string,
    }),
  },
})

import { rpc } from '../schema/rpc.js'
import { arrayOf, int16, int32, nullable, string, uint16, uuid } from '../schema/types.js'

const response = { throttleTimeMs: int32, errorCode: int16, errorMessage: nullable(string) }

/** KIP-853. The leader first checks that the node answers at these listeners and has caught up. Needs ALTER on the cluster. */
export const AddRaftVoter = rpc({
  name: 'AddRaftVoter',
  apiKey: 80,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: true,
  request: {
    clusterId: nullable(string),
    timeoutMs: int32,
    voterId: int32,
    voterDirectoryId: uuid,
    listeners: arrayOf({ name: string, host: string, port: uint16 }),
  },
  response,
})

/** KIP-853. Needs ALTER on the cluster. */
export const RemoveRaftVoter = rpc({
  name: 'RemoveRaftVoter',
  apiKey: 81,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: true,
  request: { clusterId: nullable(string), voterId: int32, voterDirectoryId: uuid },
  response,
})

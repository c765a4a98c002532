import { rpc } from '../schema/rpc.js'
import { int16, int32, nullable, string } from '../schema/types.js'

/** KIP-631. Only KRaft has it. Needs ALTER on the cluster. */
export const UnregisterBroker = rpc({
  name: 'UnregisterBroker',
  apiKey: 64,
  versions: [0, 0],
  flexibleFrom: 0,
  writes: true,
  request: { brokerId: int32 },
  response: { throttleTimeMs: int32, errorCode: int16, errorMessage: nullable(string) },
})

import { ErrorCode } from '../protocol/error-codes.js'
import { ListPartitionReassignments } from '../protocol/rpc/list-partition-reassignments.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { ClusterSession } from './session.js'

/** A running controller answers a forwarded request within this time. */
const FORWARD_MS = 3_000

/**
 * Whether a migrating broker gets an answer from a controller. Null if the broker itself cannot be asked.
 *
 * Such a broker does not offer DescribeQuorum, and ZooKeeper keeps naming a KRaft controller that has stopped. But the
 * broker forwards the question about reassignments, and holds it back until a controller answers. That blocks the
 * connection, so the question gets one of its own.
 */
export async function reachesController(session: ClusterSession, broker: number): Promise<boolean | null> {
  const shared = session.connections.link(broker)
  if (shared === null) return null
  const [link, timeoutMs] = [session.connections.apart(shared), Math.min(FORWARD_MS, session.requestTimeoutMs)]
  let isConnected = false
  try {
    await link.connection(timeoutMs)
    isConnected = true
    const { body } = await link.request(ListPartitionReassignments, { topics: [] }, { timeoutMs })
    return body.errorCode !== ErrorCode.REQUEST_TIMED_OUT
  } catch (error) {
    if (!(error instanceof TransportError)) throw error
    return isConnected && error.failure === 'timeout' ? false : null
  } finally {
    await link.close()
  }
}

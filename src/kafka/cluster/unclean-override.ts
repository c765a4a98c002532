import { IncrementalAlterConfigs } from '../protocol/rpc/incremental-alter-configs.js'
import type { OverrideRead, TopicAnswer } from './cluster.js'
import { overridesAnswers, overridesRequest, readOverrides } from './override-requests.js'
import type { ClusterSession } from './session.js'
import { write } from './write.js'

/** @throws NoBrokerReachableError, TransportError */
export async function uncleanOverrides(
  session: ClusterSession,
  topics: readonly string[],
): Promise<ReadonlyMap<string, OverrideRead>> {
  if (topics.length === 0) return new Map()
  return readOverrides((await session.freshView()).link, topics, session.requestTimeoutMs)
}

/** @throws RequestFailedError */
export async function alterUncleanOverrides(
  session: ClusterSession,
  values: ReadonlyMap<string, boolean | null>,
  timeoutMs: number,
): Promise<TopicAnswer[]> {
  const { body } = await write(session, IncrementalAlterConfigs, timeoutMs, () => overridesRequest(values))
  return overridesAnswers(body)
}

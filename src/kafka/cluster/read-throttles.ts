import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { nullIfUnanswered } from '../protocol/transport/transport-error.js'
import { describeConfigs } from './describe-configs.js'
import type { ClusterSession } from './session.js'
import type { CopyingReplica, ReplicationThrottle } from './throttles.js'

const SIDES = ['follower', 'leader'] as const
/** ConfigSource of KIP-226. */
const [DYNAMIC_BROKER_CONFIG, DYNAMIC_DEFAULT_BROKER_CONFIG] = [2, 3]

/**
 * The throttles that slow these followers, or null if the settings cannot be read. A broker's rate applies only to the
 * replicas that their topic lists for the same side (KIP-73), so a rate alone is no throttle.
 */
export async function readThrottles(
  session: ClusterSession,
  replicas: readonly CopyingReplica[],
): Promise<ReplicationThrottle[] | null> {
  const [first] = replicas
  if (first === undefined) return []
  const topics = [...new Set(replicas.map(({ topic }) => topic))]
  const listKeys = SIDES.map((side) => `${side}.replication.throttled.replicas`)
  const lists = await describe(session, first.leader, TOPIC_RESOURCE, topics, listKeys)
  if (lists === null) return null
  const throttles = new Map<string, ReplicationThrottle>()
  for (const [index, side] of SIDES.entries()) {
    const listed = new Map(
      lists.map(({ resourceName, configs }) => {
        const value = configs.find(({ name }) => name === listKeys[index])?.value
        return [resourceName, new Set(value?.split(',').map((entry) => entry.trim()))]
      }),
    )
    const isListed = (replica: CopyingReplica): boolean =>
      ['*', `${replica.partition}:${replica[side]}`].some((entry) => listed.get(replica.topic)?.has(entry))
    const setting = `${side}.replication.throttled.rate`
    for (const id of new Set(replicas.filter(isListed).map((replica) => replica[side]))) {
      const results = await describe(session, id, BROKER_RESOURCE, [String(id)], [setting])
      if (results === null) return null
      const rate = results[0]?.configs.find(({ name }) => name === setting)
      if (rate?.configSource !== DYNAMIC_BROKER_CONFIG && rate?.configSource !== DYNAMIC_DEFAULT_BROKER_CONFIG) continue
      const broker = rate.configSource === DYNAMIC_BROKER_CONFIG ? id : null
      const bytesPerSecond = rate.value === null ? null : Number(rate.value)
      // The largest long means no limit.
      if (Number.isSafeInteger(bytesPerSecond ?? 0))
        throttles.set(`${broker} ${side}`, { broker, setting, bytesPerSecond })
    }
  }
  return [...throttles.values()]
}

/** Null unless the broker describes every resource. */
async function describe(
  session: ClusterSession,
  broker: number,
  resourceType: number,
  names: readonly string[],
  configurationKeys: readonly string[],
) {
  const link = session.connections.link(broker)
  if (link === null) return null
  const results = await describeConfigs(link, resourceType, names, configurationKeys, session.requestTimeoutMs).catch(
    nullIfUnanswered,
  )
  return results?.every(({ errorCode }) => errorCode === 0) ? results : null
}

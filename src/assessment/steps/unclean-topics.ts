import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { findingsOf } from './findings.js'
import type { World } from './world.js'

/** Topics in which Kafka may elect any replica by itself, by name. */
export interface UncleanTopics {
  readonly on: readonly string[]
  /** The setting was not read, or the controllers' own default decides and nothing shows what it is. */
  readonly unknown: readonly string[]
}

/** Among the topics with a partition that is offline, or will be while one of the `stopped` groups of brokers is. */
export function uncleanTopics(world: World, stopped: readonly (readonly number[])[] = []): UncleanTopics {
  const { snapshot, isLive } = world.view
  const atRisk = new Map<string, boolean>()
  const note = ({ topic, replicas }: PartitionState, mayStart: boolean): void => {
    if (replicas.length > 1) atRisk.set(topic, mayStart || atRisk.get(topic) === true)
  }
  for (const partition of isLive ? world.cases : []) {
    if (partition.state.leader === null) note(partition.state, findingsOf(partition).starts.length > 0)
  }
  for (const state of stopped.flat().length === 0 ? [] : snapshot.partitions) {
    if (state.leader !== null && stopped.some((group) => state.isr.every((id) => group.includes(id)))) note(state, true)
  }
  const controller = snapshot.quorum?.leader ?? null
  const isDefaultUnknown =
    controller !== null && !world.hosts.has(controller) && world.incident.progress.isUncleanOffByDefault !== true
  const switchedOff = new Set(world.settings.map(({ topic }) => topic))
  const on: string[] = []
  const unknown: string[] = []
  for (const [topic, mayStart] of atRisk) {
    // The configuration of a healthy topic is not read, and that of a forecast is the one from before its steps.
    const isUnread =
      world.isForecast ||
      !snapshot.topicConfigs.has(topic) ||
      snapshot.topicConfigs.get(topic)?.uncleanLeaderElection === null
    if (isUnread && switchedOff.has(topic)) continue
    const { uncleanLeaderElection = null, uncleanLeaderElectionOfBroker } = snapshot.topicConfigs.get(topic) ?? {}
    if (uncleanLeaderElection === true) on.push(topic)
    else if (mayStart && (uncleanLeaderElection === null || (uncleanLeaderElectionOfBroker && isDefaultUnknown))) {
      unknown.push(topic)
    }
  }
  return { on: on.sort(), unknown: unknown.sort() }
}

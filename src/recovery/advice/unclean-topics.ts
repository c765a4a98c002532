import type { PartitionState } from '../../cluster/snapshot.js'
import { findingsOf } from './findings.js'
import type { World } from './world.js'

/** Topics in which Kafka may elect any replica by itself, by name. */
export interface UncleanTopics {
  readonly on: readonly string[]
  /** The setting was not read, or the controllers' own default decides and nothing shows what it is. */
  readonly unknown: readonly string[]
}

/** Among the topics with a partition that is offline, or will be once the `stopped` brokers are. */
export function uncleanTopics(world: World, stopped: ReadonlySet<number>): UncleanTopics {
  const { snapshot, isLive } = world.view
  const atRisk = new Map<string, boolean>()
  const note = ({ topic, replicas }: PartitionState, mayStart: boolean): void => {
    if (replicas.length > 1) atRisk.set(topic, mayStart || atRisk.get(topic) === true)
  }
  for (const partition of isLive ? world.cases : []) {
    if (partition.state.leader === null) note(partition.state, findingsOf(partition).starts.length > 0)
  }
  for (const state of stopped.size === 0 ? [] : snapshot.partitions) {
    if (state.leader !== null && state.isr.every((id) => stopped.has(id))) note(state, true)
  }
  const controller = snapshot.quorum?.leader ?? null
  const isDefaultUnknown =
    controller !== null && !world.hosts.has(controller) && world.incident.progress.isUncleanOffByDefault !== true
  const on: string[] = []
  const unknown: string[] = []
  for (const [topic, mayStart] of atRisk) {
    if (world.isForecast && world.settings.some((setting) => setting.topic === topic)) continue
    const { uncleanLeaderElection = null, uncleanLeaderElectionOfBroker } = snapshot.topicConfigs.get(topic) ?? {}
    if (uncleanLeaderElection === true) on.push(topic)
    else if (mayStart && (uncleanLeaderElection === null || (uncleanLeaderElectionOfBroker && isDefaultUnknown))) {
      unknown.push(topic)
    }
  }
  return { on: on.sort(), unknown: unknown.sort() }
}

import type { PartitionsRead } from '../../kafka/cluster/cluster.js'
import {
  knownLeader,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'
import { counted } from '../../lib/text/wording.js'
import type { SavedPartition } from '../reading/saved-partition.js'
import type { ClusterToProduce } from './target.js'

export function refused(message: string): RefusedError {
  return new RefusedError('notProducible', message)
}

/** Each partition has to be there, led, and that of the same topic: else nothing is produced. */
export async function refuseTargets(
  cluster: ClusterToProduce,
  routes: readonly { readonly saved: SavedPartition; readonly to: TopicPartition }[],
  { to }: { readonly to: string | null },
): Promise<readonly PartitionState[]> {
  if (routes.length === 0) return []
  const { found, missing } = await cluster.readPartitions(routes.map((route) => route.to))
  if (to !== null && missing.length > 0) await refuseOtherTopic(cluster, to, missing)
  const states = new Map(found.map((state) => [partitionName(state), state]))
  const unknown = new Map(missing.map((one) => [partitionName(one), one]))
  const faults = routes.flatMap((route) => {
    const name = partitionName(route.to)
    const state = states.get(name)
    return state === undefined
      ? `${name} ${missingText(unknown.get(name)?.code)}`
      : (stateFault(route.saved, state, to !== null) ?? [])
  })
  const [first] = faults
  if (first === undefined) return found
  const more = faults.length === 1 ? '' : ` (and ${counted(faults.length - 1, 'more partition')} like it)`
  const other = to === null ? ', or produce to another topic with --to' : ''
  throw refused(`${first}${more}: choose others with --topic and --partition${other}`)
}

/** The topic that --to names has to have a partition for each that was saved. Returns where that is not what is wrong. */
async function refuseOtherTopic(
  cluster: ClusterToProduce,
  topic: string,
  missing: PartitionsRead['missing'],
): Promise<void> {
  const numbers = missing.map(({ partition }) => partition)
  const needed = counted(Math.max(...numbers) + 1, 'partition')
  if (missing.every(({ code }) => code === 'unknownTopic')) {
    throw refused(`topic ${topic} does not exist: create it with ${needed}, or name another`)
  }
  if (missing.some(({ code }) => code !== 'unknownPartition')) return
  // Partitions are numbered from 0 without gaps: those below the first that is missing are all.
  const first = Math.min(...numbers)
  const below = Array.from({ length: first }, (_, partition) => ({ topic, partition }))
  const { found } = await cluster.readPartitions(below)
  throw refused(
    `${topic} has ${counted(found.length, 'partition')}, and records of partition ${first} were saved: name a topic with ${needed}, or choose others with --partition`,
  )
}

function missingText(code: string | undefined): string {
  if (code === 'unknownTopic') return 'cannot be produced: its topic was deleted'
  if (code === 'unknownPartition') return 'cannot be produced: its topic has fewer partitions now'
  return 'cannot be produced: this user may not see it'
}

function stateFault(saved: SavedPartition, state: PartitionState, toOtherTopic: boolean): string | null {
  const name = partitionName(state)
  if (knownLeader(state.leader) === null) return `${name} has no leader that can be reached`
  if (toOtherTopic || sameTopic(saved, state.topicId)) return null
  return `${name} is of another topic: it was deleted and created again since the salvage`
}

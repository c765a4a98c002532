import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { brokerList, counted } from '../../lib/text/wording.js'
import type { Action, Step } from './step.js'
import { brokerOfAction, isOnController } from './step-queries.js'

export type Words = Pick<Step, 'title' | 'reason'>
export type ActionOf<Kind extends Action['kind']> = Action & { readonly kind: Kind }

/** The node that an action is about: "broker 1", or "controller 101" if it has no broker role. */
export function nodeText(action: Action): string {
  return `${isOnController(action) ? 'controller' : 'broker'} ${brokerOfAction(action)}`
}

/** The nodes that these questions are about, such as "brokers 1 and 2" or "controllers 101 and 102". */
export function nodesAskedText(actions: readonly Action[]): string {
  const ids = [...new Set(actions.flatMap((action) => brokerOfAction(action) ?? []))].sort((a, b) => a - b)
  const controllers = actions.filter(isOnController).length
  return brokerList(ids, controllers === 0 ? 'broker' : controllers === actions.length ? 'controller' : 'node')
}

/** Names one or two partitions, and counts more: "ledger-0", "ledger-0 and orders-1", "12 partitions". */
export function partitionsText(partitions: readonly TopicPartition[]): string {
  const isFew = partitions.length === 1 || partitions.length === 2
  return isFew ? partitions.map(partitionName).join(' and ') : counted(partitions.length, 'partition')
}

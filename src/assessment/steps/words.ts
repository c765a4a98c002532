import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { counted } from '../../lib/text/wording.js'
import type { Action, Step } from './step.js'

export type Words = Pick<Step, 'title' | 'reason'>
export type ActionOf<Kind extends Action['kind']> = Action & { readonly kind: Kind }

/** Names one or two partitions, and counts more: "ledger-0", "ledger-0 and orders-1", "12 partitions". */
export function partitionsText(partitions: readonly TopicPartition[]): string {
  const isFew = partitions.length === 1 || partitions.length === 2
  return isFew ? partitions.map(partitionName).join(' and ') : counted(partitions.length, 'partition')
}

import { type ConsumerImpact, consumerImpact } from '../../assessment/consumers/impact.js'
import type { Plan } from '../../assessment/plan/plan.js'
import { type ConsumersRead, readConsumers } from '../../recovery/use-cases/read-consumer-impact.js'
import { withResetCommands } from '../json/consumers-json.js'
import type { ConsumersOption } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import type { Connected } from './connected.js'

/** What is known of the consumers of a plan, and what electing it means for them. */
export interface ConsumersOfPlan {
  readonly read: ConsumersRead
  readonly impact: ConsumerImpact
}

/** Null: --consumers does not ask for it, or there is nothing to elect. */
export async function consumersOf(
  { interruption }: CommandContext,
  { cluster, tools }: Connected,
  { partitions }: Plan,
  { consumers }: ConsumersOption,
): Promise<ConsumersOfPlan | null> {
  if (consumers !== true || partitions.length === 0) return null
  const read = await interruption.whileReading(readConsumers(cluster, partitions))
  return { read, impact: withResetCommands(consumerImpact(partitions, read.groups, read.transactions), tools) }
}

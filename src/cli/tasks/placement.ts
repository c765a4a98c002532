import type { Placement } from '../../assessment/plan/plan.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { brokerList } from '../../lib/text/wording.js'
import { type PlacementOptions, placementOf } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'

/** Which leaders the command line prefers among equal logs. Throws where it prefers and avoids the same broker. */
export function placementGiven(options: PlacementOptions): Placement {
  const placement = placementOf(options)
  const both = [...new Set(placement.preferBrokers)].filter((broker) => placement.avoidBrokers.includes(broker))
  if (both.length === 0) return placement
  throw new CliError(
    EXIT.usage,
    `--prefer-broker and --avoid-broker both name ${brokerList(both)}: give only one of them`,
  )
}

/** One warning for each preference that nothing in the cluster matches. No refusal: a broker that is down for long is in no list, and its rack neither. */
export function notePlacement(
  { output }: CommandContext,
  { preferBrokers, avoidBrokers, preferRacks }: Placement,
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
): void {
  const ids = new Set(brokers.map(({ id }) => id))
  const racks = new Set(brokers.map(({ rack }) => rack))
  for (const broker of new Set([...preferBrokers, ...avoidBrokers])) {
    if (!ids.has(broker)) output.note(`warning: no broker ${broker} in this cluster: the preference has no effect`)
  }
  for (const rack of new Set(preferRacks)) {
    if (!racks.has(rack)) output.note(`warning: no known broker in rack ${rack}: the preference has no effect`)
  }
}

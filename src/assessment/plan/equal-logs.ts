import { type ClusterSnapshot, partitionName } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { isAsGood } from '../../kafka/replication/rank.js'
import { countUp } from '../../lib/groups.js'
import type { EqualLogs, Placement, PlannedPartition } from './plan.js'
import { isPlanned, rankedLogs } from './plan.js'
import { planPartition } from './plan-partition.js'

/** What decides among equal logs, beside the plan itself. */
export interface Spread {
  readonly placement: Placement
  /** Partitions that each broker leads now. */
  readonly leaders: ReadonlyMap<number, number>
  readonly racks: ReadonlyMap<number, string | null>
  /** As it was planned before: a choice that is still one of the equal logs stays, so that a plan does not change while it is looked at. */
  readonly before?: readonly PlannedPartition[]
}

export const NO_PLACEMENT: Placement = { preferBrokers: [], avoidBrokers: [], preferRacks: [] }

/** Who leads how much now, and where the brokers are. */
export function leadershipOf({
  partitions,
  brokers,
}: Pick<ClusterSnapshot, 'partitions' | 'brokers'>): Pick<Spread, 'leaders' | 'racks'> {
  const leaders = new Map<number, number>()
  for (const { leader } of partitions) if (typeof leader === 'number') countUp(leaders, leader)
  return { leaders, racks: new Map(brokers.map(({ id, rack }) => [id, rack])) }
}

/**
 * Brokers whose logs are as good as the first by rank and lose nothing under it, in the order of the assignment; none where the first is alone. Only
 * their order in the assignment ranks them.
 */
export function equalLogs(planned: PlannedPartition, strategy: PlanningContext['strategy']): readonly number[] {
  const known = found.get(planned)
  if (known !== undefined) return known
  const [first, ...others] = rankedLogs(planned)
  const equal = first === undefined ? [] : others.filter((log) => isAsGood(first, log, planned.evidence, strategy))
  const brokers = first === undefined || equal.length === 0 ? [] : [first, ...equal].map(({ broker }) => broker)
  found.set(planned, brokers)
  return brokers
}

const found = new WeakMap<PlannedPartition, readonly number[]>()
/** By what they were planned as before: the same choice gives the same object. */
const placed = new WeakMap<PlannedPartition, PlannedPartition>()

/**
 * The same partitions, where several logs are equally good with the leader that suits best: as preferred, else the preferred replica, to which Kafka moves
 * leadership anyway, else the broker that leads fewest. Never at the cost of a better log. Deterministic; an unchanged partition is the same object.
 */
export function spreadLeaders(
  partitions: readonly PlannedPartition[],
  context: PlanningContext,
  { placement, leaders, racks, before = [] }: Spread,
): PlannedPartition[] {
  const counts = new Map(leaders)
  const earlier = new Map(before.flatMap((one) => (one.equalLogs === undefined ? [] : [[partitionName(one), one]])))
  const choices = partitions.map((planned): EqualLogs & { readonly among: readonly number[] } => {
    const { designatedLeader, byHand, evidence } = planned
    const equal = byHand ? [] : equalLogs(planned, context.strategy)
    const last = equal.length === 0 ? undefined : earlier.get(partitionName(planned))
    const choice =
      last?.equalLogs !== undefined && equal.includes(last.designatedLeader)
        ? { brokers: equal, reason: last.equalLogs.reason, among: [last.designatedLeader] }
        : preferred(equal, evidence.state.replicas[0], placement, racks)
    const [only = designatedLeader, ...others] = choice.among
    if (others.length === 0) countUp(counts, only)
    return choice
  })
  return partitions.map((planned, index) => {
    const { brokers = [], reason = 'fewestLeaders', among = [] } = choices[index] ?? {}
    const [first] = among
    if (first === undefined) return planned
    const leader = among.reduce((best, one) => ((counts.get(one) ?? 0) < (counts.get(best) ?? 0) ? one : best), first)
    if (among.length > 1) countUp(counts, leader)
    return withLeader(planned, leader, { brokers, reason }, context)
  })
}

/** What is left of the equal ones by preference; several: the number of leaders decides. */
function preferred(
  brokers: readonly number[],
  preferredReplica: number | undefined,
  { preferBrokers, avoidBrokers, preferRacks }: Placement,
  racks: Spread['racks'],
): EqualLogs & { readonly among: readonly number[] } {
  const rules: readonly (readonly [EqualLogs['reason'], (broker: number) => boolean])[] = [
    ['preferBroker', (broker) => preferBrokers.includes(broker)],
    ['avoidBroker', (broker) => !avoidBrokers.includes(broker)],
    ['preferRack', (broker) => preferRacks.includes(racks.get(broker) ?? '')],
    ['preferredReplica', (broker) => broker === preferredReplica],
  ]
  let among = brokers
  for (const [reason, suits] of rules) {
    const some = among.filter(suits)
    if (some.length === 0 || some.length === among.length) continue
    among = some
    if (among.length === 1) return { brokers, reason, among }
  }
  return { brokers, reason: 'fewestLeaders', among }
}

function withLeader(
  planned: PlannedPartition,
  leader: number,
  equal: EqualLogs,
  context: PlanningContext,
): PlannedPartition {
  const known = placed.get(planned)
  if (known?.designatedLeader === leader && known.equalLogs?.reason === equal.reason) return known
  const again =
    leader === planned.designatedLeader
      ? planned
      : planPartition(planned.evidence, context, { designatedLeader: leader, by: 'equalLogs' })
  // What cannot be planned so stays as it was.
  const made = isPlanned(again) ? { ...again, equalLogs: equal } : planned
  placed.set(planned, made)
  return made
}

import { betterMissingBrokers, betterMissingWarning } from '../../assessment/plan/better-missing.js'
import type { Plan, PlannedPartition, Warning } from '../../assessment/plan/plan.js'
import { type Alarm, alarmedBrokers } from '../../incident/detectors/alarm.js'
import type { SeenEmpty } from '../../incident/detectors/seen-empty.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { brokerList } from '../../lib/text/wording.js'

/** What the situation of the cluster adds to a plan's warnings. */
export function withSituation(
  plan: Plan,
  { alarms, seenEmpty }: { readonly alarms: readonly Alarm[]; readonly seenEmpty: readonly SeenEmpty[] },
): Plan {
  return withSeenEmpty(withAlarmedLeaders(plan, alarms), seenEmpty)
}

/** The same for one partition, for where it is reported by itself. */
export function plannedInSituation(
  planned: PlannedPartition,
  { alarms, seenEmpty }: { readonly alarms: readonly Alarm[]; readonly seenEmpty: readonly SeenEmpty[] },
): PlannedPartition {
  if (alarms.length === 0 && seenEmpty.length === 0) return planned
  const alarmed = alarmedBrokers(alarms)
  return notProbablyMore(alarmed.has(planned.designatedLeader) ? alarmedLeader(planned) : planned, emptied(seenEmpty))
}

/**
 * Marks what would get a leader that an alarm says to stop. It stays planned: elected now, followers can copy the best log while
 * that broker is still up, and once it is stopped one of them that is in ISR by then takes over. Not elected, its log
 * would be down with it. But it has to be known.
 */
function withAlarmedLeaders(plan: Plan, alarms: readonly Alarm[]): Plan {
  const alarmed = alarmedBrokers(alarms)
  if (alarmed.size === 0) return plan
  return {
    ...plan,
    partitions: plan.partitions.map((planned) =>
      alarmed.has(planned.designatedLeader) ? alarmedLeader(planned) : planned,
    ),
  }
}

function alarmedLeader(planned: PlannedPartition): PlannedPartition {
  return { ...planned, warnings: [warningFor(planned), ...planned.warnings] }
}

/**
 * A replica that was seen empty before it was stopped does not "probably hold more", as its role says: betterMissing names the others
 * alone, and what was seen is a warning of its own.
 */
function withSeenEmpty(plan: Plan, seen: readonly SeenEmpty[]): Plan {
  if (seen.length === 0) return plan
  const brokers = emptied(seen)
  return { ...plan, partitions: plan.partitions.map((planned) => notProbablyMore(planned, brokers)) }
}

/** By partitionName, the brokers that were seen with an empty log of it. */
function emptied(seen: readonly SeenEmpty[]): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, number[]>()
  for (const { broker, partitions } of seen) {
    for (const partition of partitions) addTo(found, partitionName(partition), broker)
  }
  return found
}

function notProbablyMore(
  planned: PlannedPartition,
  seenEmpty: ReadonlyMap<string, readonly number[]>,
): PlannedPartition {
  const brokers = seenEmpty.get(partitionName(planned))
  if (brokers === undefined) return planned
  const missing = betterMissingBrokers(planned)
  const empty = missing.filter((broker) => brokers.includes(broker))
  if (empty.length === 0) return planned
  const better = missing.filter((broker) => !brokers.includes(broker))
  return {
    ...planned,
    warnings: planned.warnings.flatMap((warning): Warning[] =>
      warning.code === 'betterMissing'
        ? [
            ...(better.length === 0 ? [] : [betterMissingWarning(better, planned.evidence, planned.designatedLeader)]),
            {
              code: 'seenEmpty',
              text: `${brokerList(empty)} ${empty.length === 1 ? 'is' : 'are'} not read now, and ${empty.length === 1 ? 'was' : 'were'} seen with an EMPTY log before`,
            },
          ]
        : [warning],
    ),
  }
}

function warningFor({ designatedLeader }: PlannedPartition): Warning {
  return {
    code: 'alarmedLeader',
    text: `its leader would be broker ${designatedLeader}, which has to be stopped: then it is offline again unless another is in ISR by that time`,
  }
}

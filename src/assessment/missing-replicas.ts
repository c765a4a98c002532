import { emptiedBrokersUnsafeToStart } from '../incident/detectors/seen-empty.js'
import { awaitedStrayHolders } from '../incident/disks/stray-logs.js'
import { findPartition } from '../kafka/cluster/partition-map.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { brokerList } from '../lib/text/wording.js'
import type { Assessment } from './assessment.js'
import { betterMissingBrokers, betterMissingWarning } from './plan/better-missing.js'
import type { IsRuledOut } from './plan/election-policy.js'
import type { PlannedPartition, Warning } from './plan/plan.js'
import { mayHoldMoreThan, type Replica, replicaOnBroker } from './steps/partition.js'

// A plan lists its missing replicas from the roles and the logs alone. This file adds what the incident shows about them.

/** The logs on one broker. */
interface BrokerLogs {
  readonly broker: number
  readonly partitions: readonly TopicPartition[]
}

/**
 * What the incident shows about a missing replica.
 * - mayHoldMore: it may bring a better log back.
 * - cannotReturn: its disk may have a better log, but its broker will not start again.
 * - seenEmpty, diskLost, holdsNoMore: it has no better log.
 */
type Finding = 'mayHoldMore' | 'cannotReturn' | 'seenEmpty' | 'diskLost' | 'holdsNoMore'

function findingsIn({
  incident,
  reading,
  verdicts,
}: Assessment): (planned: PlannedPartition, broker: number) => Finding {
  const isSeenEmpty = lookupOf(emptiedBrokersUnsafeToStart(incident.remembered.seenEmpty, reading.snapshot))
  // Describing a partition takes time, and without a declaration the plan's own evidence has all that is known.
  const hasDeclarations = (incident.remembered.declarations ?? []).length > 0
  // Callers ask about the brokers of one partition in a row, and keeping every description would take much memory.
  let described: { readonly planned: PlannedPartition; readonly replicas: readonly Replica[] } | undefined
  return (planned, broker) => {
    if (isSeenEmpty(planned, broker)) return 'seenEmpty'
    if (!hasDeclarations) return 'mayHoldMore'
    if (described?.planned !== planned) described = { planned, replicas: verdicts.of(planned)?.replicas ?? [] }
    const { replicas } = described
    const [leader, replica] = [replicaOnBroker(replicas, planned.designatedLeader), replicaOnBroker(replicas, broker)]
    if (leader === null || replica?.access !== 'away') return 'mayHoldMore'
    if (mayHoldMoreThan(leader, replica)) return replica.returns ? 'mayHoldMore' : 'cannotReturn'
    return replica.fate === 'lost' ? 'diskLost' : 'holdsNoMore'
  }
}

function lookupOf(logs: readonly BrokerLogs[]): IsRuledOut {
  const names = new Map(logs.map(({ broker, partitions }) => [broker, new Set(partitions.map(partitionName))]))
  return (planned, broker) => names.get(broker)?.has(partitionName(planned)) === true
}

/** Rules out the replicas that the steps rule out, and those that were seen empty. */
export function ruledOutBy(assessment: Assessment | null): IsRuledOut {
  if (assessment === null) return () => false
  const findingOf = findingsIn(assessment)
  return (planned, broker) => !['mayHoldMore', 'cannotReturn'].includes(findingOf(planned, broker))
}

/** Builds the function that replaces a plan's `betterMissing` warning by what the incident shows. */
export function missingWarningsBy(assessment: Assessment): (planned: PlannedPartition, warning: Warning) => Warning[] {
  const findingOf = findingsIn(assessment)
  const strays = awaitedStrayHolders(assessment.reading, assessment.incident).filter(({ isKnown }) => isKnown)
  return (planned, warning) => {
    const holders = strays.filter(({ partitions }) => findPartition(partitions, planned)).map(({ broker }) => broker)
    if (holders.length > 0) {
      const text = `${warning.text}; a stray log on ${brokerList(holders)} may have these records, so follow the steps of kafka-recovery status first`
      return [{ ...warning, text }]
    }
    const missing = betterMissingBrokers(planned).map((broker) => ({ broker, finding: findingOf(planned, broker) }))
    if (missing.every(({ finding }) => finding === 'mayHoldMore')) return [warning]
    const brokersWith = (...findings: Finding[]): number[] =>
      missing.filter(({ finding }) => findings.includes(finding)).map(({ broker }) => broker)
    const gone = brokersWith('cannotReturn', 'diskLost')
    const better = brokersWith('mayHoldMore', 'cannotReturn', 'diskLost')
    const empty = brokersWith('seenEmpty')
    const [is, was] = empty.length === 1 ? ['is', 'was'] : ['are', 'were']
    const text = `${brokerList(empty)} ${is} not read now, and ${was} seen with an EMPTY log before`
    return [
      ...(better.length === 0 ? [] : [betterMissingWarning(better, planned.evidence, planned.designatedLeader, gone)]),
      ...(empty.length === 0 ? [] : [{ code: 'seenEmpty', text } as const]),
    ]
  }
}

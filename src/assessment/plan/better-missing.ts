import {
  type NotReadCause,
  type PartitionEvidence,
  type ReplicaLog,
  reportedLog,
} from '../../kafka/cluster/replica-log.js'
import { hasRole } from '../../kafka/cluster/snapshot.js'
import { diskLogOn, lossOnDisk } from '../../kafka/replication/loss.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'
import { brokerList } from '../../lib/text/wording.js'
import type { DecidedPartition, Warning } from './plan.js'
import { isPlanned } from './plan.js'

/**
 * The replicas that cannot be elected and may hold more than `leader`, in the order of the assignment. A replica in the
 * ISR, ELR or last known ELR is assumed to hold more, unless its log was read and settles the question.
 * The incident can rule more of them out (assessment/missing-replicas.ts).
 * @param leader null if no leader is chosen
 */
export function missingWithMore(
  evidence: PartitionEvidence,
  ranking: readonly RankedReplica[],
  leader: number | null,
): number[] {
  return ranking
    .filter(({ broker, eligible }) => !eligible && mayHoldMore(broker, evidence, leader))
    .map(({ broker }) => broker)
}

function mayHoldMore(broker: number, evidence: PartitionEvidence, leader: number | null): boolean {
  return isReadWithMore(broker, evidence, leader) ?? hasRole(broker, evidence.state)
}

/**
 * Whether the broker has records that `leader` lacks, according to its disk or to what it reported while fenced.
 * Returns null if its log was not read, or the logs cannot be compared.
 */
function isReadWithMore(broker: number, { state, replicas }: PartitionEvidence, leader: number | null): boolean | null {
  const reported = reportedLog(replicas.find((replica) => replica.broker === broker))
  const read = reported === undefined ? diskLogOn(broker, { replicas }) : { log: reported, isWhole: true }
  if (read === undefined) return null
  const elected = replicas.find((replica) => replica.broker === leader)
  if (elected?.kind !== 'read') return null
  const { offsets, ranges } = lossOnDisk(elected, read)
  if (ranges.length === 0) return offsets === null ? null : false
  // If the replica has no role and ends in an older epoch than the leader, an earlier election superseded its tail.
  return hasRole(broker, state) || lastEpoch(read.log) >= lastEpoch(elected)
}

function lastEpoch({ epochs }: ReplicaLog): number {
  return epochs.at(-1)?.epoch ?? -1
}

/** The warning about the brokers that `missingWithMore` found. `gone` lists those whose log is declared lost. */
export function betterMissingWarning(
  missing: readonly number[],
  evidence: PartitionEvidence,
  leader: number,
  gone: readonly number[] = [],
): Warning {
  const clauses = Map.groupBy(missing, (broker) => {
    const source = diskLogOn(broker, evidence) === undefined ? 'log' : 'disk'
    const [how, what] =
      isReadWithMore(broker, evidence, leader) === true
        ? ['', `records that broker ${leader} lacks (its ${source} was read)`]
        : ['probably ', 'more records (it is in the ISR, ELR or last known ELR)']
    if (gone.includes(broker)) return `${how}held ${what} and will not bring them back, so waiting does not help`
    const replica = evidence.replicas.find((read) => read.broker === broker)
    const cause = replica?.kind === 'notRead' ? OBSTACLES[replica.cause] : undefined
    return `cannot be elected now${cause === undefined ? '' : ` (${cause})`} and ${how}holds ${what}`
  })
  const text = [...clauses].map(([clause, brokers]) => {
    const said =
      brokers.length === 1
        ? clause
        : clause
            .replace('holds', 'hold')
            .replace('it is', 'they are')
            .replace(/its (disk|log) was/, 'their $1s were')
    return `${brokerList(brokers)} ${said}`
  })
  return { code: 'betterMissing', text: text.join('; ') }
}

/** Why a replica cannot be elected. The other causes have warnings of their own. */
const OBSTACLES: Partial<Record<NotReadCause, string>> = {
  down: 'down',
  fenced: 'fenced',
  offlineLogDir: 'failed log directory',
}

/** The replicas that cannot be elected and may hold more. They give a planned partition the code betterMissing. */
export function betterMissingBrokers(decided: DecidedPartition): number[] {
  const { evidence, ranking } = decided
  return evidence === null
    ? []
    : missingWithMore(evidence, ranking, isPlanned(decided) ? decided.designatedLeader : null)
}

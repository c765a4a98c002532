import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { Strategy } from '../../kafka/replication/planning-context.js'
import { decisiveCriterion, isEmptyLog } from '../../kafka/replication/rank.js'
import { brokerList } from '../../lib/text/wording.js'
import type { EqualLogs, PlannedPartition } from './plan.js'
import { rankedLogs } from './plan.js'

/**
 * Explains why the best log ranks above the second, by the criterion that decided (`RankCriterion` lists them in
 * order). Returns null if there is no second.
 *
 * Two criteria come from the incident, and go first: whether an election endangers other replicas' records (`harm`),
 * and whether a log began again at offset 0 (`origin`). If they do not decide, the leader epoch counts before the log
 * end offset. Say that broker 1 ends at offset 100 in epoch 5, and broker 2 at offset 120 in epoch 4. Broker 1 ranks
 * first: the leader of epoch 5 never had broker 2's records after the point of divergence, and a follower truncates its
 * log there (KIP-101).
 */
export function rankReason(
  logs: readonly ReplicaLog[],
  evidence: PartitionEvidence,
  strategy: Strategy,
  /** The number of offsets that the second would lose if the first led, or null if it is unknown. */
  lost: number | null,
): string | null {
  const [first, second] = logs
  if (first === undefined || second === undefined) return null
  const before = `Rank: ${first.broker} before ${second.broker}`
  const criterion = decisiveCriterion(first, second, evidence, strategy)
  switch (criterion) {
    case 'harm':
    case 'origin':
      return `Broker ${first.broker} ranks first, because ${standingReason(criterion, second.broker)}.`
    case 'class':
      return isEmptyLog(second)
        ? `${before}, whose log is empty.`
        : `${before}, whose records carry no epochs: which records a leader agreed on is unknown.`
    case 'epoch': {
      const epochs = `leader epoch ${epochText(first)} against ${epochText(second)}`
      const newer = `Broker ${first.broker} has newer records than broker ${second.broker} (${epochs}).`
      return lost === null || lost === 0
        ? newer
        : `${newer} The newer leader never had the records that only broker ${second.broker} holds.`
    }
    case 'end':
      return strategy === 'rank'
        ? `${before}: its log goes further${first.lastWrittenEpoch.kind === 'epoch' ? ', in the same epoch' : ''}.`
        : `${before}: its log goes further, and the longest was asked for, whatever its epochs.`
    case 'start':
      return `${before}: both logs end at the same offset, and its log begins earlier.`
    case 'role':
      return `${before}: both logs end at the same offset, and it was nearer to being in sync (ISR, ELR, last known ELR).`
    default:
      return `${before}: both logs end at the same offset, and it comes first in the assignment.`
  }
}

/**
 * A clause that says why a broker ranks lower than its log alone would. KIP-1275 ranks by leader epoch and log end
 * offset. A replica's standing is what the incident shows beyond those.
 */
export function standingReason(criterion: 'harm' | 'origin', broker: number): string {
  return criterion === 'origin'
    ? `the log of broker ${broker} began again at offset 0, and lacks the older records`
    : `broker ${broker} would endanger more records of the other replicas`
}

/** Says in one sentence why the designated leader was chosen. */
export function choiceReason(planned: PlannedPartition, strategy: Strategy): string {
  if (planned.byHand) return 'Chosen by hand.'
  if (planned.equalLogs !== undefined) return equalLogsText(planned.equalLogs)
  const logs = rankedLogs(planned)
  const lost = planned.loss.perReplica.find(({ broker }) => broker === logs[1]?.broker)?.offsets ?? null
  return rankReason(logs, planned.evidence, strategy, lost) ?? 'The only log that could be read.'
}

/** "Equal logs on brokers 2 and 3; fewest leaders." */
export function equalLogsText({ brokers, reason }: EqualLogs): string {
  return `Equal logs on ${brokerList(brokers)}; ${EQUAL_LOGS_REASONS[reason]}.`
}

const EQUAL_LOGS_REASONS: Readonly<Record<EqualLogs['reason'], string>> = {
  preferBroker: 'preferred broker',
  avoidBroker: 'another broker is to be avoided',
  preferRack: 'preferred rack',
  preferredReplica: 'first in the assignment',
  fewestLeaders: 'fewest leaders',
}

function epochText({ lastWrittenEpoch }: ReplicaLog): string {
  return lastWrittenEpoch.kind === 'epoch' ? String(lastWrittenEpoch.epoch) : '?'
}

import { historyOf } from '../../assessment/comparison/replica-history.js'
import type { Plan } from '../../assessment/plan/plan.js'
import { evidenceToJson } from '../../election/files/evidence-json.js'
import type { PartitionHistory } from '../../kafka/cluster/controllers/facts.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, type ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'
import { type RecordTimeRead, recordTimeKey } from '../../recovery/read/last-record-time.js'
import type { SeenPartition } from '../../salvage/compare/diverging-records.js'
import { recordToJson } from './record-json.js'

interface Compared {
  readonly evidence: PartitionEvidence
  readonly ranking: readonly RankedReplica[]
  readonly history?: PartitionHistory | undefined
}

/**
 * The JSON output of `replicas` (docs/reference/json.md).
 * @param seen with --records, each partition's records after the point where its logs diverge
 * @param times with --times, the last records' timestamps, keyed by `recordTimeKey`
 */
export function replicasToJson(
  partitions: readonly Compared[],
  seen: readonly SeenPartition[] | null = null,
  times: ReadonlyMap<string, RecordTimeRead> | null = null,
) {
  return {
    partitions: partitions.map(({ evidence, ranking, history }, index) => {
      const records = seen?.[index]
      const json = evidenceToJson(evidence, ranking, [])
      return {
        ...json,
        ...(history === undefined ? {} : { history: historyToJson(history) }),
        ...(times === null
          ? {}
          : {
              lastRecords: evidence.replicas.map(({ broker }) =>
                timeToJson(broker, times.get(recordTimeKey(evidence.state, broker))),
              ),
            }),
        ...(records === undefined ? {} : { records: seenToJson(records) }),
      }
    }),
  }
}

function historyToJson({ lastLeader, replicas }: PartitionHistory) {
  return {
    lastLeader,
    replicas: replicas.map(({ broker, directory, leftIsrAt, emptied }) => ({
      broker,
      directoryId: directory,
      leftIsrAt: leftIsrAt?.toISOString() ?? null,
      // Null unless the metadata shows that the broker started without the directory that held this log.
      diskReplaced: emptied && { at: emptied.at?.toISOString() ?? null, leaderEpoch: emptied.leaderEpoch },
    })),
  }
}

function timeToJson(broker: number, time: RecordTimeRead | undefined) {
  if (time?.kind === 'time') return { broker, offset: time.offset, at: time.at.toISOString(), reason: null }
  const reason = time === undefined ? 'not asked for' : time.kind === 'none' ? 'it has no record' : time.reason
  return { broker, offset: null, at: null, reason }
}

function seenToJson({ from, replicas }: SeenPartition) {
  return {
    from,
    replicas: replicas.map((replica) => {
      const { broker } = replica
      if (replica.kind === 'notRead') return { broker, first: null, last: null, between: null, reason: replica.reason }
      const { first, last, between } = replica
      return { broker, first: first.map(recordToJson), last: last.map(recordToJson), between, reason: null }
    }),
  }
}

/** The partitions whose replicas the plan has compared, whether it elects or skips them. */
export function comparedIn(plan: Plan, snapshot: Pick<ClusterSnapshot, 'controllers'> = {}): Compared[] {
  return [...plan.partitions, ...plan.skipped]
    .flatMap(({ evidence, ranking }) =>
      evidence === null ? [] : [{ evidence, ranking, history: historyOf(snapshot, evidence.state) }],
    )
    .sort((a, b) => byTopicPartition(a.evidence.state, b.evidence.state))
}

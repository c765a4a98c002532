import type { DryRun, Totals } from '../../assessment/dry-run.js'
import type { OfflineTime } from '../../assessment/offline-time.js'
import type { StopOutage } from '../../assessment/steps/step.js'
import { type ConsumerReport, consumersField } from '../../incident/consumers/consumer-report.js'
import { type TopicPartition, topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import { consumersOf } from '../../recovery/drive/approval/preflight.js'
import type { DryRunPreview, Obstacle, SaveRoom } from '../../recovery/drive/ports/operator.js'

/** Offsets, apart from the lists. Each is a lower bound where `unknown`, `unread` or `lostEntirely` has a partition. */
interface ForecastTotalsJson {
  readonly truncated: number
  /** Always a lower bound, since a high watermark lags. */
  readonly committed: number
  readonly saved: number
  readonly lost: number
  readonly lostEntirely: readonly TopicPartition[]
  readonly unknown: readonly TopicPartition[]
  /** Further partitions that a start can truncate unread, although nothing shows that it will. */
  readonly unread: readonly TopicPartition[]
}

type OutageJson = Readonly<Record<keyof StopOutage, readonly TopicPartition[]>>

interface DryRunJson extends ForecastTotalsJson {
  readonly steps: readonly (ForecastTotalsJson & {
    readonly id: string
    /** Only of a stop: the partitions that serve no clients, or refuse writes with acks=all, until the broker returns. */
    readonly outage?: OutageJson
    /** `leader` null: the best replica is known only once it has been read. */
    readonly leaders: readonly (TopicPartition & { readonly leader: number | null })[]
  })[]
}

export interface PathJson extends DryRunJson {
  /** The path if the brokers whose kind of stop is unknown were killed. Absent: no step depends on that. */
  readonly ifKilled?: DryRunJson
  /** An estimate. Absent: the steps bring no partition online. */
  readonly offline?: OfflineTime
  /** Absent: no step saves anything. */
  readonly saves?: SaveRoom
  /** Absent: no consumer group is affected, and none is unknown. */
  readonly consumers?: ConsumerReport
  readonly obstacles: readonly Obstacle[]
  readonly replays: readonly {
    readonly topic: string
    /** Null: not known until more logs are read. */
    readonly offsets: number | null
    readonly selected: boolean
    /** Whether a running replica knows a transactional producer. Null: none was read. */
    readonly transactional: boolean | null
  }[]
}

export function pathToJson({ dryRun, ifKilled, offline, preflight }: DryRunPreview): PathJson {
  return {
    ...dryRunToJson(dryRun),
    ...(offline && { offline }),
    ...(ifKilled && { ifKilled: dryRunToJson(ifKilled) }),
    ...(preflight?.room && { saves: preflight.room }),
    ...consumersField(consumersOf({ dryRun, ifKilled, preflight })),
    obstacles: preflight?.obstacles ?? [],
    replays: dryRun.topicsToReplay.map(({ topic, offsets, isSelected }) => ({
      topic,
      offsets,
      selected: isSelected,
      transactional: preflight?.transactional.get(topic) ?? null,
    })),
  }
}

function dryRunToJson({ totals, steps }: DryRun): DryRunJson {
  return {
    ...totalsToJson(totals),
    steps: steps.map(({ step, totals: own, effects }) => ({
      id: step.id,
      ...(step.action.kind === 'stop' && { outage: outageToJson(step.action.outage) }),
      ...totalsToJson(own),
      leaders: effects.flatMap(({ topic, partition, leader, recovers }) =>
        recovers ? { topic, partition, leader } : [],
      ),
    })),
  }
}

function outageToJson({ offline, unwritable, minIsrUnknown }: StopOutage): OutageJson {
  return {
    offline: offline.map(topicPartitionOf),
    unwritable: unwritable.map(topicPartitionOf),
    minIsrUnknown: minIsrUnknown.map(topicPartitionOf),
  }
}

function totalsToJson({
  truncated,
  committed,
  saved,
  lost,
  lostEntirely,
  unknown,
  unread,
}: Totals): ForecastTotalsJson {
  return {
    truncated,
    committed,
    saved,
    lost,
    lostEntirely: lostEntirely.map(topicPartitionOf),
    unknown: unknown.map(topicPartitionOf),
    unread: unread.map(topicPartitionOf),
  }
}

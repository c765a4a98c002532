import type { DryRun, Totals } from '../../assessment/dry-run.js'
import type { OfflineTime } from '../../assessment/offline-time.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { DryRunPreview } from '../../recovery/drive/operator.js'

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

interface DryRunJson extends ForecastTotalsJson {
  readonly steps: readonly (ForecastTotalsJson & {
    readonly id: string
    /** `leader` null: the best replica is known only once it has been read. */
    readonly leaders: readonly (TopicPartition & { readonly leader: number | null })[]
  })[]
}

export interface PathJson extends DryRunJson {
  /** The path if the brokers whose kind of stop is unknown were killed. Absent: no step depends on that. */
  readonly ifKilled?: DryRunJson
  /** An estimate. Absent: the steps bring no partition online. */
  readonly offline?: OfflineTime
}

export function pathToJson({ dryRun, ifKilled, offline }: DryRunPreview): PathJson {
  return { ...dryRunToJson(dryRun), ...(offline && { offline }), ...(ifKilled && { ifKilled: dryRunToJson(ifKilled) }) }
}

function dryRunToJson({ totals, steps }: DryRun): DryRunJson {
  return {
    ...totalsToJson(totals),
    steps: steps.map(({ step, totals: own, effects }) => ({
      id: step.id,
      ...totalsToJson(own),
      leaders: effects.flatMap(({ topic, partition, leader, recovers }) =>
        recovers ? { topic, partition, leader } : [],
      ),
    })),
  }
}

function totalsToJson({ truncated, committed, lost, lostEntirely, unknown, unread }: Totals): ForecastTotalsJson {
  const named = ({ topic, partition }: TopicPartition): TopicPartition => ({ topic, partition })
  return {
    truncated,
    committed,
    saved: truncated - lost,
    lost,
    lostEntirely: lostEntirely.map(named),
    unknown: unknown.map(named),
    unread: unread.map(named),
  }
}

import type { DryRun, Totals } from '../../assessment/dry-run.js'
import type { StopOutage } from '../../assessment/steps/step.js'
import { consumersField } from '../../incident/consumers/consumer-report.js'
import { topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import { consumersOf } from '../../recovery/drive/approval/preflight.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'

export function dryRunPreviewToJson({ dryRun, ifKilled, offline, preflight }: DryRunPreview) {
  return {
    ...dryRunToJson(dryRun),
    // An estimate, absent if the steps bring no partition online.
    ...(offline && { offline }),
    // The alternative steps if brokers whose shutdown is unknown were killed. Absent if no step depends on that.
    ...(ifKilled && { ifKilled: dryRunToJson(ifKilled) }),
    // Absent if no step saves anything.
    ...(preflight?.room && { saves: preflight.room }),
    // Absent if no consumer group is affected or unknown.
    ...consumersField(consumersOf({ dryRun, ifKilled, preflight })),
    obstacles: preflight?.obstacles ?? [],
    replays: dryRun.topicsToReplay.map(({ topic, offsets, isSelected }) => ({
      topic,
      // Null if it is not known until more logs are read.
      offsets,
      selected: isSelected,
      // Whether a running replica knows a transactional producer. Null if no replica was read.
      transactional: preflight?.transactional.get(topic) ?? null,
    })),
  }
}

function dryRunToJson({ totals, steps }: DryRun) {
  return {
    ...totalsToJson(totals),
    steps: steps.map(({ step, totals: own, effects }) => ({
      id: step.id,
      ...(step.action.kind === 'stop' && { outage: outageToJson(step.action.outage) }),
      ...totalsToJson(own),
      // `leader` is null if the best replica is known only once it has been read.
      leaders: effects.flatMap(({ topic, partition, leader, recovers }) =>
        recovers ? { topic, partition, leader } : [],
      ),
    })),
  }
}

/** The partitions that serve no clients, or refuse writes with acks=all, until the stopped broker returns. */
function outageToJson({ offline, unwritable, minIsrUnknown }: StopOutage) {
  return {
    offline: offline.map(topicPartitionOf),
    unwritable: unwritable.map(topicPartitionOf),
    minIsrUnknown: minIsrUnknown.map(topicPartitionOf),
  }
}

/** The numbers count offsets. They are lower bounds if `unknown`, `unread` or `lostEntirely` lists a partition. */
function totalsToJson({ truncated, committed, saved, lost, lostEntirely, unknown, unread }: Totals) {
  return {
    truncated,
    // Always a lower bound, since a high watermark lags.
    committed,
    saved,
    lost,
    lostEntirely: lostEntirely.map(topicPartitionOf),
    unknown: unknown.map(topicPartitionOf),
    // Further partitions that a start can truncate unread, although nothing shows that it will.
    unread: unread.map(topicPartitionOf),
  }
}

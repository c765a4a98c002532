import { findPartition } from '../../kafka/cluster/partition-map.js'
import { byTopicPartition, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import { startBlockersAssumingDisks } from '../steps/advise.js'
import { blockersText } from '../steps/start-text.js'
import type { LogDirChangedSinceLastRun } from '../steps/step.js'

/** The reasons not to start a broker that come from one partition. Other partitions may add further reasons. */
export interface StartCheck {
  readonly broker: number
  /** The disk with which the broker starts. On a new disk, its log of the partition is gone. */
  readonly disk: 'old' | 'new'
  /** One clause for each reason. Empty if this partition does not prevent the start. */
  readonly objections: readonly string[]
}

const EMPTIED: readonly LogDirChangedSinceLastRun[] = [{ path: null, disks: 'emptied' }]

/**
 * Checks the start of each stopped broker of an offline partition that will return. Each is checked with a new disk,
 * and also with its old disk if it may still have that.
 */
export function checkStarts(
  { reading, incident, verdicts, steps }: Assessment,
  partition: TopicPartition,
): StartCheck[] {
  const state = findPartition(reading.snapshot.partitions, partition)
  if (state === undefined) return []
  const alone = { ...reading, snapshot: { ...reading.snapshot, partitions: [state] } }
  const watched = incident.progress.partitions.filter((one) => byTopicPartition(one, partition) === 0)
  const record = { ...incident, progress: { ...incident.progress, partitions: watched } }
  const check = (
    broker: number,
    disk: StartCheck['disk'],
    changed: readonly LogDirChangedSinceLastRun[],
  ): StartCheck => {
    // A start that is ready gets no objection. The steps weigh all partitions, so their order overrules this one's.
    const isNext =
      changed.length === 0 &&
      steps.some((step) => step.kind === 'start' && step.state === 'ready' && step.broker === broker)
    return {
      broker,
      disk,
      objections: isNext ? [] : blockersText(startBlockersAssumingDisks(alone, record, broker, changed)),
    }
  }
  return (verdicts.of(partition)?.replicas ?? [])
    .filter(({ broker, returns }) => returns && reading.planning.brokers.get(broker) !== 'up')
    .flatMap(({ broker, fate }) =>
      fate === 'kept' || fate === 'unsure'
        ? [check(broker, 'old', []), check(broker, 'new', EMPTIED)]
        : [check(broker, 'new', [])],
    )
}

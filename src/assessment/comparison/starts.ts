import { findPartition } from '../../kafka/cluster/partition-map.js'
import { byTopicPartition, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import { startBlockersAssumingDisks } from '../steps/advise.js'
import { blockersText } from '../steps/start-text.js'
import type { LogDirChangedSinceLastRun } from '../steps/step.js'

/** What one partition says against the start of a broker. Other partitions may say more. */
export interface StartCheck {
  readonly broker: number
  /** new: its log of the partition is gone. */
  readonly disk: 'old' | 'new'
  /** One clause each. Empty: nothing. */
  readonly objections: readonly string[]
}

const EMPTIED: readonly LogDirChangedSinceLastRun[] = [{ path: null, disks: 'emptied' }]

/** For each stopped broker of an offline partition that will return: with its old disk, if it has that, and with a new one. */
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
    // The steps weigh all partitions, and may choose an order that this one alone would not.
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

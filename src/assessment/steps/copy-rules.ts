import type { CopyTarget } from '../../incident/state/progress.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { rangesLackedBy } from '../../kafka/replication/log-ranges.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { addTo } from '../../lib/groups.js'
import { nextStepTowardsStop } from './broker-rules.js'
import { type LogCopyOffer, logCopyOffers, pendingLogCopy } from './copy-offers.js'
import { saveRangesFromDisk } from './save-rules.js'
import type { CopiedLog, ProposedStep } from './step.js'
import type { World } from './world.js'

/**
 * The next step of a log copy, which replaces a surviving replica's log with a better one from a dead broker's disk. It
 * asks for the survivor's directories, stops that broker, saves what only it holds, and copies the logs. Every question
 * to the operator is a step of the kind 'declare'.
 */
export function copyLogs(world: World): ProposedStep | null {
  const open = pendingLogCopy(world)
  if (open === null) return askForTarget(world, logCopyOffers(world))
  const { target, offers } = open
  const partitions = offers.map(({ partition }) => partition)
  if (world.hosts.get(target.broker)?.state === 'up')
    return nextStepTowardsStop(world, target.broker, 'copy', partitions)
  return saveDisplaced(world, target.broker, offers) ?? copyStep(world, target, offers)
}

/** Asks which broker receives the logs. It suggests the one that can take the most, and in a tie one that is already stopped. */
function askForTarget({ hosts }: World, offers: readonly LogCopyOffer[]): ProposedStep | null {
  const byBroker = new Map<number, TopicPartition[]>()
  for (const { partition, targets } of offers)
    for (const { broker } of targets) addTo(byBroker, broker, partition.state)
  const isUp = (broker: number): number => Number(hosts.get(broker)?.state === 'up')
  const targets = [...byBroker]
    .map(([broker, partitions]) => ({ broker, partitions }))
    .sort((a, b) => b.partitions.length - a.partitions.length || isUp(a.broker) - isUp(b.broker) || a.broker - b.broker)
  const [first] = targets
  if (first === undefined) return null
  const sources = [...new Set(offers.map(({ source }) => source.broker))].sort((a, b) => a - b)
  return {
    action: { kind: 'declare', broker: first.broker, question: 'copy', logDir: null, copy: { sources, targets } },
    partitions: first.partitions,
  }
}

/**
 * Saves the target's records that the copied log lacks, unless they are saved or given up already (`secured`). They
 * stay on disk, but only saved records can be replayed. `held` is the log that a replica was last seen with. The target
 * is stopped, so its records can be saved only from its disk. Without access to that disk no save is proposed, except in
 * a forecast, which assumes the access.
 */
function saveDisplaced(world: World, broker: number, offers: readonly LogCopyOffer[]): ProposedStep | null {
  const wanted = offers.flatMap(({ partition, source: { held }, targets: [target] }) => {
    if (held === null || target?.held == null || (target.source !== 'disk' && !world.isForecast)) return []
    const ranges = withoutRanges(rangesLackedBy(held, target.held), partition.secured)
    return ranges.length === 0 ? [] : [{ partition, ranges }]
  })
  return wanted.length === 0 ? null : saveRangesFromDisk(world, broker, wanted)
}

function copyStep(
  { hosts }: World,
  { broker, dirs, folder }: CopyTarget,
  offers: readonly LogCopyOffer[],
): ProposedStep {
  const from = Math.min(...new Set(offers.map(({ source }) => source.broker)))
  const logs = offers.flatMap(({ partition: { state }, source, targets: [target] }): CopiedLog[] => {
    const { topic, topicId, partition } = state
    return source.broker !== from || source.held === null || target?.log == null
      ? []
      : [{ topic, topicId, partition, source: source.held, displaced: target.log }]
  })
  const gained = logs.map(({ source, displaced }) => distinctOffsets(rangesLackedBy(displaced, source)))
  return {
    action: {
      kind: 'copy',
      broker,
      dirs,
      from: { broker: from, mounts: hosts.get(from)?.disks.mounts ?? [] },
      logs,
      folder: folder ?? null,
      offsets: gained.reduce((sum, offsets) => sum + offsets, 0),
    },
    partitions: logs,
  }
}

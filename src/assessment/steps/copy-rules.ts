import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import type { CopyTarget } from '../../incident/record.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { addTo } from '../../lib/groups.js'
import { stopWhenReady } from './broker-rules.js'
import { type CopyOffer, copyOffers, openCopy } from './copy-offers.js'
import { saveFromMounts } from './save-rules.js'
import type { CopiedLog, ProposedStep } from './step.js'
import type { World } from './world.js'

/** Keeps the original offsets: asks for a surviving replica's directories, stops its broker, and copies the best logs there. */
export function copyLogs(world: World): ProposedStep | null {
  const open = openCopy(world)
  if (open === null) return askForTarget(world, copyOffers(world))
  const { target, offers } = open
  const cases = offers.map(({ partition }) => partition)
  if (world.hosts.get(target.broker)?.state === 'up') return stopWhenReady(world, target.broker, 'copy', cases)
  return saveDisplaced(world, target.broker, offers) ?? copyDraft(world, target, offers)
}

/** The broker that can take the most partitions comes first, and of equal ones one that is stopped already. */
function askForTarget({ hosts }: World, offers: readonly CopyOffer[]): ProposedStep | null {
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

/** The displaced log is kept whole, but only records in a salvage are produced again. */
function saveDisplaced(world: World, broker: number, offers: readonly CopyOffer[]): ProposedStep | null {
  const wanted = offers.flatMap(({ partition, source: { held }, targets: [target] }) => {
    if (held === null || target?.held == null || (target.source !== 'disk' && !world.isForecast)) return []
    const ranges = withoutRanges(missingFrom(held, rangesOf(target.held)), partition.secured)
    return ranges.length === 0 ? [] : [{ partition, ranges }]
  })
  return wanted.length === 0 ? null : saveFromMounts(world, broker, wanted)
}

function copyDraft({ hosts }: World, { broker, dirs, folder }: CopyTarget, offers: readonly CopyOffer[]): ProposedStep {
  const from = Math.min(...new Set(offers.map(({ source }) => source.broker)))
  const logs = offers.flatMap(({ partition: { state }, source, targets: [target] }): CopiedLog[] => {
    const { topic, topicId, partition } = state
    return source.broker !== from || source.held === null || target?.log == null
      ? []
      : [{ topic, topicId, partition, source: source.held, displaced: target.log }]
  })
  const gained = logs.map(({ source, displaced }) => distinctOffsets(missingFrom(displaced, rangesOf(source))))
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

import {
  type ClusterSnapshot,
  groupByTopic,
  type PartitionState,
  type TopicPartition,
} from '../../../kafka/cluster/snapshot.js'
import { brokerList } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { type Line, type Span, span } from '../../../views/layout/line.js'
import { factLines } from '../../../views/layout/sentence.js'
import type { AppView } from '../../app/screen.js'
import { barParts } from '../../components/progress-bar.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { FinishedRun } from '../../model/run-progress.js'

/** Columns. */
const BAR = 20

/** Once for each report and reading: every frame asks. */
const known = new WeakMap<
  FinishedRun['report'],
  { readonly of: readonly PartitionState[]; readonly after: AfterElection }
>()

/**
 * `Followers in sync  [####....]  18 of 26, not yet on 1 2`, and the same of preferred leaders: what the cluster does by itself after an election, as the
 * refreshes read it. Nothing before the first of them.
 */
export function afterLines(run: FinishedRun, { data, body, look }: AppView<ConsoleData>): Line[] {
  const { snapshot, fullReadAt } = data.watched
  if (snapshot === null || fullReadAt === null || fullReadAt <= run.endedAt) return []
  if (snapshot.clusterId !== run.plan.clusterId) return []
  const { partitions, followers, inSync, preferred, missingOn } = stateAfter(run, snapshot.partitions)
  if (partitions === 0) return []
  const line = (name: string, done: number, all: number, more: string): Line[] => {
    const bar = barParts(all === 0 ? 1 : done / all, BAR, look.glyphs, done > 0 ? 1 : 0)
    const picture = look.profile.screenReader || body.columns < 76 ? '' : `[${bar.done}${bar.left}]  `
    const count: Span = span(done === all ? 'ok' : 'warning', `${wholeNumber(done)} of ${wholeNumber(all)}`)
    return factLines([span('muted', `${name}  ${picture}`), count, ...(more === '' ? [] : [more])], body.columns, '')
  }
  return [
    ...line(
      'Followers in sync again',
      inSync,
      followers,
      missingOn.length === 0 ? '' : `, not yet on ${brokerList(missingOn)}`,
    ),
    ...line('Led by preferred leader', preferred, partitions, ''),
  ]
}

function stateAfter({ report }: FinishedRun, partitions: readonly PartitionState[]): AfterElection {
  const last = known.get(report)
  if (last?.of === partitions) return last.after
  const elected = report.outcome.filter(({ result }) => result === 'elected')
  const after = afterElection(elected, { partitions })
  known.set(report, { of: partitions, after })
  return after
}

/** How far partitions that were elected are back to what they were. */
interface AfterElection {
  /** Of those that were elected, partitions that are still there. */
  readonly partitions: number
  /** Their replicas, without the leaders. */
  readonly followers: number
  /** Followers that have cut what the leader lacks, and have copied the rest: they are in the ISR. */
  readonly inSync: number
  /** Partitions that the first replica of their assignment leads. */
  readonly preferred: number
  /** Brokers that hold a follower which is not in sync, ascending. */
  readonly missingOn: readonly number[]
}

/** In one pass over the cluster: there may be 100,000 of 200,000 partitions. */
export function afterElection(
  elected: readonly TopicPartition[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
): AfterElection {
  const wanted = new Map([...groupByTopic(elected)].map(([topic, of]) => [topic, new Set(of.map((p) => p.partition))]))
  const missingOn = new Set<number>()
  let [found, followers, inSync, preferred] = [0, 0, 0, 0]
  for (const { topic, partition, leader, replicas, isr } of partitions) {
    if (wanted.get(topic)?.has(partition) !== true) continue
    found += 1
    if (leader === replicas[0]) preferred += 1
    for (const broker of replicas) {
      if (broker === leader) continue
      followers += 1
      if (isr.includes(broker)) inSync += 1
      else missingOn.add(broker)
    }
  }
  return { partitions: found, followers, inSync, preferred, missingOn: [...missingOn].sort((a, b) => a - b) }
}

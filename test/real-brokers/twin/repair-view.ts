import { basename } from 'node:path'
import type { Assessment } from '../../../src/assessment/assessment.js'
import { returnProgress } from '../../../src/assessment/repair/progress.js'
import { NOTHING_SEEN, type SeenCluster } from '../../../src/incident/state/seen-placements.js'
import { partitionName, type TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import type { ClusterStore } from '../../../src/lib/files/cluster-store.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { memoryPorts } from '../../assessment/repair/memory-ports.js'
import { withOurCluster } from './observe.js'

/** What `repair` says of a broker's log directory, and of the broker's return. Paths by their last part; what may differ between two right clusters is left out. */
export type RepairView = ReturnType<typeof viewOf>

/** What was seen before, kept as the state folder keeps it: one for each of the two clusters. */
export class Memory implements ClusterStore<SeenCluster> {
  #seen: SeenCluster = NOTHING_SEEN
  /** What is read meanwhile is forgotten: the same can be read again and again. */
  frozen = false

  async load(): Promise<SeenCluster> {
    return this.#seen
  }

  async update(_clusterId: string, change: (kept: SeenCluster) => SeenCluster): Promise<SeenCluster> {
    const seen = change(this.#seen)
    if (!this.frozen) this.#seen = seen
    return seen
  }
}

export interface ViewTarget {
  readonly broker: number
  readonly path: string
  /** Those of the scenario: real brokers have others, of scenarios before. */
  readonly topics: ReadonlySet<string>
}

/** Reads a directory's repair through our own layers from whatever runs at these ports. */
export function readView(ports: readonly number[], target: ViewTarget, placements: Memory): Promise<RepairView> {
  const options = { durationMs: 10_000, directories: { broker: target.broker } }
  return withOurCluster(ports, async (cluster) =>
    viewOf(await readAssessment(cluster, { ...memoryPorts(), directories: placements }, options), target),
  )
}

function viewOf(assessment: Assessment, { broker, path, topics }: ViewTarget) {
  const own = <T extends TopicPartition>(list: readonly T[]) => list.filter(({ topic }) => topics.has(topic))
  const directories = assessment.reading.directories!.all
  const held = directories.find((directory) => directory.path === path)?.held
  const { brokerState, behind } = returnProgress(assessment, broker, null)
  return {
    brokerState,
    directories: Object.fromEntries(directories.map(({ path, standing }) => [basename(path ?? '?'), standing.kind])),
    madeAnew: directories.flatMap(({ path, madeAnew }) =>
      own(madeAnew).map((one) => `${partitionName(one)} from ${basename(one.from)} in ${basename(path ?? '?')}`),
    ),
    held: held && {
      source: held.source,
      exact: held.exact,
      partitions: own(held.partitions).map(partitionName).sort(),
    },
    behind: own(behind).map(partitionName),
    leaderless: own(behind).flatMap((one) => (one.hasLeader ? [] : partitionName(one))),
  }
}

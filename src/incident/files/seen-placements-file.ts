import { z } from 'zod'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import { nodeClusterStore, type Stored, type StoredFormat } from '../../lib/files/node-cluster-store.js'
import { isoTime } from '../../lib/iso-time.js'
import { runAtOnce, runInSlices, sharedSlices } from '../../lib/slices.js'
import { NOTHING_SEEN, type SeenCluster, type SeenDirectory, type SeenReplica } from '../state/seen-placements.js'

// The file that remembers which replicas each log directory of a cluster held, since a failed directory reports none.
// Replicas are grouped by topic to keep the file small.

const PLACEMENTS_FORMAT = 1

const number = z.int().min(0).nullable()
const replicas = z.array(
  z.object({
    topic: z.string(),
    topicId: z.string().nullable(),
    /** Each tuple is the partition, its size in bytes and its log end offset. */
    partitions: z.array(z.tuple([z.int().min(0), number, number])),
  }),
)
const at = isoTime
const contents = z.object({
  placementsVersion: z.literal(PLACEMENTS_FORMAT),
  clusterId: z.string(),
  brokers: z.array(
    z.object({
      broker: z.int().min(0),
      seenAt: at,
      logDirs: z.array(z.string()),
      metadataLogDir: z.string().nullable(),
      processRoles: z.array(z.string()),
    }),
  ),
  /** Parsed one by one, so that up to 300,000 replicas do not freeze the console. */
  directories: z.array(z.unknown()),
})
const directory = z.object({
  broker: z.int().min(0),
  path: z.string(),
  seenAt: at,
  replicas: replicas.nullable(),
  lost: z.object({ since: at, exact: z.boolean(), replicas }).nullable(),
  /** Absent in files of earlier versions. */
  room: z.object({ totalBytes: z.int().min(0), usableBytes: z.int().min(0) }).exactOptional(),
})

export function seenPlacementsText(clusterId: string, seen: SeenCluster): string {
  return [...seenPlacementsPieces(clusterId, seen)].join('')
}

/** The file's text in pieces, one for each directory. */
function* seenPlacementsPieces(clusterId: string, seen: SeenCluster): Generator<string, void> {
  const brokers: z.input<typeof contents>['brokers'] = seen.brokers.map((one) => ({
    ...one,
    seenAt: one.seenAt.toISOString(),
    logDirs: [...one.logDirs],
    processRoles: [...one.processRoles],
  }))
  const head = JSON.stringify({ placementsVersion: PLACEMENTS_FORMAT, clusterId, brokers })
  yield `${head.slice(0, -1)},"directories":[`
  let between = ''
  for (const { broker, path, seenAt, replicas: held, lost, room } of seen.directories) {
    const one: z.input<typeof directory> = {
      broker,
      path,
      seenAt: seenAt.toISOString(),
      replicas: held === null ? null : byTopic(held),
      lost:
        lost === null ? null : { since: lost.since.toISOString(), exact: lost.exact, replicas: byTopic(lost.replicas) },
      ...(room == null ? {} : { room }),
    }
    yield between + JSON.stringify(one)
    between = ','
  }
  yield ']}\n'
}

/** Parses the file. Returns null if it is invalid, or belongs to another cluster. */
export function seenPlacementsOf(bytes: Uint8Array, clusterId: string): SeenCluster | null {
  const stored = runAtOnce(seenPlacementsIn(bytes))
  return stored?.clusterId === clusterId ? stored.value : null
}

/** Parses the file, and yields before each directory so that the caller can pause. */
function* seenPlacementsIn(bytes: Uint8Array): Generator<void, Stored<SeenCluster> | null> {
  let value: unknown
  try {
    value = JSON.parse(new TextDecoder().decode(bytes))
  } catch {
    return null
  }
  const parsed = contents.safeParse(value)
  if (!parsed.success) return null
  const directories: SeenDirectory[] = []
  for (const one of parsed.data.directories) {
    yield
    const read = directory.safeParse(one)
    if (!read.success) return null
    const { broker, path, seenAt, replicas: held, lost, room } = read.data
    directories.push({
      broker,
      path,
      seenAt: new Date(seenAt),
      replicas: held === null ? null : flat(held),
      lost: lost === null ? null : { since: new Date(lost.since), exact: lost.exact, replicas: flat(lost.replicas) },
      ...(room === undefined ? {} : { room }),
    })
  }
  const brokers = parsed.data.brokers.map((one) => ({ ...one, seenAt: new Date(one.seenAt) }))
  return { clusterId: parsed.data.clusterId, value: { brokers, directories } }
}

function byTopic(list: readonly SeenReplica[]): z.input<typeof replicas> {
  const topics = new Map<string, z.input<typeof replicas>[number]>()
  for (const { topic, topicId, partition, sizeBytes, logEndOffset } of list) {
    const key = `${topic} ${topicId}`
    const entry = topics.get(key) ?? { topic, topicId, partitions: [] }
    topics.set(key, entry)
    entry.partitions.push([partition, sizeBytes, logEndOffset])
  }
  return [...topics.values()]
}

function flat(topics: z.output<typeof replicas>): SeenReplica[] {
  return topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(([partition, sizeBytes, logEndOffset]) => ({ topic, topicId, partition, sizeBytes, logEndOffset })),
  )
}

const FORMAT: StoredFormat<SeenCluster> = {
  prefix: 'seen-placements-',
  version: { key: 'placementsVersion', newest: PLACEMENTS_FORMAT },
  nothing: NOTHING_SEEN,
  parse: (bytes) => runInSlices(seenPlacementsIn(bytes), sharedSlices),
  text: seenPlacementsPieces,
}

/** Stores the `directories` part of each cluster's incident state, in `seen-placements-<cluster>.json`. */
export function nodeDirectoriesStore(folder: string): ClusterStore<SeenCluster> {
  return nodeClusterStore(folder, FORMAT)
}

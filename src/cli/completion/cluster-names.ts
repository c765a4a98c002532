import { dirname } from 'node:path'
import { connectCluster } from '../../kafka/cluster/connect.js'
import { sessionOptions } from '../../kafka/cluster/session-options.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'
import { resolveConnection } from '../../kafka/config/resolve-connection.js'
import { inStateFolder } from '../../kafka/config/state-folder.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { answeredWithin } from '../../lib/deadline.js'
import { readIfThere, replaceFile } from '../../lib/files/cluster-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { parseJson } from '../../lib/json.js'

/** The broker ids and topics that shell completion offers. They are cached in a file between presses of Tab. */
export interface ClusterNames {
  /** The bootstrap servers, which identify the cached cluster: `a:9092,b:9092`. */
  readonly servers: string
  /** When the names were read, in milliseconds since 1970. */
  readonly readAt: number
  readonly brokers: readonly number[]
  /** By topic: how many partitions it has, and which of them have no leader. */
  readonly topics: Readonly<Record<string, { readonly partitions: number; readonly offline: readonly number[] }>>
}

/** The user is waiting at the prompt, so after this time the cached names are offered, or none. */
const TIME_LIMIT_MS = 1_500
/** Cached names younger than this are offered without asking the cluster. */
const FRESH_MS = 30_000

/**
 * Returns the names of the cluster that the `given` options select, from the cache or from the cluster itself. If the
 * options select no cluster, returns the cached names of the last one. Returns null if no names are known.
 * @throws if the connection options are invalid
 */
export async function clusterNames(given: ReadonlyMap<string, readonly string[]>): Promise<ClusterNames | null> {
  const file = inStateFolder('names.json')
  const cached = await readNames(file)
  const last = (option: string) => given.get(option)?.at(-1)
  const [bootstrapServer, commandConfigFile, profile] = ['--bootstrap-server', '--command-config', '--profile'].map(
    last,
  )
  if (bootstrapServer === undefined && commandConfigFile === undefined && profile === undefined) return cached
  const { settings } = await resolveConnection({
    brokerEndpoints: given.get('--broker-endpoint') ?? [],
    readOnly: true,
    requestTimeoutMs: TIME_LIMIT_MS,
    ...(bootstrapServer === undefined ? {} : { bootstrapServer }),
    ...(commandConfigFile === undefined ? {} : { commandConfigFile }),
    ...(profile === undefined ? {} : { profile }),
  })
  const servers = settings.bootstrapServers.map(formatAddress).join()
  const known = cached?.servers === servers ? cached : null
  if (known !== null && Date.now() - known.readAt < FRESH_MS) return known
  const reading = connectCluster(sessionOptions(settings)).then((cluster) =>
    // With these options, the snapshot costs only one Metadata request.
    cluster.within(TIME_LIMIT_MS).snapshot({ logDirs: false, elr: false, configs: false, quorum: false }),
  )
  const snapshot = await answeredWithin(TIME_LIMIT_MS, reading)
  if (snapshot === null) return known
  const names = namesOf(servers, snapshot)
  makeFolder(dirname(file))
  await replaceFile(file, JSON.stringify(names)).catch(() => {})
  return names
}

function namesOf(servers: string, { brokers, partitions, readAt }: ClusterSnapshot): ClusterNames {
  const topics = new Map<string, { partitions: number; offline: number[] }>()
  for (const { topic, partition, leader } of partitions) {
    // These names go to a shell, so a name that Kafka would not allow is dropped.
    if (!isTopicName(topic)) continue
    const names = topics.get(topic) ?? { partitions: 0, offline: [] }
    topics.set(topic, names)
    names.partitions = Math.max(names.partitions, partition + 1)
    if (leader === null) names.offline.push(partition)
  }
  return {
    servers,
    readAt: readAt.getTime(),
    brokers: brokers.map(({ id }) => id),
    topics: Object.fromEntries(topics),
  }
}

/** Reads the cache. Only this program writes it, so its shape is not checked. An unreadable file is a cache miss. */
async function readNames(file: string): Promise<ClusterNames | null> {
  const bytes = await readIfThere(file).catch(() => null)
  return (parseJson(String(bytes)) as ClusterNames | undefined) ?? null
}

/** If more partitions than this match, their topics are offered instead. */
const MAX_PARTITIONS = 200

/**
 * Returns the partition names that start with `prefix`. Offline partitions are preferred: others are returned only if
 * no offline one matches. Too many matches in several topics are shortened to their topics, such as `orders-`.
 */
export function partitionNames({ topics }: Pick<ClusterNames, 'topics'>, prefix: string): string[] {
  const matching = (numbers: (topic: ClusterNames['topics'][string]) => Iterable<number>) =>
    Object.entries(topics)
      // The prefix `orders-1` matches partitions of the topic `orders`, and of the topic `orders-1`.
      .filter(([topic]) => topic.startsWith(prefix) || prefix.startsWith(`${topic}-`))
      .flatMap(([topic, of]) => {
        const names = Array.from(numbers(of), (partition) => `${topic}-${partition}`).filter((name) =>
          name.startsWith(prefix),
        )
        return names.length === 0 ? [] : [{ topic, names }]
      })
  const offline = matching(({ offline }) => offline)
  const found = offline.length > 0 ? offline : matching(({ partitions }) => Array(partitions).keys())
  const all = found.flatMap(({ names }) => names)
  return found.length === 1 || all.length <= MAX_PARTITIONS ? all : found.map(({ topic }) => `${topic}-`)
}

import { dirname } from 'node:path'
import { connectCluster } from '../../kafka/cluster/connect.js'
import { sessionOptions } from '../../kafka/cluster/session-options.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'
import { endpointText } from '../../kafka/config/endpoint.js'
import { resolveConnection } from '../../kafka/config/resolve-connection.js'
import { inStateFolder } from '../../kafka/config/state-folder.js'
import { answeredWithin } from '../../lib/deadline.js'
import { readIfThere, replaceFile } from '../../lib/files/cluster-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { parseJson } from '../../lib/json.js'

/** Names of a cluster that a shell can offer. Kept in a file from one press of the tab key to the next. */
export interface ClusterNames {
  /** As the connection names them: `a:9092,b:9092`. */
  readonly servers: string
  /** ms since 1970 */
  readonly readAt: number
  readonly brokers: readonly number[]
  /** By topic: how many partitions it has, and which of them have no leader. */
  readonly topics: Readonly<Record<string, { readonly partitions: number; readonly offline: readonly number[] }>>
}

/** Someone waits for the cursor: after this time older names are offered, or none. ms */
const TIME_LIMIT_MS = 1_500
/** Names of this age are offered without asking the cluster. ms */
const FRESH_MS = 30_000

/**
 * The names of the cluster that these options name, from the file or from the cluster; of the last one that was asked where they name none.
 * @throws whatever is wrong with the options; null: unknown
 */
export async function clusterNames(given: ReadonlyMap<string, readonly string[]>): Promise<ClusterNames | null> {
  const file = inStateFolder('names.json')
  const kept = await readNames(file)
  const last = (option: string) => given.get(option)?.at(-1)
  const [bootstrapServer, commandConfigFile, profile] = ['--bootstrap-server', '--command-config', '--profile'].map(
    last,
  )
  if (bootstrapServer === undefined && commandConfigFile === undefined && profile === undefined) return kept
  const { settings } = await resolveConnection({
    brokerEndpoints: given.get('--broker-endpoint') ?? [],
    readOnly: true,
    requestTimeoutMs: TIME_LIMIT_MS,
    ...(bootstrapServer === undefined ? {} : { bootstrapServer }),
    ...(commandConfigFile === undefined ? {} : { commandConfigFile }),
    ...(profile === undefined ? {} : { profile }),
  })
  const servers = settings.bootstrapServers.map(endpointText).join()
  const known = kept?.servers === servers ? kept : null
  if (known !== null && Date.now() - known.readAt < FRESH_MS) return known
  const reading = connectCluster(sessionOptions(settings)).then((cluster) =>
    // Metadata alone: one request.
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
    // Whatever a server answers goes to a shell.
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

/** This program alone writes it: what cannot be read counts as nothing. */
async function readNames(file: string): Promise<ClusterNames | null> {
  const bytes = await readIfThere(file).catch(() => null)
  return (parseJson(String(bytes)) as ClusterNames | undefined) ?? null
}

/** More of them are not offered one by one, but as their topics. */
const MOST_PARTITIONS = 200

/**
 * Partitions that begin like this, those without a leader first: others are offered where none of them fits. Where they are many, their topics
 * with a dash.
 */
export function partitionNames({ topics }: Pick<ClusterNames, 'topics'>, begun: string): string[] {
  const matching = (numbers: (topic: ClusterNames['topics'][string]) => Iterable<number>) =>
    Object.entries(topics)
      // `orders-1` begins partitions of `orders`, and of `orders-1`.
      .filter(([topic]) => topic.startsWith(begun) || begun.startsWith(`${topic}-`))
      .flatMap(([topic, of]) => {
        const names = Array.from(numbers(of), (partition) => `${topic}-${partition}`).filter((name) =>
          name.startsWith(begun),
        )
        return names.length === 0 ? [] : [{ topic, names }]
      })
  const offline = matching(({ offline }) => offline)
  const found = offline.length > 0 ? offline : matching(({ partitions }) => Array(partitions).keys())
  const all = found.flatMap(({ names }) => names)
  return found.length === 1 || all.length <= MOST_PARTITIONS ? all : found.map(({ topic }) => `${topic}-`)
}

import type { Personality } from '../model/cluster.js'
import type { Api } from './handlers/api.js'
import { type AdvertisedVersion, apiVersions, describeCluster, describeQuorum } from './handlers/cluster.js'
import { describeConfigs, incrementalAlterConfigs } from './handlers/configs.js'
import { listGroups, offsetCommit, offsetFetch } from './handlers/consumer-groups.js'
import { alterConfigsIfActive, describeControllers, describeOwnQuorum } from './handlers/controller.js'
import { deleteRecords } from './handlers/delete-records.js'
import { fetch } from './handlers/fetch.js'
import { listOffsets } from './handlers/list-offsets.js'
import { describeLogDirs } from './handlers/log-dirs.js'
import { metadata } from './handlers/metadata.js'
import { fetchMetadataLog, fetchSnapshot } from './handlers/metadata-log.js'
import { initProducerId, produce } from './handlers/produce.js'
import { getReplicaLogInfo } from './handlers/replica-log-info.js'
import { describeShareGroupOffsets } from './handlers/share-groups.js'
import { describeTopicPartitions } from './handlers/topic-partitions.js'
import { describeProducers, describeTransactions, listTransactions, writeTxnMarkers } from './handlers/transactions.js'
import {
  alterPartitionReassignments,
  electLeaders,
  listPartitionReassignments,
  unregisterBroker,
} from './handlers/writes.js'

const FIRST_KIP_1275_VERSION = 3

/**
 * API keys that 4.4.0 advertises and the simulator does not serve. Kafka's development branch once had
 * GetReplicaLogInfo at key 93. A broker closes the connection if the body does not match the key's request.
 */
const ADVERTISED_ONLY: ReadonlyMap<number, string> = new Map([
  [93, 'StreamsGroupTopologyDescriptionUpdate'],
  [94, 'UnregisterController'],
])

/** The requests that a controller sends to brokers in ZooKeeper mode. Simulated brokers only advertise them. */
const CONTROL_REQUESTS: ReadonlyMap<number, string> = new Map([
  [4, 'LeaderAndIsr'],
  [5, 'StopReplica'],
  [6, 'UpdateMetadata'],
])

/** The first API key that no release uses. */
const MOVED_LOG_INFO_KEY = 95

const SHARED: readonly Api[] = [
  produce,
  fetch,
  listOffsets,
  metadata,
  apiVersions((cluster) => apisOf(cluster.personality).advertised),
  describeConfigs,
  describeLogDirs,
  incrementalAlterConfigs,
  alterPartitionReassignments,
  listPartitionReassignments,
  describeQuorum,
  describeCluster,
  describeTopicPartitions,
  initProducerId,
  listGroups,
  offsetCommit,
  offsetFetch,
  describeShareGroupOffsets,
  describeProducers,
  listTransactions,
  describeTransactions,
  deleteRecords,
  writeTxnMarkers,
  unregisterBroker,
]

/** The APIs that the brokers of one `Personality` serve and advertise. */
export interface ApiTable {
  readonly served: ReadonlyMap<number, Api>
  readonly advertised: readonly AdvertisedVersion[]
  /** The names of the APIs that are advertised but not served. */
  readonly unserved: ReadonlyMap<number, string>
}

function tableOf(apis: readonly Api[], unserved: ReadonlyMap<number, string>): ApiTable {
  const served = new Map(apis.map((one) => [one.rpc.apiKey, one]))
  const advertised = [
    ...apis.map(({ rpc, versions }) => ({ apiKey: rpc.apiKey, minVersion: versions[0], maxVersion: versions[1] })),
    ...[...unserved.keys()].map((apiKey) => ({ apiKey, minVersion: 0, maxVersion: 0 })),
  ].sort((a, b) => a.apiKey - b.apiKey)
  return { served, advertised, unserved }
}

const STOCK: readonly Api[] = [...SHARED, { ...electLeaders, versions: [0, FIRST_KIP_1275_VERSION - 1] }]

/** The APIs of Kafka 3.9 in ZooKeeper mode, which has no quorum, ELR, fenced brokers or share groups. */
function inZookeeperMode(apis: readonly Api[]): Api[] {
  const newest = new Map([
    [metadata, 12],
    [describeCluster, 1],
    [alterPartitionReassignments, 0],
  ])
  return apis
    .filter(
      (one) => ![describeQuorum, describeTopicPartitions, describeShareGroupOffsets, unregisterBroker].includes(one),
    )
    .map((one) => ({ ...one, versions: [one.versions[0], newest.get(one) ?? one.versions[1]] }))
}

const TABLES: Readonly<Record<Personality, ApiTable>> = {
  stock: tableOf(STOCK, ADVERTISED_ONLY),
  zookeeper: tableOf(inZookeeperMode(STOCK), CONTROL_REQUESTS),
  kip1275: tableOf([...SHARED, electLeaders, getReplicaLogInfo], new Map()),
  kip1275Moved: tableOf(
    [...SHARED, electLeaders, { ...getReplicaLogInfo, rpc: { ...getReplicaLogInfo.rpc, apiKey: MOVED_LOG_INFO_KEY } }],
    ADVERTISED_ONLY,
  ),
}

/** The APIs that a controller's listener serves. */
export const CONTROLLER_APIS: ApiTable = tableOf(
  [
    apiVersions(() => CONTROLLER_APIS.advertised),
    describeControllers,
    describeOwnQuorum,
    describeConfigs,
    alterConfigsIfActive,
    fetchMetadataLog,
    fetchSnapshot,
  ],
  new Map(),
)

export function apisOf(personality: Personality): ApiTable {
  return TABLES[personality]
}

/** The API key at which these brokers serve GetReplicaLogInfo, or null if they do not serve it. */
export function replicaLogInfoKey(personality: Personality): number | null {
  const { served } = apisOf(personality)
  return [...served].find(([, { rpc }]) => rpc.name === getReplicaLogInfo.rpc.name)?.[0] ?? null
}

/** The API's name for the request log. Clients may send any key, including unknown ones. */
export function apiName({ served, unserved }: ApiTable, apiKey: number): string {
  return served.get(apiKey)?.rpc.name ?? unserved.get(apiKey) ?? `api key ${apiKey}`
}

/** The API names that a scenario's fault may use. */
export const SERVED_API_NAMES: ReadonlySet<string> = new Set(
  [...TABLES.kip1275.served.values()].map(({ rpc }) => rpc.name).sort(),
)

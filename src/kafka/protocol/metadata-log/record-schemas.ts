import {
  array,
  arrayOf,
  bool,
  brokerIds,
  type Fields,
  type InputOf,
  int8,
  int16,
  int32,
  int64,
  nullable,
  type OutputOf,
  since,
  string,
  tagged,
  uint16,
  uuid,
} from '../schema/types.js'

/** One type of metadata record. Every version is flexible (KIP-482). */
export interface RecordSchema {
  readonly apiKey: number
  /** Versions from 0 to this one are known. */
  readonly newest: number
  readonly fields: Fields
}

/** The value of PartitionChange.leader in a change that keeps the leader and its epoch. */
export const LEADER_UNCHANGED = -2

const changedIds = nullable(brokerIds)

/** The records that decide brokers, topics and partitions, by Kafka's name without "Record". */
export const RECORD_SCHEMAS = {
  RegisterBroker: {
    apiKey: 0,
    newest: 4,
    fields: {
      brokerId: int32,
      isMigratingZkBroker: since(2, bool, false),
      incarnationId: uuid,
      brokerEpoch: int64,
      endPoints: arrayOf({ name: string, host: string, port: uint16, securityProtocol: int16 }),
      features: arrayOf({ name: string, minSupportedVersion: int16, maxSupportedVersion: int16 }),
      rack: nullable(string),
      fenced: bool,
      inControlledShutdown: since(1, bool, false),
      logDirs: tagged(0, 3, array(uuid), []),
      cordonedLogDirs: tagged(1, 4, nullable(array(uuid)), null),
    },
  },
  UnregisterBroker: { apiKey: 1, newest: 0, fields: { brokerId: int32, brokerEpoch: int64 } },
  Topic: { apiKey: 2, newest: 0, fields: { name: string, topicId: uuid } },
  Partition: {
    apiKey: 3,
    newest: 2,
    fields: {
      partitionId: int32,
      topicId: uuid,
      replicas: brokerIds,
      isr: brokerIds,
      removingReplicas: brokerIds,
      addingReplicas: brokerIds,
      leader: int32,
      leaderRecoveryState: tagged(0, 0, int8, 0),
      leaderEpoch: int32,
      partitionEpoch: int32,
      directories: since(1, array(uuid), []),
      eligibleLeaderReplicas: tagged(1, 2, changedIds, null),
      lastKnownElr: tagged(2, 2, changedIds, null),
    },
  },
  Config: {
    apiKey: 4,
    newest: 0,
    fields: { resourceType: int8, resourceName: string, name: string, value: nullable(string) },
  },
  /** A null field is unchanged. */
  PartitionChange: {
    apiKey: 5,
    newest: 2,
    fields: {
      partitionId: int32,
      topicId: uuid,
      isr: tagged(0, 0, changedIds, null),
      leader: tagged(1, 0, int32, LEADER_UNCHANGED),
      replicas: tagged(2, 0, changedIds, null),
      removingReplicas: tagged(3, 0, changedIds, null),
      addingReplicas: tagged(4, 0, changedIds, null),
      leaderRecoveryState: tagged(5, 0, int8, -1),
      directories: tagged(8, 1, nullable(array(uuid)), null),
      eligibleLeaderReplicas: tagged(6, 2, changedIds, null),
      lastKnownElr: tagged(7, 2, changedIds, null),
    },
  },
  FenceBroker: { apiKey: 7, newest: 0, fields: { id: int32, epoch: int64 } },
  UnfenceBroker: { apiKey: 8, newest: 0, fields: { id: int32, epoch: int64 } },
  RemoveTopic: { apiKey: 9, newest: 0, fields: { topicId: uuid } },
  FeatureLevel: { apiKey: 12, newest: 0, fields: { name: string, featureLevel: int16 } },
  BrokerRegistrationChange: {
    apiKey: 17,
    newest: 3,
    fields: {
      brokerId: int32,
      brokerEpoch: int64,
      /** 1 fenced, -1 unfenced, 0 unchanged. */
      fenced: tagged(0, 0, int8, 0),
      inControlledShutdown: tagged(1, 1, int8, 0),
      /** The directories that are still online. An empty list means no change. */
      logDirs: tagged(2, 2, array(uuid), []),
      cordonedLogDirs: tagged(3, 3, nullable(array(uuid)), null),
    },
  },
  BeginTransaction: { apiKey: 23, newest: 0, fields: { name: tagged(0, 0, nullable(string), null) } },
  EndTransaction: { apiKey: 24, newest: 0, fields: {} },
  AbortTransaction: { apiKey: 25, newest: 0, fields: { reason: tagged(0, 0, nullable(string), null) } },
  /** An empty name stands for every topic. */
  ClearElr: { apiKey: 28, newest: 0, fields: { topicName: string } },
} as const satisfies Record<string, RecordSchema>

/** Types that change no broker, topic or partition, by api key. They are never decoded: some hold credentials. */
export const SKIPPED_RECORDS: ReadonlyMap<number, string> = new Map([
  [10, 'DelegationToken'],
  [11, 'UserScramCredential'],
  [14, 'ClientQuota'],
  [15, 'ProducerIds'],
  [18, 'AccessControlEntry'],
  [19, 'RemoveAccessControlEntry'],
  [20, 'NoOp'],
  [21, 'ZkMigrationState'],
  [22, 'RemoveUserScramCredential'],
  [26, 'RemoveDelegationToken'],
  [27, 'RegisterController'],
  [29, 'UnregisterController'],
])

export type RecordType = keyof typeof RECORD_SCHEMAS
export type RecordData<Type extends RecordType> = OutputOf<(typeof RECORD_SCHEMAS)[Type]['fields']>
export type RecordInput<Type extends RecordType> = InputOf<(typeof RECORD_SCHEMAS)[Type]['fields']>

/** A decoded record. */
export type MetadataRecord = {
  [Type in RecordType]: { readonly type: Type; readonly data: RecordData<Type> }
}[RecordType]

/** A metadata snapshot and the log after it, decoded. Times are ms since 1970. */
export interface DecodedMetadataLog {
  /** Null if the log goes back to the cluster's creation. */
  readonly snapshot: { readonly at: number; readonly records: Iterable<MetadataRecord> } | null
  readonly log: Iterable<{ readonly at: number; readonly record: MetadataRecord }>
}

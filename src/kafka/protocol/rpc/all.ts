import type { AnyRpc } from '../schema/rpc.js'
import { AlterPartitionReassignments } from './alter-partition-reassignments.js'
import { ApiVersions } from './api-versions.js'
import { DeleteRecords } from './delete-records.js'
import { DescribeCluster } from './describe-cluster.js'
import { DescribeConfigs } from './describe-configs.js'
import { DescribeLogDirs } from './describe-log-dirs.js'
import { DescribeProducers } from './describe-producers.js'
import { DescribeQuorum } from './describe-quorum.js'
import { DescribeShareGroupOffsets } from './describe-share-group-offsets.js'
import { DescribeTopicPartitions } from './describe-topic-partitions.js'
import { DescribeTransactions } from './describe-transactions.js'
import { ElectLeaders } from './elect-leaders.js'
import { FetchRecords } from './fetch.js'
import { GetReplicaLogInfo } from './get-replica-log-info.js'
import { IncrementalAlterConfigs } from './incremental-alter-configs.js'
import { InitProducerId } from './init-producer-id.js'
import { ListGroups } from './list-groups.js'
import { ListOffsets } from './list-offsets.js'
import { ListPartitionReassignments } from './list-partition-reassignments.js'
import { ListTransactions } from './list-transactions.js'
import { Metadata } from './metadata.js'
import { OffsetCommit } from './offset-commit.js'
import { OffsetFetch } from './offset-fetch.js'
import { Produce } from './produce.js'
import { AddRaftVoter, RemoveRaftVoter } from './raft-voters.js'
import { UnregisterBroker } from './unregister-broker.js'
import { WriteTxnMarkers } from './write-txn-markers.js'

/** The RPCs of brokers that this program has a schema for. A broker's capabilities list its versions of each. */
export const ALL_RPCS: readonly AnyRpc[] = [
  AddRaftVoter,
  AlterPartitionReassignments,
  ApiVersions,
  DeleteRecords,
  DescribeCluster,
  DescribeConfigs,
  DescribeLogDirs,
  DescribeProducers,
  DescribeQuorum,
  DescribeShareGroupOffsets,
  DescribeTopicPartitions,
  DescribeTransactions,
  ElectLeaders,
  FetchRecords,
  GetReplicaLogInfo,
  IncrementalAlterConfigs,
  InitProducerId,
  ListGroups,
  ListOffsets,
  ListPartitionReassignments,
  ListTransactions,
  Metadata,
  OffsetCommit,
  OffsetFetch,
  Produce,
  RemoveRaftVoter,
  UnregisterBroker,
  WriteTxnMarkers,
]

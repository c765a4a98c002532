import type { Disks } from '../../hosts/disks.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'

/** A broker and its log directories, on this machine or on its host. */
export interface BrokerDirs {
  readonly broker: number
  readonly dirs: readonly string[]
}

export interface PartitionToCopy extends TopicPartition {
  /** Null if the cluster reports no topic id. */
  readonly topicId: string | null
  /** The logs as the caller last saw them. A partition whose logs differ now is refused. */
  readonly source: ReplicaLog
  readonly target: ReplicaLog
  /** Whether the topic is compacted. Unless this or the source's disk says so, a gap in the offsets is damage. */
  readonly isCompacted?: boolean
}

/**
 * A request to replace the target broker's logs with the source broker's, while both are stopped. The replaced logs are
 * called displaced, and are kept for an undo.
 */
export interface CopyRequest {
  readonly clusterId: string
  readonly source: BrokerDirs
  readonly target: BrokerDirs
  readonly partitions: readonly PartitionToCopy[]
  /** The folder for the journal and the displaced logs. It must be new, empty, or from an earlier run of this copy. */
  readonly folder: string
  /** By default, only this machine's disks are reached. */
  readonly disks?: Disks
}

export interface CopyOptions {
  /** Called after a copy has passed its checks, before its first change. If it rejects, nothing is changed. */
  readonly onChecked?: () => Promise<unknown>
  /** Stops before the next exchange of logs; an exchange that has begun is finished. */
  readonly stop?: AbortSignal
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void
  readonly now?: () => Date
}

export interface PartitionCheck extends TopicPartition {
  /** Why the partition is refused, in one line, or null. Verifying its batches can still refuse it later. */
  readonly refusal: string | null
  /** The bytes to write into the target's log directory. */
  readonly bytes: number
  /** The bytes to move out of the target's log directory. */
  readonly displacedBytes: number
}

/** The needed and the free space of one file system that the copy writes to. */
export interface Space {
  /** A log directory or the copy's folder, by which messages name the file system. */
  readonly path: string
  readonly neededBytes: number
  readonly freeBytes: number
}

/** The preview of a copy or an undo. Its totals leave refused partitions out. */
export interface CopyCheck {
  readonly clusterId: string
  readonly target: BrokerDirs
  readonly bytes: number
  readonly displacedBytes: number
  /** The bytes to write and read back: `bytes`, plus the displaced logs that must leave their file system. */
  readonly writtenBytes: number
  /** The folders beside the log directories that get displaced logs. */
  readonly keptIn: readonly string[]
  /** Whether an interrupted run still holds the target down. The next run releases it, which may lift refusals. */
  readonly isHeld: boolean
  readonly space: readonly Space[]
  readonly partitions: readonly PartitionCheck[]
}

/**
 * `refused` and `notReached`: this run left the partition as it was.
 * `unfinished`: a write failed during the exchange. One of the two logs is in place, whole; run again, or undo.
 */
export type PartitionResult<Done extends string> = TopicPartition &
  ({ readonly outcome: Done | 'notReached' } | { readonly outcome: 'refused' | 'unfinished'; readonly reason: string })

export interface CopyResult<Done extends string = 'copied'> {
  readonly clusterId: string
  readonly target: BrokerDirs
  /** The folders beside the log directories that have received displaced logs. */
  readonly keptIn: readonly string[]
  readonly partitions: readonly PartitionResult<Done>[]
}

/** Refuses a directory that is in use. The message says "node", since a dedicated controller's disk is changed too. */
export function runningRefusal(node: number, dir: string): RefusedError {
  return new RefusedError('running', `Node ${node} is running, or another copy uses ${dir}. Stop it first.`)
}

/** Refuses one partition, while the others are still copied. The message is one line. */
export class PartitionRefusal extends Error {
  override readonly name = 'PartitionRefusal'
}

import { type PartitionState, partitionName, type TopicPartition } from './snapshot.js'

/**
 * A reason why partitions do not work although their leaders answer. The metadata shows none of these.
 * - damagedLog: the leader has a damaged batch, at which its followers, consumers or coordinator stop.
 * - loadingCoordinator: the leader is still loading the groups or transactions of these partitions.
 * - failedCoordinator: the leader has not loaded them, and has stopped trying.
 * - stalledFollower: a follower lags behind, and copies nothing. `broker` is the one that needs a restart.
 * - tooFewReplicas: min.insync.replicas exceeds the replication factor, which Kafka enforces before 3.7.
 * - noOffsetsTopic: Kafka cannot create __consumer_offsets, so no group works. This fault names no partition.
 */
export interface ServiceFault {
  readonly code:
    | 'damagedLog'
    | 'loadingCoordinator'
    | 'failedCoordinator'
    | 'stalledFollower'
    | 'tooFewReplicas'
    | 'noOffsetsTopic'
  readonly broker: number | null
  readonly partitions: readonly TopicPartition[]
  /** The cause, in sentences. */
  readonly cause: string
  /** What the operator can do if no step deals with it. */
  readonly fix: string
  /** An in-sync replica whose log is intact where the leader's is damaged. */
  readonly successor?: number
  /** The first damaged offset. Set together with `successor`. */
  readonly offset?: number
}

/** The evidence that a cluster serves, beyond the answers of its leaders. */
export interface Service {
  readonly faults: readonly ServiceFault[]
  /** Sentences about what works but is at risk, and the errors in the server logs of brokers that do not serve. */
  readonly notes: readonly string[]
  /** The checks that could not be made, each as a clause. */
  readonly notChecked: readonly string[]
}

/** A partition of an internal topic whose leader does not act as its coordinator. */
export interface UnloadedPartition {
  readonly state: PartitionState
  readonly leader: number
  /** The name of the error that the leader answered with, such as NOT_COORDINATOR. */
  readonly error: string
}

/** The partitions whose clients fail because of a fault. A stalled follower costs them only a replica. */
export function faultyPartitionsOf(service: Service | undefined): TopicPartition[] {
  return service?.faults.flatMap(({ code, partitions }) => (code === 'stalledFollower' ? [] : partitions)) ?? []
}

/** Whether any client fails because of a fault. */
export function failsClients(service: Service | undefined): boolean {
  return service?.faults.some(({ code }) => code !== 'stalledFollower') === true
}

/** The first fault that affects any of these partitions. */
export function faultIn(partitions: readonly TopicPartition[], service: Service | undefined): ServiceFault | undefined {
  if (service === undefined || service.faults.length === 0) return undefined
  const names = new Set(partitions.map(partitionName))
  return service.faults.find((fault) => fault.partitions.some((partition) => names.has(partitionName(partition))))
}

export function faultText({ cause, fix }: ServiceFault): string {
  return `${cause} ${fix}`
}

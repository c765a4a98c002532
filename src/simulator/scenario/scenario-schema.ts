import { z } from 'zod'
import { CLUSTER_OPERATIONS, TOPIC_OPERATIONS } from '../model/authorizer.js'
import { PERSONALITIES } from '../model/cluster.js'

/**
 * The form of a scenario file. docs/reference/scenarios.md is the overview.
 */
const MAX_ID = 2 ** 31 - 1
const id = z.int().min(0).max(MAX_ID)
const offset = z.int().min(0)
const milliseconds = z.number().min(0)
const name = z.string().regex(/^[A-Za-z0-9._-]{1,249}$/, 'a topic name is made of A-Z a-z 0-9 . _ - (at most 249)')
const path = z.string().regex(/^\//, 'an absolute path begins with /')
const idList = z.array(id)

const log = z.strictObject({
  logDir: path,
  logStartOffset: offset,
  logEndOffset: offset,
  epochs: z.array(z.tuple([id, offset])),
  highWatermark: offset.optional(),
  sizeBytes: offset.optional(),
  /** Time of the last record, ms since 1970; else a plausible one. */
  lastTimestamp: z.int().min(0).optional(),
})

const partition = z.strictObject({
  partition: id,
  assignment: idList.min(1),
  leader: z.int().min(-1).max(MAX_ID),
  /** Else the highest epoch in the logs. */
  leaderEpoch: id.optional(),
  isr: idList.optional(),
  elr: idList.optional(),
  lastKnownElr: idList.optional(),
  /** By broker id; a member without a log has an empty one in its first directory. */
  logs: z.record(z.string(), log).optional(),
  /**
   * Replicas whose logs no one could read when the cluster was captured: by broker id the log directory. What they hold is unknown; if their
   * broker starts, they hold what the best log does that was read.
   */
  notRead: z.record(z.string(), path).optional(),
  /** A reassignment is in progress; which replicas it adds and removes is unknown. */
  reassigning: z.literal(true).optional(),
})

const topic = z.strictObject({
  name,
  /** In Kafka's text form; else made from the name. */
  id: z
    .string()
    .regex(/^[A-Za-z0-9_-]{22}$/, 'a topic id has 22 characters of A-Z a-z 0-9 _ -')
    .optional(),
  config: z.record(z.string(), z.string()).optional(),
  partitions: z.array(partition).min(1).optional(),
  partitionCount: z.int().min(1).max(1_000_000).optional(),
  replicationFactor: z.int().min(1).optional(),
  offlineShare: z.number().min(0).max(1).optional(),
  seed: z.int().optional(),
})

const broker = z.strictObject({
  id,
  rack: z.string().optional(),
  state: z.enum(['up', 'fenced', 'down']).optional(),
  logDirs: z.array(path).min(1),
  failedLogDirs: z.array(path).optional(),
  /**
   * metadata.log.dir: a broker exits when this one fails. Kafka's default is the first of log.dirs; absent here, it is a
   * directory apart, which never fails.
   */
  metadataLogDir: path.optional(),
  responseDelayMs: milliseconds.optional(),
  /** How long this broker's view of the metadata lags behind the controller (real ones: some 100 ms after an election). */
  metadataDelayMs: milliseconds.optional(),
  /** How a broker that is down was stopped: decides, when it returns, whether it stays in the ELR. Default clean. */
  stopped: z.enum(['clean', 'kill']).optional(),
  /** A voter whose broker is down runs with process.roles=controller. */
  controllerOnly: z.boolean().optional(),
  /**
   * It serves, but has no address on the listener that clients use: it is in no list of brokers, its port is closed, and what it leads is
   * answered with error 72 (LISTENER_NOT_FOUND).
   */
  notOnListener: z.boolean().optional(),
  /**
   * What the operator of `demo` declares about the broker, or about its failed directories. The metadata log shows a
   * running broker that is `emptied` as started with new directories, in place of those that hold an empty log.
   */
  disks: z.enum(['intact', 'emptied', 'readable', 'gone']).optional(),
  /** The operator of `demo` can write its directories, and so accepts a copy to it. The simulator ignores it. */
  takesCopy: z.boolean().optional(),
  /** It does not start while its first log directory has these. With this key on any broker, `demo` reaches the hosts. */
  startFaults: z.array(z.enum(['lostAndFound', 'zeroedCheckpoint'])).optional(),
  /** Logs in its first directory that are not assigned to it. Only DescribeLogDirs shows them, as in ZooKeeper mode. */
  strayLogs: z.array(z.strictObject({ topic: name, partition: id, sizeBytes: offset })).optional(),
})

const brokerOnly = z.union([id, z.strictObject({ broker: id })])
const brokerDown = z.union([
  id,
  z.strictObject({
    broker: id,
    /** Killed: no clean shutdown file is left. */
    kill: z.boolean().optional(),
    /** The controller notices only so much later (session timeout; real ones up to 9 s). */
    fencedAfterMs: milliseconds.optional(),
  }),
])
const brokerUp = z.union([
  id,
  z.strictObject({ broker: id, /** Comes back as after a kill. */ kill: z.boolean().optional() }),
])
const directory = z.strictObject({ broker: id, path })

/** One thing that happens. Exactly one of the keys beside `afterMs`. */
export const eventSchema = z.strictObject({
  brokerUp: brokerUp.optional(),
  brokerDown: brokerDown.optional(),
  brokerFenced: brokerOnly.optional(),
  /**
   * No request of it reaches a controller any more, and nothing of theirs reaches it: it answers with the view of that moment, and is fenced
   * (`fencedAfterMs` later). brokerUp ends it.
   */
  brokerCutOff: z.union([id, z.strictObject({ broker: id, fencedAfterMs: milliseconds.optional() })]).optional(),
  /** Stops (cleanly, or by kill) and starts at once. */
  brokerRestart: brokerUp.optional(),
  /** A combined node starts, or restarts cleanly, with process.roles=controller. brokerUp restarts it with both roles. */
  controllerOnly: brokerOnly.optional(),
  /** From now on a supervisor starts the broker so long after each stop. Without `restartAfterMs` it does so no more. */
  supervise: z.strictObject({ broker: id, restartAfterMs: milliseconds.optional() }).optional(),
  failLogDir: directory.optional(),
  /** The cause of the failure is fixed and the data kept. It is online after the next start; a running broker restarts. */
  repairLogDir: directory.optional(),
  /**
   * An empty disk in its place; a broker that runs is restarted for it. If it was a partition's last leader, that partition is,
   * once the broker is up again, in an emptied leader; with `electedAtOnce` the controller had learned of the broker's new directory before it was unfenced, and leads at
   * once (both were seen, in about half of the runs each).
   */
  replaceLogDir: directory.extend({ electedAtOnce: z.boolean().optional() }).optional(),
  /** Taken out of log.dirs; replicas are made again elsewhere. A broker that runs is restarted for it. */
  removeLogDir: directory.optional(),
  /** So many records to the leader's log. */
  appendRecords: z.strictObject({ topic: name, partition: id, records: z.int().min(1) }).optional(),
  /** DeleteRecords up to this offset, on the leader and on who is in sync. A kill within a minute brings the records back, not their epochs. */
  deleteRecords: z.strictObject({ topic: name, partition: id, offset: z.int().min(0) }).optional(),
  /** No controller leads: requests that need one time out; true: until controllerUp. */
  controllerDown: z.literal(true).optional(),
  /** A voter leads, if a majority runs (by default the first; another one: a controller change). */
  controllerUp: z.union([z.literal(true), id]).optional(),
  deleteTopic: name.optional(),
  /** Deleted and created again: same name, same assignments, another topic id, empty logs. */
  recreateTopic: name.optional(),
})

export const EVENT_KINDS = Object.keys(eventSchema.shape)

const fault = z.strictObject({
  broker: id.optional(),
  /** The name of an RPC; '*' or absent: any. */
  api: z.string().optional(),
  error: z.int().min(-1).max(32767).optional(),
  closeConnection: z.boolean().optional(),
  delayMs: milliseconds.optional(),
  afterMs: milliseconds.optional(),
  times: z.int().min(1).optional(),
  topic: name.optional(),
  partition: id.optional(),
  /** Never answers; the request takes effect, and later ones on the connection wait. */
  silent: z.boolean().optional(),
  /** With closeConnection: the request takes effect before the connection closes. */
  takesEffect: z.boolean().optional(),
  /** The answer says so, and the connection's next request waits so long. A fetch is answered without partitions, as by real brokers. */
  throttleMs: milliseconds.optional(),
  /** At most so many partitions of a request are served; the rest get REQUEST_LIMIT_REACHED (140 here). */
  requestLimit: z.int().min(0).optional(),
  /** What is sent in place of the answer: half of it and then nothing, a length of 2 GB, or bytes that are no answer. */
  malformed: z.enum(['truncated', 'oversized', 'garbage']).optional(),
  /** Answers for fewer partitions than asked (every second one), for each twice, or for a partition and a topic besides that no one asked for. */
  answered: z.enum(['fewer', 'twice', 'strangers']).optional(),
  /**
   * What a fetch brings in place of the records: their first batch cut off, with a changed byte (its checksum is wrong then), or left out; or all of
   * another leader epoch.
   */
  records: z.enum(['cutOff', 'damaged', 'missing', 'otherEpoch']).optional(),
})

const refusal = z.discriminatedUnion('resource', [
  z.strictObject({ resource: z.literal('CLUSTER'), operation: z.enum(CLUSTER_OPERATIONS) }),
  /** Without a name: on every topic. */
  z.strictObject({ resource: z.literal('TOPIC'), operation: z.enum(TOPIC_OPERATIONS), name: name.optional() }),
])

const place = { topic: name, partition: id }

/** A consumer group; its coordinator leads the partition of __consumer_offsets that its id belongs to. */
const group = z.strictObject({
  id: z.string(),
  type: z.enum(['classic', 'consumer', 'share', 'streams']).optional(),
  /** Its user may not see it (error 30). */
  refused: z.boolean().optional(),
  /** It has members, so no one else can set its offsets. */
  active: z.boolean().optional(),
  /** Without leaderEpoch: as clients commit that do not know it. startOffset: of a share group, if below `offset`. */
  offsets: z.array(z.strictObject({ ...place, offset, leaderEpoch: id.optional(), startOffset: offset.optional() })),
})

/** A transaction. Replicas whose log ends at or before `endMarker` have it open; so has its coordinator where there is none. */
const transaction = z.strictObject({
  transactionalId: z.string(),
  producerId: z.int().min(0),
  state: z.enum(['Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort']),
  partitions: z.array(
    z.strictObject({
      ...place,
      /** Offset of its first record. */
      start: offset,
      /** Offset of the record that ends it. */
      endMarker: offset.optional(),
    }),
  ),
})

export const scenarioSchema = z.strictObject({
  clusterId: z.string(),
  personality: z.enum(PERSONALITIES).optional(),
  /** What it teaches, in one line; shown in `demo --list`. */
  teaches: z.string().optional(),
  /** `demo` also connects with --bootstrap-controller. The simulator serves its controllers either way. */
  bootstrapController: z.boolean().optional(),
  brokers: z.array(broker).min(1),
  topics: z.array(topic),
  groups: z.array(group).optional(),
  transactions: z.array(transaction).optional(),
  faults: z.array(fault).optional(),
  /** What the user may not do, as an authorizer would have it (errors 29 and 31). Absent: everything is allowed. */
  refuse: z.array(refusal).optional(),
  events: z.array(eventSchema.extend({ afterMs: milliseconds })).optional(),
  /** Eligible leader replicas, as 4.1 and later have them by default. */
  elr: z.boolean().optional(),
  /** The controller's timer (auto.leader.rebalance.enable); absent: off. */
  leaderImbalanceCheckMs: z.number().min(1).optional(),
  /** The controller's timer for topics with unclean.leader.election.enable (unclean.leader.election.interval.ms). Default 300000, as real ones. */
  uncleanElectionIntervalMs: z.number().min(1).optional(),
  /** How fast each follower catches up; absent: at once. */
  catchUpOffsetsPerSecond: z.number().min(1).optional(),
  quorum: z
    .strictObject({
      /** Default [3000]: a controller apart from the brokers. A voter with a broker's id stops with that broker. */
      voters: idList.min(1).optional(),
      /** -1: none leads. Default: the first voter. */
      leader: z.int().min(-1).optional(),
      /** How long a broker tries to reach a controller before it answers 7. Default 60000, as real ones. */
      requestTimeoutMs: milliseconds.optional(),
      /** unclean.leader.election.enable in the controllers' own files. They elect by it, and no broker reports it. */
      uncleanElection: z.boolean().optional(),
    })
    .optional(),
})

export type Scenario = z.output<typeof scenarioSchema>
export type ScenarioBroker = Scenario['brokers'][number]
export type ScenarioTopic = Scenario['topics'][number]
export type ScenarioPartition = NonNullable<ScenarioTopic['partitions']>[number]
export type ScenarioLog = z.output<typeof log>
export type ScenarioFault = z.output<typeof fault>
/** Something that happens to a simulated cluster; see eventSchema. */
export type ScenarioEvent = z.output<typeof eventSchema>

import type { Capabilities, ReplicaLogOptions } from '../../../src/kafka/cluster/cluster.js'
import { PartitionMap } from '../../../src/kafka/cluster/partition-map.js'
import type { LogStart, PartitionEvidence, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import {
  type BrokerState,
  byTopicPartition,
  type ClusterSnapshot,
  INTERNAL_TOPICS,
  type LogDir,
  type PartitionState,
  partitionName,
  type TopicConfig,
} from '../../../src/kafka/cluster/snapshot.js'
import type { Watcher } from '../../../src/kafka/cluster/watcher.js'
import type { Watch, WatchSources } from '../../../src/recovery/watch/watch.js'
import { watchOn } from '../../console/steps-on.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'
import { NO_BATCHES } from '../../kafka/cluster/no-batches.js'
import { notRead, replicaLog } from '../scenario-evidence.js'

export interface NightPartition {
  readonly state: PartitionState
  /** Log end by broker; one epoch, 3, from 0. */
  readonly ends: Readonly<Record<number, number>>
}

export const OPTIONS = { durationMs: 5_000, strategy: 'rank', method: 'auto', accepted: new Set<never>() } as const

/** A sick cluster in memory, seen through a watcher that shows it when the test says so, and what was asked of it. */
export class WatchedNight {
  readonly clock = new VirtualClock()
  readonly brokers = new Map<number, BrokerState>()
  readonly partitions = new Map<string, NightPartition>()
  readonly topicConfigs = new Map<string, TopicConfig>()
  logDirs: LogDir[] = []
  readonly reassigning = new Set<string>()
  /** Partitions of each log read, in the order of the reads. */
  readonly logReads: string[][] = []
  readsUnderWay = 0
  mostReadsUnderWay = 0
  capabilityReads = 0
  failLogs: string | null = null
  mode: Capabilities['mode'] = 'kraft'
  failCapabilities: string | null = null
  /** Log reads do not end before this does. */
  hold: Promise<void> = Promise.resolve()
  private readonly listeners = new Set<() => void>()
  private shown: ClusterSnapshot | null = null
  private fullReadAt: Date | null = null
  private failure: string | null = null

  constructor(brokers: Readonly<Record<number, BrokerState>>) {
    for (const [id, state] of Object.entries(brokers)) this.brokers.set(Number(id), state)
  }

  add(topic: string, partition: number, ends: Readonly<Record<number, number>>, state: Partial<PartitionState> = {}) {
    const replicas = Object.keys(ends).map(Number)
    this.partitions.set(`${topic}-${partition}`, {
      ends,
      state: {
        topic,
        topicId: `id of ${topic}`,
        partition,
        leader: null,
        leaderEpoch: 4,
        replicas,
        isr: [],
        elr: [],
        lastKnownElr: [],
        offlineReplicas: replicas.filter((broker) => this.brokers.get(broker) !== 'up'),
        ...state,
      },
    })
    return this
  }

  alter(name: string, state: Partial<PartitionState>, ends?: Readonly<Record<number, number>>) {
    const before = this.partitions.get(name)!
    this.partitions.set(name, { ends: ends ?? before.ends, state: { ...before.state, ...state } })
    return this
  }

  snapshot(): ClusterSnapshot {
    return {
      clusterId: 'night',
      simulated: false,
      controller: 1,
      readAt: this.clock.now(),
      brokers: [...this.brokers].map(([id, state]) => ({
        id,
        host: `kafka-${id}.eu`,
        port: 9092,
        rack: null,
        state,
        error: null,
      })),
      // Each read makes objects of its own.
      partitions: [...this.partitions.values()].map(({ state }) => ({ ...state })).sort(byTopicPartition),
      internalTopics: INTERNAL_TOPICS,
      logDirs: [...this.logDirs],
      topicConfigs: new Map([...this.topicConfigs].map(([topic, config]) => [topic, { ...config }])),
      quorum: null,
      problems: [],
    }
  }

  /** As the watcher would after a read of what is wrong, or of everything. */
  show(full = false): void {
    this.clock.pass(2_000)
    this.shown = this.snapshot()
    this.failure = null
    if (full || this.fullReadAt === null) this.fullReadAt = this.shown.readAt
    this.notify()
  }

  failToRead(text: string): void {
    this.failure = text
    this.notify()
  }

  private notify(): void {
    for (const listener of this.listeners) listener()
  }

  readonly watcher: Watcher = {
    current: () => ({
      snapshot: this.shown,
      fullReadAt: this.fullReadAt,
      reading: false,
      failure: this.failure,
      failingSince: this.failure === null ? null : new Date(0),
      refreshMs: 2_000,
    }),
    subscribe: (listener) => {
      this.listeners.add(listener)
      return () => this.listeners.delete(listener)
    },
    readNow: async () => this.show(true),
    stop: () => undefined,
  }

  evidenceOf(state: PartitionState): PartitionEvidence {
    const ends = this.partitions.get(partitionName(state))?.ends ?? {}
    const replicas = state.replicas.map((broker): ReplicaRead => {
      const own = this.brokers.get(broker) ?? 'down'
      const end = ends[broker]
      if (own === 'unreachable') return notRead(broker, 'connection')
      if (own !== 'up') return notRead(broker, own)
      if (state.offlineReplicas.includes(broker)) return notRead(broker, 'offlineLogDir')
      if (end === undefined) return notRead(broker, 'error')
      return replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs: end === 0 ? [] : [[1, 0]] })
    })
    return { state, replicas, readAt: this.clock.now() }
  }

  readonly cluster = {
    snapshot: async () => this.snapshot(),
    unloadedCoordinators: async () => ({ unloaded: [], notChecked: [] }),
    reachesController: async () => null,
    throttles: async () => ({ settings: [], unread: [] }),
    groupOffsets: async () => ({
      partitions: 0,
      offline: [],
      notRead: [],
      offsets: [],
      shareOffsets: [],
      groups: 0,
      listed: new Map(),
    }),
    pendingMoves: async () =>
      new Map([...this.reassigning].map((name) => [name, { target: [1, 2], adding: [], removing: [] }])),
    brokerConfig: async () => ({ kind: 'notRead', text: 'the night has no configuration' }) as const,
    topicConfigs: async () => new Map(),
    readReplicaLogs: async (partitions: readonly PartitionState[], options: ReplicaLogOptions) => {
      // Those of led partitions are few, and go beside the others.
      if (partitions.every(({ leader }) => leader !== null)) {
        await this.hold
        return partitions.map((state) => this.evidenceOf(state))
      }
      this.logReads.push(partitions.map(partitionName))
      this.readsUnderWay += 1
      this.mostReadsUnderWay = Math.max(this.mostReadsUnderWay, this.readsUnderWay)
      const evidences = partitions.map((state) => this.evidenceOf(state))
      options.onProgress?.({ answered: 1, failed: 0, asked: 2 })
      await this.hold
      this.readsUnderWay -= 1
      if (this.failLogs !== null) throw new Error(this.failLogs)
      return evidences
    },
    readPartitions: async () => {
      const { partitions, clusterId, brokers } = this.snapshot()
      const brokersUp = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
      return { found: partitions, missing: [], clusterId, brokersUp }
    },
    records: NO_BATCHES,
    transactionalTopics: async () => new Map(),
    idempotentProducers: async () => [],
    transactions: () => Promise.reject(new Error('no topic is transactional')),
    leaderStarts: async (partitions: readonly PartitionState[]) => {
      const starts = new PartitionMap<LogStart>()
      for (const state of partitions) {
        const log = this.evidenceOf(state).replicas.find(({ broker }) => broker === state.leader)
        if (log?.kind === 'read') starts.set(state, { offset: log.logStartOffset, epoch: log.epochs[0]?.epoch ?? null })
      }
      return starts
    },
    directories: async () => ({ kind: 'notAllowed' as const }),
    capabilities: async (): Promise<Capabilities> => {
      this.capabilityReads += 1
      if (this.failCapabilities !== null) throw new Error(this.failCapabilities)
      return {
        mode: this.mode,
        brokers: [],
        method: this.mode === 'unknown' ? null : 'reorder',
        replicaLogInfoApiKey: null,
        mayElect: true,
        elr: this.mode === 'kraft',
      }
    },
  }

  watch(sources: Partial<WatchSources> = {}): Watch {
    // Rests never end by themselves: a failed reading would be repeated without pause.
    const timers = { now: () => this.clock.monotonicMs(), after: () => () => {} }
    return watchOn({ cluster: this.cluster, watcher: this.watcher, timers, ...sources })
  }
}

/** Lets everything go on that needs no time; until `reached`, where one waits for something. */
export async function settled(reached: () => boolean = () => false): Promise<void> {
  for (let turn = 0; turn < 40 && !reached(); turn += 1) await new Promise((resolve) => setImmediate(resolve))
}

/** Something that ends when the test says so. */
export function held(): { readonly promise: Promise<void>; readonly release: () => void } {
  let release = () => {}
  const promise = new Promise<void>((resolve) => {
    release = resolve
  })
  return { promise, release }
}

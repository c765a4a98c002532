import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { PartitionMap } from '../../../src/kafka/cluster/partition-map.js'
import type { LogStart, PartitionEvidence, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { epochTimers, type Timers } from '../../../src/lib/clock.js'
import type { LogsCluster } from '../../../src/recovery/read/read-logs.js'
import { buildCluster } from '../../../src/simulator/build.js'
import { Controller } from '../../../src/simulator/controller/controller.js'
import { DESIGNATED, Elections } from '../../../src/simulator/controller/elections.js'
import { Events } from '../../../src/simulator/events.js'
import { inspect } from '../../../src/simulator/inspect.js'
import { epochOfLogStart, type ReplicaLog } from '../../../src/simulator/model/replica-log.js'
import type { ScenarioEvent } from '../../../src/simulator/scenario.js'
import { memoryStore } from '../../memory-store.js'
import { notRead, replicaLog } from '../../recovery/scenario-evidence.js'
import { scenarioOf } from '../../simulator/client.js'
import { readDetected } from './detected.js'

const noTimers: Timers = { ...epochTimers, after: () => () => {} }

/** A simulated cluster without sockets: what happens to it, and what a right reader sees of it. */
export class PlayedNight {
  readonly cluster: ReturnType<typeof buildCluster>
  readonly controller: Controller
  readonly #events: Events
  readonly done: string[] = []

  constructor(parts: Parameters<typeof scenarioOf>[0]) {
    this.cluster = buildCluster(scenarioOf(parts), noTimers)
    this.controller = new Controller(this.cluster, null)
    this.#events = new Events(this.controller, { open: async () => {}, close: async () => {} })
  }

  async apply(event: ScenarioEvent): Promise<void> {
    this.done.push(JSON.stringify(event))
    await this.#events.apply(event)
  }

  configure(topic: string, key: string, value: string): void {
    this.done.push(`${topic}: ${key}=${value}`)
    this.cluster.topics.get(topic)?.config.set(key, value)
  }

  /** As ElectLeaders 3 does; where that broker is no candidate nothing happens. */
  elect(topic: string, partition: number, leader: number): void {
    this.done.push(`elect ${leader} of ${topic}-${partition}`)
    const elections = new Elections(this.controller)
    elections.elect(DESIGNATED, { topic, partition, designatedLeader: leader })
    elections.commit()
  }

  isUp(broker: number): boolean {
    return inspect(this.cluster).brokers.get(broker) === 'up'
  }

  down(): number[] {
    return [...inspect(this.cluster).brokers].flatMap(([id, state]) => (state === 'down' ? [id] : []))
  }

  logs(topic: string, partition: number): ReadonlyMap<number, ReplicaLog> {
    return inspect(this.cluster).partition(topic, partition)?.logs ?? new Map()
  }

  snapshot(): ClusterSnapshot {
    const seen = inspect(this.cluster)
    const partitions = [...seen.partitions()].map(
      ({ topic, topicId, partition, leader, leaderEpoch, replicas, isr, elr, lastKnownElr }): PartitionState => ({
        topic,
        topicId,
        partition,
        leader: leader < 0 ? null : leader,
        leaderEpoch,
        replicas,
        isr,
        elr,
        lastKnownElr,
        offlineReplicas: replicas.filter((id) => seen.brokers.get(id) !== 'up'),
      }),
    )
    return {
      clusterId: 'night',
      simulated: true,
      controller: 1,
      readAt: new Date(0),
      brokers: [...seen.brokers].map(([id, state]) => ({
        id,
        host: `b${id}`,
        port: 9092,
        rack: null,
        state,
        error: null,
      })),
      partitions,
      internalTopics: new Set([...this.cluster.topics.keys()].filter((name) => name.startsWith('__'))),
      logDirs: null,
      topicConfigs: new Map(
        [...this.cluster.topics].map(([name, { config }]) => [
          name,
          {
            minInsyncReplicas: Number(config.get('min.insync.replicas') ?? 1),
            uncleanLeaderElection: config.get('unclean.leader.election.enable') === 'true',
            cleanupPolicy: 'delete',
            remoteStorage: false,
          },
        ]),
      ),
      quorum: null,
      problems: [],
    }
  }

  /** What the program makes of it now, with what it remembers from one look to the next. */
  situation(snapshot: ClusterSnapshot) {
    return readDetected(this.#reader, snapshot, this.memory)
  }

  evidenceOf(state: PartitionState): PartitionEvidence {
    const logs = this.logs(state.topic, state.partition)
    const replicas = state.replicas.map((id): ReplicaRead => {
      const log = logs.get(id)
      if (log === undefined || !this.isUp(id)) return notRead(id, 'down')
      return {
        ...replicaLog(id, { ...log, epochs: log.epochs.filter(([, start]) => start < log.logEndOffset) }),
        logDir: log.logDir,
      }
    })
    return { state, replicas, readAt: new Date(0) }
  }

  readonly memory = memoryStore(NOTHING_REMEMBERED)

  readonly #reader: LogsCluster = {
    readReplicaLogs: async (partitions) => partitions.map((state) => this.evidenceOf(state)),
    snapshot: async () => this.snapshot(),
    readPartitions: async () => {
      const { partitions, clusterId, brokers } = this.snapshot()
      const brokersUp = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
      return { found: partitions, missing: [], clusterId, brokersUp }
    },
    leaderStarts: async (partitions) => {
      const starts = new PartitionMap<LogStart>()
      for (const state of partitions) {
        const log =
          typeof state.leader === 'number' ? this.logs(state.topic, state.partition).get(state.leader) : undefined
        if (log !== undefined) starts.set(state, { offset: log.logStartOffset, epoch: epochOfLogStart(log) })
      }
      return starts
    },
    directories: async (broker) => {
      const byPath = new Map<string, PartitionState[]>()
      for (const state of this.snapshot().partitions) {
        const path = this.logs(state.topic, state.partition).get(broker)?.logDir
        if (path !== undefined) byPath.set(path, [...(byPath.get(path) ?? []), state])
      }
      return {
        kind: 'read',
        topics: new Set(),
        logDirs: [...byPath].map(([path, states]) => ({
          broker,
          path,
          state: 'online',
          cordoned: false,
          error: null,
          totalBytes: null,
          usableBytes: null,
          replicaCount: states.length,
          replicas: states.map(({ topic, partition }) => ({
            topic,
            partition,
            sizeBytes: this.logs(topic, partition).get(broker)?.logEndOffset ?? 0,
            isFuture: false,
          })),
        })),
      }
    },
  }

  /** For a failing test: what was done, and what is there. */
  story(): string {
    const now = [...inspect(this.cluster).partitions()].map(({ logs, ...one }) => {
      const each = [...logs].map(
        ([id, log]) => `${id}:${log.logStartOffset}-${log.logEndOffset} ${JSON.stringify(log.epochs)}`,
      )
      return `${partitionName(one)} leader ${one.leader} epoch ${one.leaderEpoch} isr ${one.isr} elr ${one.elr} last ${one.lastKnownElr} | ${each.join(' | ')}`
    })
    return [...this.done, ...now].join('\n')
  }
}

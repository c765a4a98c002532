import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { DescribeLogDirs } from '../../../src/kafka/protocol/rpc/describe-log-dirs.js'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import { CHECKPOINT_IN_THE_WAY, TestBroker } from '../harness/broker.js'
import type { TestCluster } from '../harness/cluster.js'
import { restartLoops } from '../hosts/restart-loops.js'
import type { Incident } from './draw.js'

/** A broker that takes longer to answer does not count as serving. */
const ANSWER_MS = 3_000

export interface Leadership {
  readonly topic: string
  readonly partition: number
  /** Null: the partition has no leader, or its leader does not serve. */
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

/** What the brokers themselves report. */
export interface ClusterView {
  /** The online log directories of each broker that serves. */
  readonly serving: ReadonlyMap<number, readonly string[]>
  /** The brokers that the metadata lists as alive. */
  readonly listed: readonly number[]
  /** By partition name. It is empty while no broker serves. */
  readonly partitions: ReadonlyMap<string, Leadership>
}

/** The nodes' hosts: their true state, their supervisor, and the work that can be done on them. */
export class Machines {
  /** The hosts that will not return, and whether their disks can be read elsewhere. */
  readonly lost = new Map<number, 'gone' | 'readable'>()
  /** The directories that have lost their data in this outage. */
  readonly emptied = new Set<string>()
  readonly #frozen = new Set<number>()
  #supervisor: ReturnType<typeof restartLoops> | null = null
  readonly #supervised = new Set<number>()

  /** The brokers, and then the dedicated controllers, whose only log directory holds the metadata. */
  readonly nodes: readonly TestBroker[]
  /** The nodes with the controller role. Empty in ZooKeeper mode. */
  readonly voters: readonly TestBroker[]

  constructor(
    readonly kafka: TestCluster,
    private readonly incident: Pick<Incident, 'mode' | 'quorum'>,
  ) {
    const controllers = kafka.controllers.map(({ id, port, process }, index) => {
      symlinkSync(index === 0 ? 'controller' : `controller${id}`, this.fileOf(id, ''))
      return new TestBroker(id, port, [this.fileOf(id, 'metadata')], process, ['--cluster-id', kafka.clusterId!])
    })
    this.nodes = [...kafka.brokers, ...controllers]
    this.voters = incident.mode === 'combined' ? kafka.brokers : controllers
  }

  node(id: number): TestBroker {
    return this.nodes.find((node) => node.id === id) ?? this.kafka.broker(id)
  }

  /** A path in the node's own folder, which has its settings and its server log. */
  fileOf(id: number | string, name: string): string {
    return join(this.kafka.folder, `broker${id}`, name)
  }

  metadataDirOf(id: number): string {
    const settings = readFileSync(this.fileOf(id, 'server.properties'), 'utf8')
    return /^metadata\.log\.dir=(.*)/m.exec(settings)?.[1] ?? this.node(id).logDirs[0]!
  }

  /** The node's log directories and its metadata directory. */
  dirsOf(id: number): string[] {
    return [...new Set([...this.node(id).logDirs, this.metadataDirOf(id)])]
  }

  /** Whether so many voters are down that no broker is fenced or registered. */
  get lacksMajority(): boolean {
    return (
      this.voters.length > 0 && this.voters.filter(({ id }) => this.isExpectedUp(id)).length * 2 <= this.voters.length
    )
  }

  /** From now on, a broker that exits is started again, unless it was stopped on purpose. */
  async supervise(everyMs: number): Promise<void> {
    this.#supervisor?.end()
    this.#supervisor = restartLoops((id) => this.#serviceOf(id), everyMs)
    for (const { id, isRunning } of this.kafka.brokers) if (isRunning) await this.start(id)
  }

  endSupervision(): void {
    this.#supervisor?.end()
    this.#supervisor = null
    this.#supervised.clear()
  }

  /** Whether the broker is on its way up, or in a crash loop, if it does not serve. */
  isExpectedUp(id: number): boolean {
    return !this.#frozen.has(id) && (this.node(id).isRunning || this.#supervised.has(id))
  }

  /** The start script. It formats empty directories, and does nothing if the process runs. */
  async start(id: number): Promise<void> {
    if (this.lost.has(id)) throw new Error(`the host of broker ${id} is lost`)
    const service = this.#serviceOf(id)
    if (!service.isRunning) await service.launch()
    if (this.#supervisor === null) return
    this.#supervised.add(id)
    await this.#supervisor.start(id)
  }

  /** The stop script. Like systemd, it kills a process that does not stop in time. */
  async stop(id: number): Promise<void> {
    this.#supervised.delete(id)
    await (this.#supervisor?.stop(id) ?? this.#serviceOf(id).stop())
  }

  /** Kills the broker, and does the damage before a supervisor can start it again. */
  async crash(id: number, damage: (broker: TestBroker) => void | Promise<void> = () => {}): Promise<void> {
    const broker = this.node(id)
    const isSupervised = this.#supervised.has(id)
    await Promise.all([broker.kill(), this.stop(id)])
    await damage(broker)
    if (!isSupervised || this.lost.has(id)) return
    this.#supervised.add(id)
    await this.#supervisor?.start(id)
  }

  lose(id: number, fate: 'gone' | 'readable'): void {
    this.lost.set(id, fate)
    writeFileSync(join(this.kafka.folder, `lost-${id}`), '')
  }

  /** Sets up a machine with blank disks in the place of a lost one. */
  replaceHost(id: number): void {
    for (const dir of this.dirsOf(id)) this.empty(dir)
    this.lost.delete(id)
    rmSync(join(this.kafka.folder, `lost-${id}`))
  }

  /** A host prefix that logs in with `ssh`, and fails as that does if the host is lost. */
  hostPrefix(ssh: readonly string[]): string[] {
    const script = join(this.kafka.folder, 'ssh-to')
    const refusal = 'echo "ssh: connect to host: No route to host" >&2; exit 255'
    const lines = ['#!/bin/sh', `if [ -e "${this.kafka.folder}/lost-$1" ]; then ${refusal}; fi`, 'shift']
    writeFileSync(script, [...lines, `exec ${ssh.join(' ')} "$@"\n`].join('\n'), { mode: 0o755 })
    return [script, '{broker}']
  }

  freeze(id: number): void {
    if (!this.kafka.broker(id).isRunning) return
    this.#frozen.add(id)
    this.kafka.broker(id).freeze()
  }

  thaw(id: number): void {
    this.#frozen.delete(id)
    this.kafka.broker(id).thaw()
  }

  empty(logDir: string): void {
    for (const name of readdirSync(logDir)) rmSync(join(logDir, name), { recursive: true, force: true, maxRetries: 3 })
    this.emptied.add(logDir)
  }

  /** Removes the cause of a directory's failure, if there is one. */
  repair(logDir: string): void {
    rmSync(join(logDir, CHECKPOINT_IN_THE_WAY), { recursive: true, force: true })
  }

  async view(): Promise<ClusterView> {
    const awake = this.kafka.brokers.filter(({ id, isRunning }) => isRunning && !this.#frozen.has(id))
    const answers = await Promise.all(
      awake.map((broker) => Promise.race([reportOf(broker).catch(() => null), sleep(ANSWER_MS, null, { ref: false })])),
    )
    const reports = answers.filter((report) => report !== null).filter(({ id, listed }) => listed.includes(id))
    const serving = new Map(reports.map(({ id, logDirs }) => [id, logDirs]))
    const partitions = (reports[0]?.topics ?? []).flatMap(({ name, partitions }) =>
      partitions.map(
        ({ partitionIndex, leaderId, replicaNodes, isrNodes }): Leadership => ({
          topic: String(name),
          partition: partitionIndex,
          leader: serving.has(leaderId) ? leaderId : null,
          replicas: replicaNodes,
          isr: isrNodes,
        }),
      ),
    )
    return {
      serving,
      listed: reports[0]?.listed ?? [],
      partitions: new Map(partitions.map((one) => [`${one.topic}-${one.partition}`, one])),
    }
  }

  #serviceOf(id: number): Pick<TestBroker, 'isRunning' | 'launch' | 'stop'> {
    const broker = this.node(id)
    // With the list of the first voters, a new disk would get the directory id of the old one.
    const asObserver = this.incident.quorum?.isDynamic === true && {
      formatArguments: ['--cluster-id', this.kafka.clusterId!, '--no-initial-controllers'],
    }
    const isBlank = (dir: string): boolean => !existsSync(join(dir, 'meta.properties'))
    return {
      isRunning: broker.isRunning,
      launch: () => broker.launch({ format: this.dirsOf(id).some(isBlank), ...asObserver }),
      stop: () =>
        this.#frozen.delete(id) ? broker.kill() : stopOrKill(broker, this.lacksMajority ? FUTILE_STOP_MS : STOP_MS),
    }
  }
}

/** Without a controller, a controlled shutdown takes five minutes. */
const STOP_MS = 20_000
/** If most voters are down, a longer wait would end in the same kill. */
const FUTILE_STOP_MS = 5_000

async function stopOrKill(broker: TestBroker, afterMs: number): Promise<void> {
  const timer = setTimeout(() => void broker.kill(), afterMs)
  await broker.stop().finally(() => clearTimeout(timer))
}

async function reportOf(broker: TestBroker) {
  const { brokers, topics } = await broker.ask(Metadata, { topics: null, allowAutoTopicCreation: false })
  const { results } = await broker.ask(DescribeLogDirs, { topics: [] })
  return {
    id: broker.id,
    listed: brokers.map(({ nodeId }) => nodeId),
    logDirs: results.filter(({ errorCode }) => errorCode === 0).map(({ logDir }) => logDir),
    topics,
  }
}

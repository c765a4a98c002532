import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../harness/free-ports.js'
import { removeFolder, temporaryFolder } from '../harness/leftovers.js'
import { until } from '../harness/until.js'
import { metadataAt } from './consumer.js'
import { type Image, restore } from './image.js'
import { installKafka, Jvm } from './jvm.js'
import { type Ports, propertiesOf } from './settings.js'
import type { Setup } from './setups.js'

/** The folders of broker 1 and of tiered storage. */
export const OWN = ['node', 'remote'] as const
/** The folder of broker 2 and of ZooKeeper. */
export const OTHERS = 'others'
export const SERVER_LOG = 'node/server.log'

export type Outcome = 'starts' | 'exits' | 'hangs'

/** A start that has neither ended nor failed by then counts as hanging. ms */
const START_MS = 12_000
/** The first start in a JVM loads all classes. ms */
const COLD_START_MS = 40_000
/** Each kill leaks some descriptors and memory. */
const KILLS_PER_JVM = 60

/** The cluster of one setup: its folder, its ports and the JVM that runs its nodes. */
export class Stand {
  #jvm: Jvm | null = null
  #kills = 0
  /** The image on which the other nodes run, as long as broker 1 has not met them. */
  #untouched: Image | null = null

  private constructor(
    readonly setup: Setup,
    /** It also takes the program's files. */
    readonly folder: string,
    readonly ports: Ports,
    private readonly classpath: string,
    /** Whether each start of broker 1 gets a JVM of its own. */
    private readonly isFresh: boolean,
  ) {}

  static async open(setup: Setup, isFresh: boolean): Promise<Stand> {
    const folder = temporaryFolder()
    chmodSync(folder, 0o755)
    const [broker = 0, witness = 0, controller = 0] = await freePorts(3)
    const stand = new Stand(setup, folder, { broker, witness, controller }, await installKafka(setup, folder), isFresh)
    mkdirSync(stand.root)
    for (const id of [1, 2] as const)
      writeFileSync(stand.properties(id), propertiesOf(setup, id, stand.root, stand.ports))
    return stand
  }

  /** The paths of images are relative to this folder. */
  get root(): string {
    return join(this.folder, 'cluster')
  }

  get jvm(): Jvm {
    this.#jvm ??= new Jvm(this.classpath, this.root)
    return this.#jvm
  }

  properties(id: number | '{broker}'): string {
    return join(this.root, `server-${id}.properties`)
  }

  serverLog(): string {
    return readFileSync(join(this.root, SERVER_LOG), 'utf8')
  }

  /** Starts broker 1 on the files as they are. */
  async start(): Promise<Outcome> {
    this.#untouched = null
    const deadline = this.#kills === 0 ? COLD_START_MS : START_MS
    return (await this.jvm.ask('start', 'node', this.properties(1), join(this.root, SERVER_LOG), deadline)) as Outcome
  }

  /** Starts the other nodes, and waits until broker 2 sees itself as the only living broker. */
  async startOthers(wereKilled = false): Promise<void> {
    const { setup, jvm, ports } = this
    if (setup.role === 'only') return
    const [data, dataLog, log] = ['zookeeper', 'zookeeper.log', 'server.log'].map((name) =>
      join(this.root, OTHERS, name),
    )
    if (setup.role === 'zookeeper') await jvm.ask('zookeeper', 'zookeeper', data!, ports.controller, dataLog!)
    // A broker exits if ZooKeeper still has the session of its killed self.
    if (setup.role === 'zookeeper' && wereKilled) await jvm.ask('sessions', 'zookeeper')
    const outcome = await jvm.ask('start', 'witness', this.properties(2), log!, COLD_START_MS)
    if (outcome !== 'starts') throw new Error(`broker 2 ${outcome}: ${readFileSync(log!, 'utf8').slice(-3_000)}`)
    await this.untilAlone()
  }

  async untilAlone(): Promise<void> {
    const probe = async () => {
      const alive = (await metadataAt(this.ports.witness)).brokers.map(({ nodeId }) => nodeId)
      return alive.join() === '2' ? { done: undefined } : { seen: alive }
    }
    await until('broker 2 to be the only living broker', probe, { everyMs: 10, deadlineMs: 30_000 })
    await this.jvm.ask('idle')
  }

  /** Gives broker 1 these files. The other nodes return to their image too, so that no case depends on an earlier one. */
  async lay(own: Image, others: Image): Promise<void> {
    if (this.#untouched !== others) {
      await this.kill()
      restore(this.root, others, OTHERS)
      await this.startOthers()
      this.#untouched = others
    }
    restore(this.root, own, ...OWN)
  }

  /** Kills all nodes. */
  async kill(): Promise<void> {
    this.#untouched = null
    if (this.#jvm === null) return
    const isWorn = this.isFresh || ++this.#kills > KILLS_PER_JVM
    if (isWorn || (await this.#jvm.ask('kill').catch(String)) !== 'done') await this.replaceJvm()
  }

  async replaceJvm(): Promise<void> {
    await this.#jvm?.end()
    this.#jvm = null
    this.#kills = 0
    this.#untouched = null
  }

  async close(): Promise<void> {
    await this.replaceJvm()
    removeFolder(this.folder)
  }
}

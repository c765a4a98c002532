import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import type { DiskState } from '../../../src/incident/detectors/declarations.js'
import type { TestCluster } from '../harness/cluster.js'

/** A truthful answer to a `declare` step. */
export interface Answer {
  readonly disks: DiskState
  readonly logDirs: readonly string[]
}

/** The brokers' hosts: what has happened to their disks, and what an operator can do there. */
export class Site {
  /** Whether the operator lets a readable disk be copied to a surviving broker. */
  acceptsCopy = false

  readonly #dead = new Map<number, 'gone' | 'readable'>()
  readonly #emptied = new Set<string>()
  /** Failed directories, and whether their data survives the repair. */
  readonly #failed = new Map<string, 'intact' | 'emptied'>()

  constructor(readonly kafka: TestCluster) {}

  /** Kills the brokers and waits until they are fenced. */
  async kill(...ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.kafka.broker(id).kill()))
    for (const id of ids) await this.kafka.untilFenced(id)
  }

  /** The stopped broker cannot start during this incident. */
  async condemn(id: number, fate: 'gone' | 'readable'): Promise<void> {
    this.#dead.set(id, fate)
    if (fate === 'gone') await this.empty(id, this.kafka.broker(id).logDirs)
  }

  async empty(id: number, paths: readonly string[]): Promise<void> {
    for (const path of paths) await this.kafka.broker(id).emptyLogDir(path)
    for (const path of paths) this.#emptied.add(path)
  }

  async failDirectory(id: number, path: string, afterRepair: 'intact' | 'emptied'): Promise<void> {
    await this.kafka.broker(id).failLogDir(path)
    this.#failed.set(path, afterRepair)
  }

  answer(id: number, question: string, logDir: string | null): Answer {
    const { logDirs } = this.kafka.broker(id)
    if (question === 'copy') return { disks: 'intact', logDirs: this.acceptsCopy ? logDirs : [] }
    const fate = this.#dead.get(id)

    if (fate !== undefined) return { disks: fate, logDirs: fate === 'readable' ? logDirs : [] }
    if (logDir !== null) return { disks: this.#failed.get(logDir) ?? 'intact', logDirs: [logDir] }
    const emptied = logDirs.filter((path) => this.#emptied.has(path) || this.#failed.get(path) === 'emptied')
    if (question === 'mount') return { disks: 'intact', logDirs }
    if (emptied.length === 0) return { disks: 'intact', logDirs: [] }
    return { disks: 'emptied', logDirs: emptied.length === logDirs.length ? [] : emptied }
  }

  /** Starts a stopped broker after repairing or emptying the directories that `changed` names. */
  async start(id: number, changed: NonNullable<StepJson['disks']> = []): Promise<void> {
    const broker = this.kafka.broker(id)
    if (this.#dead.has(id)) throw new Error(`broker ${id} is ${this.#dead.get(id)} and cannot start`)
    await this.change(id, changed)
    await broker.start({ format: broker.logDirs.some((path) => !existsSync(join(path, 'meta.properties'))) })
  }

  /** Repairs or empties the directories of a stopped broker. */
  async change(id: number, changed: NonNullable<StepJson['disks']>): Promise<void> {
    const broker = this.kafka.broker(id)
    for (const { path: named, disks } of changed) {
      for (const path of named === null ? broker.logDirs : [named]) {
        if (disks !== 'intact') await this.empty(id, [path])
        else if (this.#failed.has(path)) await broker.undoFailedLogDir(path)
        this.#failed.delete(path)
      }
    }
  }

  /** Brings every stopped broker back for the next incident; the dead ones return with empty disks. */
  async startAll(): Promise<void> {
    const { brokers } = this.kafka
    for (const id of this.#dead.keys()) await this.empty(id, this.kafka.broker(id).logDirs)
    this.#dead.clear()
    await Promise.all(brokers.filter(({ isRunning }) => !isRunning).map(({ id }) => this.start(id)))
    await this.kafka.untilAlive(brokers.map(({ id }) => id))
    this.#emptied.clear()
  }
}

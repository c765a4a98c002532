import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Disks } from '../../src/hosts/disks.js'
import { HostError } from '../../src/hosts/files.js'
import { Hosts } from '../../src/hosts/hosts.js'
import { localFiles } from '../../src/hosts/local-files.js'
import type { Shell } from '../../src/hosts/shell.js'
import type { SupervisedState } from '../../src/kafka/cluster/supervision.js'
import { hostPath, parseHostPath } from '../../src/lib/files/host-path.js'
import { writeDisk } from '../../src/simulator/write-disk.js'
import { nameOf } from './records.js'
import type { Disk, StartFault, World } from './world.js'

const CHECKPOINT = 'recovery-point-offset-checkpoint'

/** How each fault is made in a log directory, and how it is recognised there without the program's checks. */
const IN_FILES: Record<StartFault, { make(dir: string, log: string): void; isIn(dir: string, log: string): boolean }> =
  {
    foreignFolder: {
      make: (dir) => mkdirSync(join(dir, 'lost+found')),
      isIn: (dir) => existsSync(join(dir, 'lost+found')),
    },
    checkpoint: {
      make: (dir) => writeFileSync(join(dir, CHECKPOINT), Buffer.alloc(60)),
      isIn: (dir) => existsSync(join(dir, CHECKPOINT)) && readFileSync(join(dir, CHECKPOINT)).includes(0),
    },
    noTopicId: {
      make: (_, log) => rmSync(join(log, 'partition.metadata'), { force: true }),
      isIn: (_, log) => existsSync(log) && !existsSync(join(log, 'partition.metadata')),
    },
    full: { make() {}, isIn: () => true },
  }

function supervisedState(world: World, broker: number): SupervisedState {
  if (world.dead.has(broker)) throw new HostError(`No shell on the host of node ${broker}: No route to host.`)
  const unit = { name: 'unit kafka.service', runId: 'first', uptimeMs: null, restarts: 3, lastExit: null, marks: [] }
  if (world.broker(broker).isUp) return { ...unit, phase: 'running', uptimeMs: 3_600_000 }
  if (world.booting.has(broker)) return { ...unit, phase: 'running', uptimeMs: 1_000 }
  // A node that runs as a controller only is still a process of its unit.
  if (world.cluster.quorum.running.has(broker)) return { ...unit, phase: 'running', uptimeMs: 3_600_000 }
  return { ...unit, phase: world.crashLooping.has(broker) ? 'restarting' : 'stopped' }
}

/**
 * The hosts of the model's brokers: real files, written from the model before each step that reads them. The host of a
 * dead broker does not answer, and a directory that is beyond repair gives an I/O error.
 */
export class ModelHosts extends Hosts {
  constructor(
    private readonly world: World,
    private readonly folder: string,
  ) {
    super({ hostPrefix: ['env'], hostLogDirs: '/' })
  }

  /** Does work on the files of a broker's host. A fault that is no longer in them afterwards is remedied. */
  async on<T>(broker: number, work: () => Promise<T>): Promise<T> {
    const { world } = this
    const disks = world.dead.has(broker) ? [] : world.disksOf(broker).filter(({ ruin }) => ruin !== 'gone')
    const placeOf = ({ path, fault }: Disk): [string, string] => {
      const dir = join(this.#root(broker), path)
      return [dir, join(dir, fault?.log ?? '')]
    }
    rmSync(this.#root(broker), { recursive: true, force: true })
    for (const disk of disks) {
      const [dir, log] = placeOf(disk)
      await writeDisk(world.cluster, broker, disk.path, dir)
      for (const replica of disk.isBlank ? world.replicasOn(disk) : []) {
        if (replica.log.logEndOffset === 0) rmSync(join(dir, nameOf(replica.partition)), { recursive: true })
      }
      if (disk.fault !== null) IN_FILES[disk.fault.is].make(dir, log)
    }
    const result = await work()
    for (const disk of disks) {
      if (disk.fault !== null && !IN_FILES[disk.fault.is].isIn(...placeOf(disk))) disk.fault = null
    }
    return result
  }

  override disks(): Disks {
    const { world } = this
    const local = super.disks()
    const diskAt = (path: string): Disk | undefined => {
      const { broker, path: own } = parseHostPath(path)!
      if (world.dead.has(broker)) throw new HostError(`No shell on the host of node ${broker}: No route to host.`)
      return world.disksOf(broker).find((disk) => `${own}/`.startsWith(`${disk.path}/`))
    }
    const real = (path: string): string => {
      if (diskAt(path)?.ruin === 'gone') throw Object.assign(new Error('EIO'), { code: 'EIO' })
      const { broker, path: own } = parseHostPath(path)!
      return join(this.#root(broker), own)
    }
    const shellOf = (broker: number): Shell => {
      const [shell, root] = [local.shellOf(0), this.#root(broker)]
      // Every path in a script is absolute and quoted.
      const run: Shell['run'] = (script, options) => shell.run(script.replace(/(?<=[ <>=])'\//g, `'${root}/`), options)
      const append: Shell['append'] = (own, data) => shell.append(join(root, own), data)
      return { run, append } as Shell
    }
    return {
      stat: async (path) => localFiles.stat(real(path)),
      list: async (path) => localFiles.list(real(path)),
      open: async (path) => localFiles.open(real(path)),
      realPath: async (path) => path,
      space: async (path) => ({
        freeBytes: diskAt(path)?.fault?.is === 'full' ? 0 : 2 ** 30,
        freeInodes: null,
        isReadOnly: false,
      }),
      lockHolder: async (path) => (world.isLocked(diskAt(path)!) ? 'process 1 (java)' : null),
      layoutOf: async (broker) => ({
        logDirs: world.disksOf(broker).map(({ path }) => hostPath(broker, path)),
        config: {
          mode: world.cluster.usesZookeeper ? 'zookeeper' : 'kraft',
          isController: world.cluster.quorum.voters.includes(broker),
          // These disks have no metadata log, without which an only voter would be held.
          voters: 3,
          metadataDir: null,
          isMetadataApart: false,
          hasRemoteStorage: false,
          hasNodeId: true,
        },
        isComplete: true,
        serverLog: null,
        logCommand: null,
      }),
      logSourcesOf: async () => ({ serverLog: null, logCommand: null }),
      settingsOf: async () => ({ file: null, values: new Map(), overridden: [], isControllerOnly: false }),
      processOf: async (broker) => (world.broker(broker).isUp ? 'serving' : 'stopped'),
      stateOf: async (broker) => supervisedState(world, broker),
      shellOf,
      liveShellOf: (broker) => shellOf(broker!),
      verifyHold: async () => {},
      writerOf: shellOf,
      inOneReading: (read) => read(),
    }
  }

  #root(broker: number): string {
    return join(this.folder, `host-${broker}`)
  }
}

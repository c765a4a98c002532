import type { HostSettings } from '../kafka/config/host-settings.js'
import { hostPath, parseHostPath } from '../lib/files/host-path.js'
import { RefusedError } from '../lib/refused.js'
import { readOnlyText } from '../lib/text/wording.js'
import type { Disks, ShellLine } from './disks.js'
import { type Files, NoShellError, unusable } from './files.js'
import { findSettings } from './find-node.js'
import { knownNodes, knownNodesFile } from './known-nodes.js'
import { assumedText, layoutOf, logSourcesOf, type NodeSettings } from './layout.js'
import { localFiles } from './local-files.js'
import { processOf, runsAsController } from './node-process.js'
import { prefixSupervisor } from './prefix.js'
import { Shell } from './shell.js'
import { shellFiles } from './shell-files.js'
import type { NodeAddress, Supervisor } from './supervisor.js'

/** A placeholder id for the node on a host, until its settings or disks give its id. It is above every real id. */
export const UNNAMED_NODE = 2 ** 31

interface Connection {
  readonly shell: Shell
  readonly files: Files
}

/** The folder in which running nodes are remembered, and the `host:port` by which the cluster is named. */
export interface KnownNodesPlace {
  readonly folder: string
  readonly servers: readonly string[]
}

/** Keeps one shell for each broker's host, from its first use on. */
export class Hosts {
  /** The connections, keyed by broker and prefix, because a node may be looked for at several addresses. */
  readonly #connections = new Map<string, Connection>()
  /** The nodes whose detected settings have been noted. */
  readonly noted = new Set<number>()
  /** Receives a line about each node whose settings were detected. `isKnown` is true if an earlier run found them. */
  note: (line: string, isKnown?: boolean) => void = () => {}

  /** @param settings those that the operator has given, or null if there is no prefix */
  constructor(
    readonly settings: HostSettings | null = null,
    private readonly readOnly = false,
    private readonly known: KnownNodesPlace | null = null,
    readonly supervisor: Supervisor = prefixSupervisor(settings),
  ) {}

  /** A hash of the settings by which the hosts are reached. It is null if only this machine's disks can be read. */
  get key(): string | null {
    return this.supervisor.key
  }

  /** A read-only copy with separate shells. The caller must close those with `closeShells`. */
  withOwnShells(): Hosts {
    return new Hosts(this.settings, true, null, this.supervisor)
  }

  /** Opens the disks for one task. `addressOf` gives a broker's host name. An unknown name or cluster id is null. */
  disks(addressOf: (broker: number) => string | null = () => null, clusterId: string | null = null): Disks {
    const used = new Map<number, Connection>()
    const nodes = new Map<number, Promise<NodeSettings>>()
    const nodeAt = (broker: number): NodeAddress => ({ broker, host: addressOf(broker) })
    const accessTo = (broker: number): HostSettings => this.supervisor.accessTo(nodeAt(broker))
    const prefixOf = (broker: number): readonly string[] => {
      const obstacle = this.supervisor.noShellText?.(nodeAt(broker))
      if (obstacle) throw new NoShellError(obstacle)
      return accessTo(broker).hostPrefix
    }
    const connectionTo = (broker: number): Connection => {
      const connection = used.get(broker) ?? this.#connect(broker, prefixOf(broker), 'main')
      used.set(broker, connection)
      return connection
    }
    const find = async (broker: number): Promise<NodeSettings> => {
      const supervised = await this.supervisor.settingsOf(nodeAt(broker), disks)
      if (supervised !== null) return supervised
      const [settings, shell, id] = [accessTo(broker), disks.shellOf(broker), broker === UNNAMED_NODE ? null : broker]
      const memory = this.known && knownNodesFile(this.known.folder, settings.hostPrefix)
      const servers = this.known?.servers ?? []
      const remembered = memory === null ? [] : await knownNodes(memory)
      const node = await findSettings({ files: disks, shell, broker, id, settings, clusterId, servers, memory })
      if (node.found === undefined || this.noted.has(node.found.id)) return node
      this.noted.add(node.found.id)
      const isKnown = remembered.some((old) => old.id === node.found?.id && hostPath(broker, old.file) === node.file)
      this.note(`assumed for node ${node.found.id}: ${assumedText(node)}`, isKnown)
      return node
    }
    let reading: Map<number, Files> | null = null
    const filesOf = (broker: number, path: string): Files => {
      const { shell, files } = connectionTo(broker)
      if (reading === null || path.includes('/__cluster_metadata-0')) return files
      if (!reading.has(broker)) reading.set(broker, shellFiles(shell, {}, true))
      return reading.get(broker) ?? files
    }
    const routed =
      <Result>(call: (files: Files, path: string) => Promise<Result>) =>
      async (path: string): Promise<Result> => {
        const remote = parseHostPath(path)
        return remote === null ? call(localFiles, path) : call(filesOf(remote.broker, remote.path), remote.path)
      }
    const disks: Disks = {
      stat: routed((files, path) => files.stat(path)),
      list: routed((files, path) => files.list(path)),
      open: routed((files, path) => files.open(path)),
      space: routed((files, path) => files.space(path)),
      async lockHolder(path) {
        const broker = parseHostPath(path)?.broker
        const holder = await routed((files, own) => files.lockHolder(own))(path)
        if (holder === null || broker === undefined) return holder
        const settings = await disks.settingsOf(broker).catch(unusable)
        return (await runsAsController(disks, disks.shellOf(broker), settings, [path])) ? null : holder
      },
      async realPath(path) {
        const [remote, real] = [parseHostPath(path), await routed((files, own) => files.realPath(own))(path)]
        return remote === null ? real : hostPath(remote.broker, real)
      },
      layoutOf: async (broker) => layoutOf(broker, await disks.settingsOf(broker), accessTo(broker)),
      logSourcesOf: async (broker) => logSourcesOf(broker, (await disks.settingsOf(broker)).found, accessTo(broker)),
      settingsOf(broker) {
        const settings = nodes.get(broker) ?? find(broker)
        nodes.set(broker, settings)
        return settings
      },
      async processOf(broker) {
        const [settings, { logDirs }] = [await disks.settingsOf(broker), await disks.layoutOf(broker)]
        return processOf(disks, disks.shellOf(broker), settings, logDirs)
      },
      stateOf: (broker) => this.supervisor.stateOf(nodeAt(broker), disks),
      verifyHold: async (broker) => this.supervisor.verifyHold?.(nodeAt(broker)),
      shellOf: (broker) => connectionTo(broker).shell,
      liveShellOf: (broker, line) => this.#connect(broker, broker === null ? [] : prefixOf(broker), line).shell,
      inOneReading(read) {
        reading = new Map()
        return read().finally(() => {
          reading = null
        })
      },
      writerOf: (broker) => {
        if (this.readOnly) throw new RefusedError('readOnly', readOnlyText('nothing is changed'))
        return disks.shellOf(broker)
      },
    }
    return disks
  }

  close(): void {
    this.closeShells()
    this.supervisor.close()
  }

  closeShells(): void {
    for (const { shell } of this.#connections.values()) shell.close()
  }

  #connect(broker: number | null, hostPrefix: readonly string[], line: ShellLine): Connection {
    const key = JSON.stringify([broker, hostPrefix, line])
    const known = this.#connections.get(key)
    if (known !== undefined && !known.shell.isLost) return known
    const subject = broker === null ? 'this machine' : `the host of node ${broker}`
    const shell = new Shell(hostPrefix, subject, this.supervisor.shellStartMs)
    const connection = { shell, files: shellFiles(shell) }
    this.#connections.set(key, connection)
    return connection
  }
}

/** The disks of this machine, without access to any host. */
export const localDisks: Disks = new Hosts().disks()

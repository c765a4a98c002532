import { createHash } from 'node:crypto'
import { resolve } from 'node:path'
import { SAFE_HOST } from '../../assessment/repair/repair-commands.js'
import type { HostSettings } from '../../kafka/config/host-settings.js'
import { readJavaProperties } from '../../kafka/config/java-properties.js'
import { hostPath, parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { readOnlyText } from '../../lib/text/wording.js'
import { errorCode, type Files, HostError, readEnd, unusable } from './files.js'
import { localFiles } from './local-files.js'
import { pathWord, Shell } from './shell.js'
import { FILE_FUNCTIONS, shellFiles } from './shell-files.js'

/** Where a broker keeps its files, as `hostPath` gives them. */
export interface Layout {
  /** With the directory of the metadata log, if that is a separate one. */
  readonly logDirs: readonly string[]
  /** Whether server.properties gave them, so that none is left out. */
  readonly isComplete: boolean
  /** Whether the node also votes, and whether it is the only voter. Null: its server.properties is not named. */
  readonly role: 'broker' | 'voter' | 'onlyVoter' | null
  /** Null: none is named. */
  readonly serverLog: string | null
}

/**
 * The disks of this machine and of the brokers' hosts, for one piece of work. In it a connection that is lost stays
 * lost, and a layout is read once. On a host, the lock of a node that runs as a controller only does not count.
 */
export interface Disks extends Files {
  layoutOf(broker: number): Promise<Layout>
  /** The shell on a broker's host, for scripts that only read. */
  shellOf(broker: number): Shell
  /** The same for those that write. @throws RefusedError if nothing may be changed */
  writerOf(broker: number): Shell
}

interface Connection {
  readonly shell: Shell
  readonly files: Files
}

/** Keeps one shell for each broker's host, from its first use on. */
export class Hosts {
  /** By broker. */
  readonly #connections = new Map<number, Connection>()

  /** @param settings null: only this machine is reached */
  constructor(
    readonly settings: HostSettings | null = null,
    private readonly readOnly = false,
  ) {}

  /** Tells one set of settings from another. Null: there are none. */
  get key(): string | null {
    return this.settings && createHash('sha256').update(JSON.stringify(this.settings)).digest('hex').slice(0, 16)
  }

  /** @param addressOf the host name of a broker. Null: it is not known. */
  disks(addressOf: (broker: number) => string | null = () => null): Disks {
    const used = new Map<number, Connection>()
    const layouts = new Map<number, Promise<Layout>>()
    const settingsOf = (broker: number): HostSettings => this.#filled(broker, addressOf(broker))
    const connectionTo = (broker: number): Connection => {
      const connection = used.get(broker) ?? this.#connect(broker, settingsOf(broker))
      used.set(broker, connection)
      return connection
    }
    const routed =
      <Result>(call: (files: Files, path: string) => Promise<Result>) =>
      async (path: string): Promise<Result> => {
        const remote = parseHostPath(path)
        return remote === null ? call(localFiles, path) : call(connectionTo(remote.broker).files, remote.path)
      }
    const disks: Disks = {
      stat: routed((files, path) => files.stat(path)),
      list: routed((files, path) => files.list(path)),
      open: routed((files, path) => files.open(path)),
      space: routed((files, path) => files.space(path)),
      async isLocked(path) {
        const broker = parseHostPath(path)?.broker
        if (!(await routed((files, own) => files.isLocked(own))(path))) return false
        return broker === undefined || !(await isControllerLock(disks, broker, settingsOf(broker), path))
      },
      async realPath(path) {
        const [remote, real] = [parseHostPath(path), await routed((files, own) => files.realPath(own))(path)]
        return remote === null ? real : hostPath(remote.broker, real)
      },
      layoutOf(broker) {
        const layout = layouts.get(broker) ?? layoutOf(disks, broker, settingsOf(broker))
        layouts.set(broker, layout)
        return layout
      },
      shellOf: (broker) => connectionTo(broker).shell,
      writerOf: (broker) => {
        if (this.readOnly) throw new RefusedError('readOnly', readOnlyText('nothing is changed'))
        return disks.shellOf(broker)
      },
    }
    return disks
  }

  close(): void {
    for (const { shell } of this.#connections.values()) shell.close()
  }

  #connect(broker: number, { hostPrefix }: HostSettings): Connection {
    const known = this.#connections.get(broker)
    if (known !== undefined && !known.shell.isLost) return known
    const shell = new Shell(hostPrefix, `the host of broker ${broker}`, FILE_FUNCTIONS)
    const connection = { shell, files: shellFiles(shell) }
    this.#connections.set(broker, connection)
    return connection
  }

  #filled(broker: number, address: string | null): HostSettings {
    if (this.settings === null) {
      throw new HostError(`The host of broker ${broker} cannot be reached: give --host-prefix, or a profile with one.`)
    }
    const fill = (text: string): string =>
      text.replaceAll('{broker}', String(broker)).replaceAll('{host}', () => {
        if (address !== null && SAFE_HOST.test(address)) return address
        throw new HostError(
          `The host name of broker ${broker} is not known: write it, or {broker}, in place of {host}.`,
        )
      })
    const { hostPrefix, ...paths } = this.settings
    const filled = Object.entries(paths).map(([key, path]) => [key, fill(path)])
    return { hostPrefix: hostPrefix.map(fill), ...Object.fromEntries(filled) }
  }
}

/** This machine alone. */
export const localDisks: Disks = new Hosts().disks()

/** Kafka's own default of log.dir. */
const DEFAULT_LOG_DIR = '/tmp/kafka-logs'

async function layoutOf(files: Files, broker: number, settings: HostSettings): Promise<Layout> {
  const { serverProperties, hostLogDirs, serverLog } = settings
  const file = serverProperties === undefined ? null : hostPath(broker, serverProperties)
  const config = file === null ? new Map<string, string>() : await configIn(files, file)
  const list = (text = ''): string[] => text.split(',').flatMap((item) => item.trim() || [])
  const paths = [
    ...list(hostLogDirs ?? config.get('log.dirs') ?? config.get('log.dir') ?? DEFAULT_LOG_DIR),
    ...(hostLogDirs === undefined ? list(config.get('metadata.log.dir')) : []),
  ]
  const relative = paths.find((path) => !path.startsWith('/') || path.includes('${'))
  if (relative !== undefined) {
    throw new InputFileError(`${file}: its log directory ${relative} is no absolute path; give --host-log-dirs`)
  }
  const voters = list(config.get('controller.quorum.voters') ?? config.get('controller.quorum.bootstrap.servers'))
  const votes = list(config.get('process.roles')).includes('controller')
  return {
    logDirs: [...new Set(paths.map((path) => hostPath(broker, resolve(path))))],
    isComplete: hostLogDirs === undefined,
    role: file === null ? null : !votes ? 'broker' : voters.length === 1 ? 'onlyVoter' : 'voter',
    serverLog: serverLog === undefined ? null : hostPath(broker, serverLog),
  }
}

/**
 * Whether the node is set up as a controller only, and the lock's holder has no segment open but of the metadata log.
 * The combined process may still be shutting down after the file was edited. False if no holder is seen.
 */
async function isControllerLock(disks: Disks, broker: number, settings: HostSettings, lock: string): Promise<boolean> {
  if (settings.serverProperties === undefined) return false
  const config = await configIn(disks, hostPath(broker, settings.serverProperties)).catch(unusable)
  if (config?.get('process.roles')?.trim() !== 'controller') return false
  const holders = `for f in /proc/[0-9]*/fd/*; do [ ! $f -ef ${pathWord(lock)} ] || ls -l \${f%/*}; done`
  const open = String((await disks.shellOf(broker).run(holders)).output)
  return open.includes('/.lock') && !/(?<!\/__cluster_metadata-0)\/\d{20}\.log/.test(open)
}

/** The file holds passwords, so no message quotes it. */
async function configIn(files: Files, file: string): Promise<ReadonlyMap<string, string>> {
  const bytes = await readEnd(files, file).catch(errorCode)
  if (bytes === null) throw new InputFileError(`${file}: no such file; correct --server-properties`)
  if (typeof bytes === 'string') throw unreadable(file, bytes)
  // Kafka reads it as ISO-8859-1, in which every byte is valid.
  const { entries } = readJavaProperties(Buffer.from(bytes.toString('latin1')), file)
  return new Map([...entries].map(([key, { value }]) => [key, value]))
}

/** A file that is needed cannot be read. */
export function unreadable(path: string, code: string): InputFileError {
  const isDenied = code === 'EACCES' && parseHostPath(path) !== null
  const advice = isDenied ? "; the host prefix must lead to the broker's user or root, as sudo -n does" : ''
  return new InputFileError(`${path}: cannot be read (${code})${advice}`)
}

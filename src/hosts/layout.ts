import { resolve } from 'node:path'
import type { HostSettings } from '../kafka/config/host-settings.js'
import { listOf, readJavaProperties } from '../kafka/config/java-properties.js'
import { hostPath, pathOnHost } from '../lib/files/host-path.js'
import { InputFileError } from '../lib/input-file-error.js'
import { errorCode, type Files, readEnd, unreadable } from './files.js'
import type { Launch } from './launches.js'
import type { OwnUnit } from './own-unit.js'

/** Where a broker keeps its files, as `hostPath` gives them. */
export interface Layout {
  /** The log directories, including a separate directory of the metadata log. */
  readonly logDirs: readonly string[]
  /** Whether `logDirs` comes from server.properties, so that no directory is left out. */
  readonly isComplete: boolean
  /** Null if the node's server.properties is unknown. */
  readonly config: NodeConfig | null
  /** The path of server.log, or null if it is unknown. */
  readonly serverLog: string | null
  /**
   * The broker's user, according to its process or its unit. Without it, only the owner of the files shows the user.
   */
  readonly user?: Launch['user']
  /** A command on this machine that prints the end of the server log. If set, it is used in place of `serverLog`. */
  readonly logCommand: readonly string[] | null
  /** The files and the journal command that may show a start which failed before Kafka opened `serverLog`. */
  readonly otherLogs?: { readonly files: readonly string[]; readonly journal: readonly string[] | null }
}

export type LogSources = Pick<Layout, 'serverLog' | 'logCommand' | 'otherLogs'>

/** The settings of server.properties that decide what Kafka does with a disk. */
export interface NodeConfig {
  /** Null if the file has neither process.roles nor zookeeper.connect, so that the start script must set them. */
  readonly mode: 'kraft' | 'zookeeper' | null
  readonly isController: boolean
  /**
   * The number of nodes in controller.quorum.voters, or null if the file lists none. The addresses of
   * controller.quorum.bootstrap.servers do not count, since one of them is enough to find any number of voters.
   */
  readonly voters: number | null
  /** Set if the list of voters comes from a config provider, which only the node can read. `voters` is then null. */
  readonly hasUnreadVoters?: true
  /** The directory of the metadata log. It is null in ZooKeeper mode, and if the log directories are named by hand. */
  readonly metadataDir: string | null
  /** Whether `metadataDir` is none of log.dirs, so that Kafka looks for no partition in it. */
  readonly isMetadataApart: boolean
  readonly hasRemoteStorage: boolean
  /** Set during a migration from ZooKeeper, in which Kafka accepts the disks of either mode. */
  readonly isMigrating?: true
  /**
   * Whether the settings give an id. If not, a broker in ZooKeeper mode that lacks meta.properties generates a new one.
   */
  readonly hasNodeId: boolean
}

/** Kafka's own default of log.dir. */
const DEFAULT_LOG_DIR = '/tmp/kafka-logs'
/** Prints the end of a unit's journal, for a service that logs to no file. */
const JOURNAL = ['journalctl', '--no-pager', '-n', '5000', '-u']

/** What a node starts with. The values include passwords, so they are never stored or printed. */
export interface NodeSettings {
  /** The path of server.properties in the form of `hostPath`, or null if it is unknown. */
  readonly file: string | null
  /** The settings in the file, with the overrides of the command line applied. */
  readonly values: ReadonlyMap<string, string>
  /** The keys that its command line sets with --override, so that a change of the file does not reach them. */
  readonly overridden: readonly string[]
  /** Whether this program has edited the file for a controller only. `values` are those from before that edit. */
  readonly isControllerOnly: boolean
  /** How the node was found. It is absent if the host showed no process or unit, so that only the options count. */
  readonly found?: FoundNode
}

export interface FoundNode extends Pick<Launch, 'cwd' | 'user' | 'unit'> {
  readonly id: number
  /** The ids of all nodes that match the search. */
  readonly ids: readonly number[]
  /** With `container`, the settings file is in the node's own container, where the shell cannot read it. */
  readonly source: 'process' | 'memory' | 'service' | 'container'
  /** The server log in the form of `hostPath`. It is null if the node logs to no file, or if --server-log names one. */
  readonly log: string | null
  /** Its other log files that exist, such as that of its standard output. */
  readonly otherLogs: readonly string[]
  /** The unit that runs exactly this node, or a clause that says why its unit is in doubt. Absent if it has none. */
  readonly ownUnit?: OwnUnit | string
}

/** Describes the settings that were detected rather than given, as part of a line. Returns null if there are none. */
export function assumedText({ file, overridden, found }: NodeSettings): string | null {
  if (file === null || found === undefined) return null
  const { source, log, user, unit } = found
  const parts = [
    overridden.length > 0 && `--override of ${overridden.join(' ')}`,
    log !== null && `log ${pathOnHost(log)}`,
    user !== null && `user ${user.uid}`,
  ]
  const from = source === 'memory' ? 'as it last ran' : `from ${source === 'service' ? unit : `its ${source}`}`
  return `${[pathOnHost(file), ...parts.filter(Boolean)].join(', ')} (${from})`
}

/** Turns a line of server.properties into a comment while its node runs as a controller only. */
export const ROLES_MARK = '#kafka-recovery# '
/**
 * The heading of the settings that are appended for a controller only. Its empty line ends any value that the file's
 * last line continues.
 */
export const ROLES_BLOCK = `\n\n# kafka-recovery runs this node as a controller only. To undo that, delete this line and the settings below it, and each "${ROLES_MARK}" above.\n`

/** Matches `ROLES_BLOCK` and its settings, also after an editor has changed the line ends or the spacing. */
const ROLES_BLOCK_PATTERN =
  /(?:\n\n|\r\n\r\n|\r\r)?# kafka-recovery runs this node as a controller only\..*(?:\s+(?:process\.roles|(?:advertised\.)?listeners|log\.dirs)[ \t]*=.*)*\r?\n?/

/** The text of server.properties as it was before its node was set up as a controller only. Later additions stay. */
export function withOwnRoles(text: string): string {
  const [own = '', later] = text.split(ROLES_BLOCK_PATTERN)
  if (later === undefined) return text
  return `${own.replaceAll(ROLES_MARK, '')}${later === '' ? '' : `\n${later}`}`
}

/** @throws InputFileError in one line */
export async function readSettings(files: Files, broker: number, settings: HostSettings): Promise<NodeSettings> {
  const file = settings.serverProperties === undefined ? null : hostPath(broker, settings.serverProperties)
  return {
    file,
    overridden: [],
    ...(file === null ? { values: new Map(), isControllerOnly: false } : await configIn(files, file)),
  }
}

/** @throws InputFileError in one line */
export function layoutOf(
  broker: number,
  { file, values: config, found }: NodeSettings,
  settings: HostSettings,
): Layout {
  const { hostLogDirs } = settings
  const placed = (path: string): string => {
    const base = path.startsWith('/') ? '/' : found?.cwd
    if (base !== undefined && !path.includes('${')) return hostPath(broker, resolve(base, path))
    throw new InputFileError(`${file}: its log directory ${path} is no absolute path; give --host-log-dirs`)
  }
  const isComplete = hostLogDirs === undefined
  const dataDirs = listOf(hostLogDirs ?? config.get('log.dirs') ?? config.get('log.dir') ?? DEFAULT_LOG_DIR).map(placed)
  const ownDirs = isComplete ? listOf(config.get('metadata.log.dir')).map(placed) : []
  const hasRoles = listOf(config.get('process.roles')).length > 0
  const usesZookeeper = !hasRoles && config.has('zookeeper.connect')
  const metadataDir = isComplete && !usesZookeeper ? (ownDirs[0] ?? dataDirs[0] ?? null) : null
  const isOn = (key: string): boolean => config.get(key)?.trim().toLowerCase() === 'true'
  const voters = listOf(config.get('controller.quorum.voters'))
  // One reference to a config provider can stand for any number of voters, so it must not count as one voter.
  const hasUnreadVoters = voters.some((voter) => voter.includes('${') && !/^\d+@/.test(voter))
  const node: NodeConfig = {
    mode: usesZookeeper ? 'zookeeper' : hasRoles ? 'kraft' : null,
    isController: hasControllerRole(config),
    voters: hasUnreadVoters ? null : voters.length || null,
    ...(hasUnreadVoters && { hasUnreadVoters }),
    metadataDir,
    isMetadataApart: metadataDir !== null && !dataDirs.includes(metadataDir),
    hasRemoteStorage: ['remote.log.storage.system.enable', 'confluent.tier.feature'].some(isOn),
    ...(isOn('zookeeper.metadata.migration.enable') && { isMigrating: true }),
    hasNodeId: Number(config.get('node.id') ?? config.get('broker.id') ?? -1) >= 0,
  }
  return {
    logDirs: [...new Set([...dataDirs, ...ownDirs])],
    isComplete,
    config: file === null ? null : node,
    user: found?.user ?? null,
    ...logSourcesOf(broker, found, settings),
  }
}

/** Where a node's server log is read. It does not depend on the log directories, which may be unknown. */
export function logSourcesOf(broker: number, found: NodeSettings['found'], settings: HostSettings): LogSources {
  const { serverLog } = settings
  // The unit's name passes through the host's shell, so only a plain name is used.
  const unit = /^\w[\w@.-]*$/.exec(found?.unit ?? '')?.[0]
  const journal = unit === undefined ? null : [...settings.hostPrefix, ...JOURNAL, unit]
  return {
    serverLog: serverLog === undefined ? (found?.log ?? null) : hostPath(broker, serverLog),
    logCommand: settings.serverLogCommand ?? ((serverLog ?? found?.log) == null ? journal : null),
    ...(found?.log != null && { otherLogs: { files: found.otherLogs, journal } }),
  }
}

/** The absolute paths of a node's log directories, with metadata.log.dir first if that is set. */
export function logDirsIn(values: NodeSettings['values'], workingDir: string): string[] {
  const lists = [values.get('metadata.log.dir'), values.get('log.dirs') ?? values.get('log.dir') ?? DEFAULT_LOG_DIR]
  return lists.flatMap((list) => listOf(list)).map((dir) => resolve(workingDir, dir))
}

export { listOf }

/** Whether these settings make a node a broker. Without process.roles it is one, as in ZooKeeper mode. */
export function hasBrokerRole(values: NodeSettings['values']): boolean {
  return listOf(values.get('process.roles')).includes('broker') || !hasControllerRole(values)
}

export function hasControllerRole(values: NodeSettings['values']): boolean {
  return listOf(values.get('process.roles')).includes('controller')
}

/** Whether the node may be started as a controller only. A cluster's only node need not: it is its own quorum. */
export function mayRunAsControllerOnly(values: NodeSettings['values'], nodeCount: number): boolean {
  return nodeCount !== 1 && hasBrokerRole(values) && hasControllerRole(values)
}

/** Reads server.properties as it is with the node's own roles. The file holds passwords, so no message quotes it. */
export async function configIn(files: Files, file: string): Promise<Pick<NodeSettings, 'values' | 'isControllerOnly'>> {
  const bytes = await readEnd(files, file).catch(errorCode)
  if (bytes === null) throw new InputFileError(`${file}: no such file; correct --server-properties`)
  if (typeof bytes === 'string') throw unreadable(file, bytes)
  // Kafka reads it as ISO-8859-1, in which every byte is valid.
  const text = bytes.toString('latin1')
  return { values: valuesIn(withOwnRoles(text), file), isControllerOnly: ROLES_BLOCK_PATTERN.test(text) }
}

/** The settings in the text of a properties file. @param file names it in messages */
export function valuesIn(text: string, file: string): NodeSettings['values'] {
  return new Map([...readJavaProperties(text, file).entries].map(([key, { value }]) => [key, value]))
}

/** The entries of a list of listeners that are the controller's, or those that are not. */
export function listenersIn(values: NodeSettings['values'], key: string, ofController: boolean): string[] {
  const names = controllerListenerNamesIn(values)
  return listOf(values.get(key)).filter((one) => names.includes(one.toUpperCase().split(':')[0] ?? '') === ofController)
}

export function controllerListenerNamesIn(values: NodeSettings['values']): string[] {
  return listOf(values.get('controller.listener.names')?.toUpperCase())
}

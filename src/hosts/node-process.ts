import type { NodeProcess } from '../kafka/cluster/nodes.js'
import { type Files, unusable } from './files.js'
import { configIn, hasBrokerRole, listenersIn, type NodeSettings } from './layout.js'
import { pathWord, type Shell } from './shell.js'

/** The settings file of a twin: a temporary container that runs a node as a controller only. It is in memory. */
export const TWIN_SETTINGS = '/dev/shm/kafka-recovery-controller.properties'

/** Lists the open files, threads and listening sockets of the processes that have one of these lock files open. */
async function describeLockHolders(shell: Shell, locks: readonly string[]): Promise<string> {
  const script = `show_lock_holders ${locks.map(pathWord).join(' ')}`
  return String((await shell.run(script, { uses: 'hosts/scripts/node.sh' })).output)
}

/**
 * Whether the holder of these locks runs as a controller only. It is false if no holder is visible.
 *
 * The settings alone do not prove it: a process that started before server.properties was edited still has both roles.
 * So the holder must also have no broker thread, and no open segment outside the metadata log.
 */
export async function runsAsController(
  files: Files,
  shell: Shell,
  settings: NodeSettings | null,
  locks: readonly string[],
): Promise<boolean> {
  const setups = await Promise.all([isSetUpAsController(files, settings), isHeldByTwin(shell, locks)])
  if (!setups.includes(true)) return false
  const seen = await describeLockHolders(shell, locks)
  return seen.includes('/.lock') && !/^broker-\d|(?<!\/__cluster_metadata-0)\/\d{20}\.log/m.test(seen)
}

async function isSetUpAsController(files: Files, settings: NodeSettings | null): Promise<boolean> {
  if (settings?.file == null) return false
  // The roles may have been changed since the settings were read.
  const now = settings.found?.source === 'container' ? settings : await configIn(files, settings.file).catch(unusable)
  const values = (settings.overridden.includes('process.roles') ? settings : now)?.values
  return now?.isControllerOnly === true || (values !== undefined && !hasBrokerRole(values))
}

async function isHeldByTwin(shell: Shell, locks: readonly string[]): Promise<boolean> {
  const script = `has_holder_with_argument ${[TWIN_SETTINGS, ...locks].map(pathWord).join(' ')}`
  return (await shell.run(script, { uses: 'hosts/scripts/node.sh' })).status === 0
}

/** Whether a process that the shell can see has this file open. It searches all processes, which is slow. */
export async function isOpenInVisibleProcess(shell: Shell, path: string): Promise<boolean> {
  return (await shell.run(`list_openers ${pathWord(path)}`, { uses: 'hosts/scripts/node.sh' })).output.length > 0
}

/** What runs on the node's directories. A process in a container that the shell cannot see counts as stopped. */
export async function processOf(
  files: Files,
  shell: Shell,
  settings: NodeSettings,
  logDirs: readonly string[],
): Promise<NodeProcess> {
  const locks = logDirs.map((dir) => `${dir}/.lock`)
  if (await runsAsController(files, shell, settings, locks)) return 'controller'
  if ((await Promise.all(locks.map((lock) => files.lockHolder(lock)))).every((holder) => holder === null))
    return 'stopped'
  // Kafka opens a broker's ports only once it is unfenced, so a broker that listens on none of them is still starting.
  // One whose ports are unknown counts as serving. In /proc/net/tcp, the state 0A is LISTEN.
  const ports = listenersIn(settings.values, 'listeners', false).map((one) => Number(/\d+$/.exec(one)))
  const seen = await describeLockHolders(shell, locks)
  const open = [...seen.matchAll(/:([0-9A-F]{4}) \S+ 0A /g)].map(([, port = '']) => Number.parseInt(port, 16))
  return ports.length === 0 || seen === '' || ports.some((port) => open.includes(port)) ? 'serving' : 'starting'
}

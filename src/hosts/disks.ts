import type { NodeProcess } from '../kafka/cluster/nodes.js'
import type { SupervisedState } from '../kafka/cluster/supervision.js'
import type { Files } from './files.js'
import type { Layout, LogSources, NodeSettings } from './layout.js'
import type { Shell } from './shell.js'

/**
 * The disks of this machine and of the brokers' hosts, for one task. During that task, a lost connection stays lost,
 * and each layout is read once. On a host, the lock of a node that runs as a controller only is ignored.
 */
export interface Disks extends Files {
  layoutOf(broker: number): Promise<Layout>
  /** The `LogSources` of the layout, which can be known even if the log directories are not. */
  logSourcesOf(broker: number): Promise<LogSources>
  settingsOf(broker: number): Promise<NodeSettings>
  processOf(broker: number): Promise<NodeProcess>
  /** What the node's supervisor reports, or null if none does. */
  stateOf(broker: number): Promise<SupervisedState | null>
  /** Checks the hold before a write, for shells that cannot see Kafka's locks. @throws HostError if it is gone */
  verifyHold(broker: number): Promise<void>
  /** The shell on a broker's host, for scripts that only read. */
  shellOf(broker: number): Shell
  /**
   * Returns a shell for reading, and reconnects it if it was lost. Reads that may hang use the second, `spare` shell.
   * @param broker null for this machine
   */
  liveShellOf(broker: number | null, line: ShellLine): Shell
  /** The shell for scripts that write. @throws RefusedError if nothing may be changed */
  writerOf(broker: number): Shell
  /**
   * Caches directory listings and file metadata on hosts while `read` inspects a stopped broker's disks. Contents and
   * locks are not cached, and neither is the metadata log, which a controller may be writing.
   */
  inOneReading<Result>(read: () => Promise<Result>): Promise<Result>
}

export type ShellLine = 'main' | 'spare'

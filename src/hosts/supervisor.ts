import type { CommandPlace } from '../assessment/repair/repair-commands.js'
import type { SupervisedState, SupervisorRisk } from '../kafka/cluster/supervision.js'
import type { HostSettings } from '../kafka/config/host-settings.js'
import type { Disks } from './disks.js'
import type { NodeSettings } from './layout.js'

export type Argv = readonly [program: string, ...args: string[]]

/** A node, with its last known host name. */
export type NodeAddress = Pick<CommandPlace, 'broker' | 'host'>

/** The node of a change. */
export interface NodePlace extends CommandPlace {
  /** Whether this program has set it up as a controller only. */
  readonly isControllerOnly?: boolean
}

/**
 * - `hold` shuts the node down cleanly, whichever roles it runs with, and keeps it from being started again.
 * - `release` removes the hold, and starts nothing itself.
 * - `start` releases a stopped node, and starts it with its own roles.
 * - `startController` starts a stopped combined node as a controller only.
 * - `restart` shuts a running node down cleanly, and starts it again.
 */
export type ChangeKind = 'hold' | 'release' | 'start' | 'startController' | 'restart'

/** How often a hold repeats SIGTERM to a container, whose start script may have ignored it. */
export const SIGNAL_AGAIN_MS = 10_000

/** A change that the supervisor has accepted, and has not applied yet. */
export interface PendingChange {
  /** What is awaited, in sentences without changing numbers. */
  readonly text: string
  /** Set if the supervisor or the node is known to be at work. */
  readonly isActive?: true
  /** A node whose disks can be read during this wait, although it is not held yet. */
  readonly readableNode?: number
  /** Counters that rise as the work advances. */
  readonly progress?: Readonly<Record<string, number>>
}

/** What a change may use once the operator has confirmed it. */
export interface ChangeContext {
  readonly disks: Disks
  /** Runs a command on this machine, and shows its output and progress. Rejects if it fails. */
  run(argv: Argv): Promise<void>
  /** Repeats `check` until it returns null, and shows the wait. Rejects if it stalls. */
  waitFor(check: () => Promise<PendingChange | null>): Promise<void>
}

/**
 * A change of one node, for its preview and its execution.
 *
 * The preview must not depend on the node's state, and `perform` must finish the change from any state. Example: a dry
 * run shows the start of a node that still runs, and is approved. The node is then held, and the program is killed
 * halfway through the start. The next run must offer the same start, and complete it.
 */
export interface NodeChange {
  /** The main command, for the preview. */
  readonly argv: Argv
  /** Set if that command is the operator's own. */
  readonly isGiven?: true
  /** A sentence for everything else that is changed, such as a marker file. */
  readonly notes: readonly string[]
  /** Set if the operator has not asked for this supervisor, so that only a person may approve the change. */
  readonly needsPerson?: true
  /** Asks the supervisor whether it would admit the change, and changes nothing. @throws InputFileError in one line */
  verify?(): Promise<void>
  /** @throws InputFileError in one line */
  perform(context: ChangeContext): Promise<void>
}

/** Whatever starts and restarts the nodes of a cluster. Only `NodeChange.perform` changes a node. */
export interface Supervisor {
  /** Identifies from run to run how the disks are reached. Null if this supervisor cannot open a shell on them. */
  readonly key: string | null
  /** How long a shell may take to open, if that needs more time than a login. */
  readonly shellStartMs?: number
  /** What the operator has to accept for each stop and start. */
  readonly risk?: SupervisorRisk
  /** The nodes that it manages, running or not. Empty if it cannot list them. */
  findNodes(): Promise<readonly NodeAddress[]>
  /** The prefix of a shell on the node's disks, and where its last log is. @throws HostError */
  accessTo(node: NodeAddress): HostSettings
  /** Says why no shell can be opened on the node for now, although its settings and its log can be read. */
  noShellText?(node: NodeAddress): string | null
  /** Set if a hold gives a shell on a node that has none. */
  readonly holdGivesShell?: true
  /** The node's settings. Null if they are to be found through the shell. @throws InputFileError in one line */
  settingsOf(node: NodeAddress, disks: Disks): Promise<NodeSettings | null>
  /** Null if it does not manage the node, or keeps no state. @throws InputFileError in one line */
  stateOf(node: NodeAddress, disks: Disks): Promise<SupervisedState | null>
  /**
   * Plans a change from what `stateOf` last learned, without any I/O. Returns a clause that says why the change is not
   * possible, or null if this supervisor has no such change for the node.
   */
  plan(kind: ChangeKind, node: NodePlace): NodeChange | string | null
  /** For a supervisor whose shells cannot see the node's process. @throws HostError unless the node is held now */
  verifyHold?(node: NodeAddress): Promise<void>
  /** Ends what was opened for reading, such as helper containers. Holds stay. */
  close(): void
}

import type { RunningSimulator } from '../../src/simulator/simulator.js'
import type { Files, Times } from './files.js'
import type { Shape } from './shape.js'
import type { Write } from './writes.js'

// The format of the files in releases/. In all of their text $WORK is a scratch folder and $SERVERS the cluster.

/** `startFrom`: the broker starts with the files in this folder as its log directory. */
export type ClusterEvent =
  | Parameters<RunningSimulator['apply']>[0]
  | { readonly startFrom: readonly [broker: number, logDir: string, folder: string] }

/** One run of a released executable. */
export interface Call {
  readonly line: string
  readonly exit: number
  readonly shape: Shape
  /** Parts of the document that come from stored files, by dotted path: their values must stay, too. */
  readonly values: Readonly<Record<string, unknown>>
}

export interface RecordedStory {
  readonly name: string
  /** A key of `Recording.scenarios`. */
  readonly scenario: string
  readonly env: Readonly<Record<string, string>>
  /** What happened to the cluster while the release wrote `files`. */
  readonly history: readonly (Write | ClusterEvent)[]
  readonly files: Files
  /** The times of the files below `disks/`. A remedy's journal tells by them whether the broker has run since. */
  readonly times?: Times
  readonly steps: readonly (Call | ClusterEvent)[]
  /** Leader, assignment and log end of each partition after the last step. */
  readonly cluster: readonly string[]
  /** SHA-256 of each segment in the log directories after the last step. */
  readonly segments?: Readonly<Record<string, string>>
  /** All that the log directories hold after the last step, where that step is an undo. */
  readonly restored?: Files
}

export interface RecordedCommand {
  /** The shortest valid command line. */
  readonly line: string
  /** Words that may follow it: each option, with each of its choices. */
  readonly accepts: readonly string[]
  /** By flag. */
  readonly defaults: Readonly<Record<string, unknown>>
}

export interface Recording {
  readonly commands: readonly RecordedCommand[]
  /** Scenario files of the release, by name. */
  readonly scenarios: Readonly<Record<string, object>>
  readonly stories: readonly RecordedStory[]
}

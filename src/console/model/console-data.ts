import type { OperatorChoices } from '../../assessment/steps/choices.js'
import type { Step } from '../../assessment/steps/step.js'
import type { Supervisor } from '../../hosts/supervisor.js'
import type { SeenCluster } from '../../incident/state/seen-placements.js'
import type { WatchedCluster } from '../../kafka/cluster/watcher.js'
import type { ProfileColour, RepairCommands } from '../../kafka/config/profile-schema.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'
import type { Watched } from '../../recovery/watch/watch.js'
import type { Document } from '../../views/document.js'

/** Which cluster the console shows, and what it may do there. */
export interface Place {
  /** The profile's label or name, or else the cluster's name in Docker or Kubernetes, or else the first server. */
  readonly name: string
  /** The name of the profile, which confirmation phrases include. Null without a profile. */
  readonly savedAs: string | null
  readonly readOnly: boolean
  readonly colour: ProfileColour | null
  /**
   * The arguments that start this program, and those that connect it to the cluster. The console builds the commands
   * that it displays from them, so they hold no secret.
   */
  readonly program: readonly string[]
  readonly connectionOptions: readonly string[]
  /** False in a demo, whose files are deleted at its end. */
  readonly filesKept: boolean
  /** The lesson that a demo teaches. Null outside a demo. */
  readonly lesson: string | null
  readonly repairCommands: RepairCommands | null
  readonly supervisor?: Supervisor
}

/** A command line of this program for the console's cluster. */
export function commandOn({ program, connectionOptions }: Place, ...words: readonly string[]): string[] {
  return [...program, ...words, ...connectionOptions]
}

/** What the driver is doing. */
export interface Work {
  /** Null if the work belongs to no step, like the first reading. */
  readonly step: Step | null
  /** What the driver is reading or waiting for. */
  readonly text: string
  /** Whether the driver waits for the operator to do the step on a host. */
  readonly isByHand: boolean
  /** The finished share from 0 to 1, with the amount and the time left. Null if the work is not measured. */
  readonly progress: { readonly share: number | null; readonly text: string } | null
  /** Notes about the step, and the last lines that its command has printed. */
  readonly notes: readonly string[]
  readonly commands: readonly (readonly string[])[]
}

/** How a run has ended, if the steps do not show that. `paused` means that it stopped without a failure. */
export interface RunEnd {
  readonly kind: 'done' | 'paused' | 'failed'
  readonly texts: readonly string[]
}

/** A question to the operator. Its answer is a text, or null if it was cancelled. */
export type Question = { readonly title: string; readonly body: Document } & (
  | { readonly kind: 'choice'; readonly choices: Readonly<Record<string, string>>; readonly initial: string | null }
  | { readonly kind: 'text'; readonly label: string; readonly initial: string }
  | {
      readonly kind: 'confirmation'
      /** The text that confirms. It counts only once all of `body` has been on the screen. */
      readonly phrase: string
      /** Other words that can be typed, each with its effect. */
      readonly others?: Readonly<Record<string, string>>
      /** Further text below `body`, which the operator need not scroll through. */
      readonly details?: Document
      /**
       * The dry run that is to be approved. Its figures and steps follow `body`, and must also have been on the screen.
       */
      readonly dryRun?: DryRunPreview
    }
)

export type OpenQuestion = Question & { readonly id: number; answer(text: string | null): void }

/** Everything that the components display. It is immutable, so each change makes a new object. */
export interface ConsoleData extends Watched {
  readonly place: Place
  readonly watched: WatchedCluster
  /** What was last seen of the log directories, as it is stored on this machine. Null until it is loaded. */
  readonly directories: SeenCluster | null
  readonly choices: OperatorChoices
  /** Why the choices or the contents of directories cannot be read or kept. */
  readonly choicesProblem: string | null
  readonly directoriesProblem: string | null
  /** What the driver is doing. Null while no recovery runs. */
  readonly work: Work | null
  readonly question: OpenQuestion | null
  readonly runEnd: RunEnd | null
  /** The results and notes of this console's steps, oldest first. */
  readonly results: readonly { readonly at: Date; readonly text: string }[]
}

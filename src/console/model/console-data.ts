import type { Draft } from '../../assessment/plan/draft.js'
import { confirmedName } from '../../assessment/plan/election-policy.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import type { FoundJournal } from '../../election/journal/found.js'
import type { RestorePreview } from '../../election/restore/plan-restore.js'
import type { RestoreReport } from '../../election/restore/restore.js'
import type { RestoreWait } from '../../election/restore/wait-text.js'
import type { Supervisor } from '../../hosts/supervisor.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { SeenCluster } from '../../incident/state/seen-placements.js'
import type { WatchedCluster } from '../../kafka/cluster/watcher.js'
import type { ProfileColour, RepairCommands } from '../../kafka/config/profile-schema.js'
import type { Preflight } from '../../recovery/drive/ports/operator.js'
import type { History } from '../../recovery/history/read-history.js'
import type { RecordTimeRead } from '../../recovery/read/last-record-time.js'
import type { Notice } from '../../recovery/watch/notices.js'
import type { Outage } from '../../recovery/watch/outage.js'
import type { AdvisedSteps } from '../../recovery/watch/watch.js'
import type { SeenPartition } from '../../salvage/compare/diverging-records.js'
import type { Program } from '../../views/program.js'
import type { KeptNumbers } from '../../views/step-numbers.js'
import type { OfflineSince } from './offline-history.js'
import type { OpenedPlan } from './opened-plan.js'
import type { FinishedRun, RunUnderWay } from './run-progress.js'
import type { SavedState } from './saved-state.js'
import type { SavingState } from './saving-state.js'
import type { StepRun } from './steps-state.js'

/** Where this console is, as the header says it. */
export interface Place {
  /** The profile's label, else the first bootstrap server: for the header. */
  readonly name: string
  /** The name that the cluster is saved under; null: none. What a confirmation is typed with, else the cluster's id. */
  readonly savedAs: string | null
  readonly readOnly: boolean
  /** Colour of the saved profile. */
  readonly colour: ProfileColour | null
  /** The words by which this program was started, for commands to copy: `kafka-recovery`, or `node`, `/opt/.../kafka-recovery.js`. */
  readonly program: readonly string[]
  /** The words that connect a command to the same cluster, for commands to copy. Never a secret. */
  readonly connectionOptions: readonly string[]
  /** Plans and reports that this console writes by itself outlive it; in a demo they do not. */
  readonly filesKept: boolean
  /** One line that says what to try, in a demo; null: no demo. */
  readonly lesson: string | null
  /** The profile's commands for a broker's host; null: it has none. */
  readonly repairCommands: RepairCommands | null
  readonly supervisor?: Supervisor
}

/** What the Restore screen shows. */
export type RestoreState =
  | { readonly kind: 'reading' }
  | { readonly kind: 'failed'; readonly text: string }
  | { readonly kind: 'preview'; readonly preview: RestorePreview; readonly journals: number }
  | { readonly kind: 'running'; readonly waiting: RestoreWait | null }
  | { readonly kind: 'done'; readonly report: RestoreReport }

/** What the screen with earlier elections shows. */
type EarlierState =
  | { readonly kind: 'reading' }
  | { readonly kind: 'failed'; readonly text: string }
  | ({ readonly kind: 'read' } & History)

/** All that the screens are a function of. Immutable: a new one for each change. */
export interface ConsoleData {
  readonly place: Place
  /** For ages; goes on once a second. */
  readonly now: Date
  readonly watched: WatchedCluster
  /** Null: nothing was read yet. */
  readonly outage: Outage | null
  /** Null: this console has approved no dry run, and the steps are numbered by their place. */
  readonly numbers: KeptNumbers | null
  /** Oldest first. */
  readonly notices: readonly Notice[]
  /** When the operator said that the loss of wiped partitions is known; null: not yet. */
  readonly wipedKnownAt: Date | null
  /** How many partitions were offline, since this console opened. */
  readonly offlineHistory: readonly OfflineSince[]
  /** Null until the cluster's id is known. */
  readonly draft: Draft | null
  /** What the Plan screen shows; null: nothing was planned yet. */
  readonly plan: OpenedPlan | null
  /** For every plan of this console. */
  readonly saving: SavingState
  /** A recovery in progress. */
  readonly run: RunUnderWay | null
  /** The last one that ended here. */
  readonly finished: FinishedRun | null
  /** Elections that were made on this machine; null: they were never asked for. */
  readonly earlier: EarlierState | null
  /** The one of them whose report was opened last. */
  readonly openedRun: FinishedRun | null
  /** What interrupted runs have left on this cluster, to be restored. */
  readonly unfinished: readonly FoundJournal[]
  /** What the Restore screen shows; null: it was never opened. */
  readonly restore: RestoreState | null
  /** When the first read was made: what was so then has been so "before" it. Null: nothing was read yet. */
  readonly firstReadAt: Date | null
  readonly steps: AdvisedSteps
  /** The step that this console is doing, or did last. Null: none. */
  readonly stepRun: StepRun | null
  /** What was last read for the dry run's screens. Absent until one of them is opened. */
  readonly preflight?: Preflight
  /** What the Saved records and Account screens show. */
  readonly saved: SavedState
  /** The alarm from which the steps were last opened, with its partitions that are still offline. Null: none. */
  readonly alarmOpened: Alarm | null
  /** What this console sent to the cluster; oldest first. Empty: every screen may say that nothing was. */
  readonly sent: readonly SentEntry[]
  /** Steps that this console ran on this machine; oldest first. */
  readonly ran: readonly SentEntry[]
  /** What is remembered of log directories; null: it was not looked at yet. */
  readonly noted: SeenCluster | null
  /** Why that cannot be kept for later, one line; null: it can. */
  readonly notingProblem: string | null
  /** Times of last records that the operator asked for, by `recordTimeKey`. */
  readonly recordTimes: ReadonlyMap<string, RecordTimeRead>
  /** Lists of offline partitions show them, with the bytes of the log. */
  readonly listsTimes: boolean
  /** What electing these partitions means for consumers, as the operator asked for it last; null: never. `lines` null: it is being read. */
  readonly consumers: { readonly of: readonly PlannedPartition[]; readonly lines: readonly string[] | null } | null
  /** Records where the logs of one partition part, as the operator asked for them last; null: never. `seen` null: they are being read. */
  readonly records: { readonly name: string; readonly seen: SeenPartition | null; readonly readAt: Date } | null
}

/** Something that this console sent and that changes the cluster, as the Activity view shows it. */
interface SentEntry {
  /** Replaces SENT or RAN on the Activity screen. */
  readonly label?: 'NOT DONE' | 'STEPS'
  readonly at: Date
  /** One sentence: "Elected 37 of 40 (plan 1f3a...): 2 failed, 1 stale." Not escaped. */
  readonly text: string
}

/** What a confirmation calls the cluster; the same text as on the command line. */
export function confirmedIn({ place, watched }: Pick<ConsoleData, 'place' | 'watched'>): string {
  return confirmedName(place.savedAs, watched.snapshot?.clusterId ?? place.name)
}

/** Makes a command line of this program for the cluster that the console shows. */
export function programIn({ place }: ConsoleData): Program {
  return (words) => [...place.program, ...words, ...place.connectionOptions]
}

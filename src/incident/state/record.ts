import type { ReplicaLog, UnknownLoss } from '../../kafka/cluster/replica-log.js'
import {
  type Broker,
  isUnreachedEpoch,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import type { StopKind } from '../../kafka/replication/return-effect.js'
import type { RememberedFacts } from '../detectors/remembered.js'
import type { DeletionEvidence, ReplicaCheck, ReplicaRepair, ServedAgain, TransactionFinding } from './findings.js'
import { type NodeRecords, nodeRecordOf } from './node-records.js'
import type { SeenCluster } from './seen-placements.js'
import type { StartFault } from './start-faults.js'
import type { Commit, Truncation } from './truncation.js'

/**
 * All that is known of an incident beyond the present state of the cluster. The parts are stored apart because every
 * command reads the small one, and only the guided recovery reads the large one.
 */
export interface Incident {
  /** Emptied logs, unsaved disks and declarations: the facts that decide alarms. */
  readonly remembered: RememberedFacts
  readonly progress: Progress
  /** The replicas that each log directory held. Absent: this part, which is the largest, was not loaded. */
  readonly directories?: SeenCluster
}

/** The course of one incident, from its first step to its last. */
export interface Progress extends NodeRecords {
  /** The time at which it began, in ISO form. Null: there is no incident. */
  readonly id: string | null
  /** When no step was left. Null: some step is. */
  readonly finishedAt: Date | null
  /** It has ended with a loss that no one gave up, and no run of `recover` has failed for that yet. */
  readonly hasUnreportedLoss?: true
  /** Each election has recorded its cost here. Absent: an earlier release has begun the incident. */
  readonly recordsElections?: true
  /** The incidents before this one that are still reported, oldest first. See earlier-incidents.ts. Absent: none. */
  readonly earlier?: readonly EarlierIncident[]
  /** `host:port` of the cluster, ascending: they identify it while no broker answers. */
  readonly servers: readonly string[]
  /** The brokers as they were last seen. */
  readonly brokers: readonly Broker[]
  readonly failedDirs: readonly FailedDir[]
  /** By topic, then partition. */
  readonly partitions: readonly WatchedPartition[]
  /** What became of the disks of brokers that are still unavailable. */
  readonly disks: readonly HandledDisk[]
  /** Nothing but routine restarts has happened. Once they end, the incident before them is the current one again. */
  readonly isRoutine?: true
  /** The surviving brokers that were named to take logs from a readable disk. Absent: none. */
  readonly copies?: readonly CopyTarget[]
  /** Topics whose unclean.leader.election.enable was switched off. `before` null: the topic had no override. */
  readonly settings: readonly { readonly topic: string; readonly before: boolean | null }[]
  /** The repairs of differing replicas that have begun, and are not finished. Absent: none. */
  readonly repairs?: readonly ReplicaRepair[]
  /** An offline partition had a live replica, which shows that the controllers' own default allows no unclean election. */
  readonly isUncleanOffByDefault?: true
  /** No broker has answered since the cluster was read on its hosts, so the record alone cannot order the starts. */
  readonly isBlackout?: true
  /**
   * When offline partitions were first seen with a leader again, oldest first. A partition that has lost nothing leaves
   * `partitions`, and only this then shows that its election was accounted for.
   */
  readonly ledAgain?: readonly {
    readonly at: Date
    readonly partitions: readonly string[]
    /** As in `WatchedPartition`. */
    readonly wasAcknowledgedRead?: true
    /** The broker that has their only replicas, and whose disk was not read. See unwitnessed-logs.ts. */
    readonly unwitnessedOn?: number
  }[]
  /** When a reading last found a partition newly offline, other than by a step's stop. Absent: none has. */
  readonly lastOutageAt?: Date
  /** The unclean elections up to this time are in this account or in an earlier one. Absent: none is. */
  readonly electionsJudgedUntil?: Date
  /** What the last check for lost transaction markers has left. Absent: there was none. See transaction-checks.ts. */
  readonly transactions?: { readonly checkedAt: Date; readonly findings: readonly TransactionFinding[] }
  /** The last look at each broker's host, and at each failed directory. Absent: none. */
  readonly looks?: readonly HostRead[]
  readonly options?: RecoveryOptions
  /** Why the last reading of the consumer groups has missed some. Absent: they were never read. */
  readonly groupsNotRead?: readonly string[]
  /** The step that the operator was last asked to do on a broker's host. */
  readonly asked: { readonly step: StepSummary; readonly at: Date } | null
  /** Oldest first. */
  readonly timeline: readonly TimelineEntry[]
}

export type EarlierIncident = Omit<Progress, 'earlier'>

/**
 * What the operator has chosen for a whole incident. A recovery takes many runs, in the console and on the command
 * line, so the incident state keeps these options: a run without the flag must not replay a topic that was left out.
 */
export interface RecoveryOptions {
  /** The folder on this machine below which records are saved. Absent: the state folder. */
  readonly salvageFolder?: string
  /** The topics whose saved records no step replays. Absent: none. */
  readonly topicsNotReplayed?: readonly string[]
}

export const NO_PROGRESS: Progress = {
  id: null,
  finishedAt: null,
  servers: [],
  brokers: [],
  failedDirs: [],
  partitions: [],
  disks: [],
  nodes: [],
  settings: [],
  asked: null,
  timeline: [],
}

/** Whether a reading of the broker's logs can still show all that it held when it became unavailable. */
export function isUntruncated(progress: Progress, broker: number): boolean {
  return !nodeRecordOf(progress, broker).hasTruncated
}

/** Whether the broker was down at the last reading, and its disks are as they were when it failed. */
export function hasStayedDown(progress: Progress, broker: number): boolean {
  return isUntruncated(progress, broker) && progress.brokers.some(({ id, state }) => id === broker && state === 'down')
}

/** A look at a broker's disks on its host, also one that failed. */
export interface HostRead {
  readonly broker: number
  /** Null: all of them. */
  readonly logDir: string | null
  /** What keeps the broker from starting, or from serving its logs. */
  readonly faults: readonly StartFault[]
  /** `Hosts.key` of the settings that reached it. Null: the faults are known from a mount, an inspection or an undo. */
  readonly via: string | null
  /** It was made before a quorum had fenced the brokers, and so only for the faults. */
  readonly isProvisional?: true
  /** The end offset of each log, with its first and last epoch. Present only in ZooKeeper mode while no broker answers. */
  readonly logs?: readonly (TopicPartition & {
    readonly end: number
    readonly epochs?: ReplicaLog['epochs']
    readonly isTorn?: true
  })[]
  readonly at: Date
}

/** A log directory that was seen offline. A stopped broker reports neither the failure nor the contents. */
export interface FailedDir {
  readonly broker: number
  readonly path: string
  /** partitionName of the broker's offline replicas. With several failed directories, each lists all of them. */
  readonly partitions: readonly string[]
}

/** The broker that the operator was last asked to start. Null if a stop was asked for since, or nothing. */
export function brokerAskedToStart({ asked }: Progress): number | null {
  return asked?.step.kind === 'start' ? asked.step.broker : null
}

export function isSameDir(a: Pick<FailedDir, 'broker' | 'path'>, b: Pick<FailedDir, 'broker' | 'path'>): boolean {
  return a.broker === b.broker && a.path === b.path
}

export interface HandledDisk {
  readonly broker: number
  /** Mounted paths whose logs were read. */
  readonly read: readonly string[]
  /** Every log counts as given up. Only releases that stored no `givenUp` have set this. */
  readonly isGivenUp: boolean
  /** partitionName of the logs of which the operator has given up what only they hold. Absent: that step was not done. */
  readonly givenUp?: readonly string[]
  /** partitionName of the logs that were compared with their leaders. Absent unless the broker is `isUnread`. */
  readonly compared?: readonly string[]
  /** They were read while no broker answered, so they are read again once all partitions and leaders are known. */
  readonly isProvisional?: true
  /** When its logs were last read, from a mount or an inspection. Absent: never, or the broker has run since. */
  readonly readAt?: Date
  /** When the inspection that was imported last was made, by the clock of the host that made it. */
  readonly inspectedAt?: Date
  /** The broker's epoch when its logs were read. Absent: the controllers were not read. */
  readonly brokerEpoch?: number
  /** partitionName of the replicas that none of its remaining directories holds, beside one that is emptied. */
  readonly absent?: readonly string[]
  /** The kind of stop that the controller will count at its next start. Absent: unknown. */
  readonly stop?: StopKind
  /** Its last run ended in order, and lost no record. Absent: unknown. */
  readonly isFlushed?: true
}

export function hasGivenUpLogs({ isGivenUp, givenUp }: HandledDisk): boolean {
  return isGivenUp || givenUp !== undefined
}

/** Whether its logs were read, from a mount or an inspection. */
export function wasRead({ readAt, read }: HandledDisk): boolean {
  return readAt !== undefined || read.length > 0
}

/** A broker whose logs are replaced by those of a readable disk. */
export interface CopyTarget {
  readonly broker: number
  /** Its log directories, as this machine writes them. */
  readonly dirs: readonly string[]
  /** partitionName of the logs. */
  readonly partitions: readonly string[]
  /** The journal and the displaced logs of a run that has begun. Absent: none has. */
  readonly folder?: string
  /** named: they are still to be copied. tried: they were, or were refused. past: the broker has started since. */
  readonly phase: 'named' | 'tried' | 'past'
}

/** A replica's log as it was last read. */
export interface SeenLog {
  readonly log: ReplicaLog
  /** The partition's leader epoch at that time. */
  readonly leaderEpoch: number
  /** broker: over the network, so it may have changed before the broker stopped. disk: from the stopped broker's disk. */
  readonly source: 'broker' | 'disk'
  /** A later reading or a save has shown that producers were writing to it. */
  readonly isGrowing?: true
  /** It lacks committed records that it held earlier. */
  readonly hasShrunk?: true
  /** Its disk shows damage: the log may have held more, and a broker that loads it may keep less. */
  readonly isDamaged?: true
  /** Its broker was killed, and a part of the log was not checked for damage, at which a start would truncate it. */
  readonly isPartlyChecked?: true
  /** What can be saved from its disk, where a starting broker loads less: a stray, or batches behind damage. */
  readonly salvageable?: ReplicaLog
  /** The end offset that a torn log had at least reached, as its indexes and checkpoints show. */
  readonly formerEnd?: number
  /** Its damage lies before its last batch, and nothing else suggests that it has held more. */
  readonly isEndIntact?: true
}

/** Whether a log cannot have grown between its reading and the leader epoch in which the partition was offline. */
export function isExact(seen: SeenLog | undefined, leaderEpoch: number): boolean {
  return seen !== undefined && (seen.source === 'disk' || seen.leaderEpoch === leaderEpoch)
}

/** Whether a log is exact, and shows no sign of having lost records. */
export function isWholeLog(seen: SeenLog, leaderEpoch: number): boolean {
  return isExact(seen, leaderEpoch) && !isTornOrDamaged(seen) && !seen.hasShrunk
}

export function isTornOrDamaged({ isDamaged, formerEnd }: Pick<SeenLog, 'isDamaged' | 'formerEnd'>): boolean {
  return isDamaged === true || formerEnd !== undefined
}

/**
 * Whether a log has a leader epoch that the partition has not reached, as after a restore of the controllers. The next
 * leaders use such epochs a second time, so neither epochs nor roles prove anything about its records.
 */
export function isAheadOfMetadata({ log }: SeenLog, state: PartitionState): boolean {
  return isUnreachedEpoch(log.epochs.at(-1)?.epoch ?? 0, state)
}

/** All that each replica was seen to hold, with the records that its broker would not load. */
export function logsSeenIn({ logs }: WatchedPartition): ReplicaLog[] {
  return logs.map(({ log, salvageable }) => salvageable ?? log)
}

/** What one salvage holds of a partition. */
export interface SavedRanges {
  readonly folder: string
  /** The partition's leader epoch at the time of the save. */
  readonly leaderEpoch: number
  readonly ranges: readonly LostRange[]
}

/** A partition whose records may be cut in this incident. */
export interface WatchedPartition extends TopicPartition {
  /** As it was last seen. Null: only a salvage has named it so far. */
  readonly state: PartitionState | null
  /** Empty once every replica is in sync. */
  readonly logs: readonly SeenLog[]
  /** Every offset that any replica was seen with, by leader epoch. */
  readonly held: readonly LostRange[]
  /** Of `held`, what the log of the last leader that was read lacks. */
  readonly cut: readonly LostRange[]
  /** One entry for each salvage that holds records of it. */
  readonly saved: readonly SavedRanges[]
  /**
   * The offsets that an earlier incident has truncated, and of those the ones that it has replayed or only saved. A disk
   * that is still away may hold them, and they must not be counted or saved a second time. Absent: none.
   */
  readonly earlier?: {
    readonly cut: readonly LostRange[]
    readonly replayed: readonly LostRange[]
    readonly saved: readonly SavedRanges[]
  }
  /** Offsets that a save has found damaged on a replica, so that no retry brings them. Absent: none. */
  readonly damaged?: readonly { readonly broker: number; readonly ranges: readonly LostRange[] }[]
  /** Offsets that could not be saved, and that the operator has given up. */
  readonly givenUp: readonly LostRange[]
  /**
   * Offsets of logs that were given up whole or lost with their disks, and those that a confirmed election truncates.
   * Other replicas' copies are still saved.
   */
  readonly writtenOff?: readonly LostRange[]
  /** Offsets that one replica had deleted while another log still held them. See deletions.ts. Absent: none. */
  readonly deleted?: readonly LostRange[]
  /** Absent: none of `deleted` is known to be of the branch that the deletion covered. */
  readonly deletionEvidence?: DeletionEvidence
  /** Offsets that the leader has either deleted or never had (`rangesOfUnknownBranch`). Absent: none. */
  readonly ofUnknownBranch?: readonly LostRange[]
  /** Offsets with the epochs of their batches, which the leader has dropped. `held` has them as the leader reports them. */
  readonly ofDroppedEpochs?: readonly LostRange[]
  /** The deleted offsets that the leader serves again. Absent: none. */
  readonly servedAgain?: ServedAgain
  /** Saved offsets that a finished run of produce has dealt with. */
  readonly produced: readonly LostRange[]
  /** Of `produced`, the offsets that it has not sent for these reasons. Absent: none. */
  readonly leftOut?: { readonly deleted: readonly LostRange[]; readonly expired: readonly LostRange[] }
  /** Offsets that no salvage at hand holds, and whose copies the leader has. Absent: none. */
  readonly replayedElsewhere?: readonly LostRange[]
  /** The number of records that were produced again. */
  readonly producedRecords: number
  /**
   * What the last replay has left wrong, in offsets. withheld: saved records that it left out although the topic may
   * need them. overwritten: the application's records that have an older value on top. maybeOverwritten: offsets that
   * Kafka cleaned before the replay could check them. Absent: nothing.
   */
  readonly leftWrong?: {
    readonly withheld: number
    /** Why it has left them out. Absent: none is withheld, or an earlier release has replayed. */
    readonly causes?: readonly WithheldCause[]
    readonly overwritten: number
    readonly maybeOverwritten?: number
  }
  /** Why it may have lost more than `cut`, with at most one entry for each broker. See unknown-loss-list.ts. */
  readonly unknownLosses: readonly RecordedLoss[]
  /** Set in the account of an earlier incident, which keeps no truncations. See `offsetsShownOnlyByCommits`. */
  readonly shownByCommits?: number
  /**
   * No replica has a record from before `leaderEpoch`, or will bring one back. `at`: when that was first seen.
   * `brokers`: those that had lost their data. Absent: some replica has one, or may.
   */
  readonly lost?: { readonly at: Date; readonly leaderEpoch: number; readonly brokers: readonly number[] }
  /** Its logs may have diverged below an epoch history, where Kafka truncates nothing. The replicas still look in sync. */
  readonly mayDiffer?: true
  /** Absent: its replicas have not been compared. */
  readonly check?: ReplicaCheck
  /** Only in files of earlier releases. Nothing reads it, since it rested on a clean stop, which proves too little. */
  readonly wasAcknowledgedRead?: true
  /** In `state`, the original disk of its leader or last leader showed that nothing was ever written to it. */
  readonly isUnwritten?: true
  /** The commits of groups as they were read while it was offline. Absent: none. */
  readonly commits?: readonly Commit[]
  /** Its truncations, and what they mean for each group. Absent: none. */
  readonly truncations?: readonly Truncation[]
}

/** The findings of a replay for which it leaves out records that the topic may need. */
export const WITHHELD_CAUSES = ['unknownOutcome', 'keyMaybeDeleted', 'belowLogStart'] as const
export type WithheldCause = (typeof WITHHELD_CAUSES)[number]

/** An unclean election whose cost no reading has seen, so that it is unknown whose log lost records. See unseen-elections.ts. */
export interface UnseenElection {
  readonly cause: 'unseenElection'
  readonly broker: null
  readonly leader: number
  readonly at: Date
}

export type RecordedLoss = UnknownLoss | UnseenElection

/** What identifies and describes a step, also after it is done. */
export interface StepSummary {
  readonly id: string
  readonly kind: string
  readonly title: string
  readonly reason: string
  readonly broker: number | null
  readonly partitions: readonly TopicPartition[]
}

/** begun: written before the step's first write, so that a killed run leaves a trace. */
export const STEP_RESULTS = ['begun', 'done', 'failed', 'skipped'] as const
export type StepResult = (typeof STEP_RESULTS)[number]

export interface TimelineEntry {
  readonly at: Date
  /** One sentence for the summary. */
  readonly text: string
  /** Null: something that was observed, and no step. */
  readonly step: (StepSummary & { readonly result: StepResult }) | null
}

/** What steps and salvages add to the record. What every reading notes is left out, or two consoles would never rest. */
export function operatorFacts({ timeline, settings, disks, partitions }: Progress): unknown {
  return [
    timeline.filter(({ step }) => step !== null).length,
    settings,
    disks,
    partitions.flatMap(({ saved }) => saved),
  ]
}

/** Whether the partition's replicas were found to differ, or may hold different records under the same leader epochs. */
export function mayReplicasDiffer({ mayDiffer, check }: WatchedPartition): boolean {
  return mayDiffer === true || (check?.differences.length ?? 0) > 0
}

import type { Room, SeenBroker } from '../../incident/seen-placements.js'
import type { BrokerState, ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { RunRecord } from '../../recovery/repair/run-records.js'
import type { Assessment } from '../assessment.js'
import type { AffectedPartition } from './affected-partitions.js'
import type { DiagnosedDirectory } from './diagnosis.js'
import type { Gate } from './gate.js'
import type { HeldPartitions } from './held-partitions.js'
import type { RestartImpact } from './impact.js'
import type { TakenMethod } from './method.js'
import type { RepairPhase } from './phase.js'
import type { ReturnProgress } from './progress.js'
import type { OtherFailed, RepairMethod, RepairStep, StartGates } from './repair-step.js'
import type { MaybeWiped } from './wiped.js'

/** A log directory of a broker. */
export interface RepairTarget {
  readonly broker: number
  readonly path: string
}

/** What is known of a failed directory, its broker and the partitions on it, as read now and as seen before. */
export interface RepairReading {
  readonly broker: number
  readonly path: string
  readonly snapshot: ClusterSnapshot
  readonly brokerState: BrokerState
  readonly host: string | null
  readonly directory: DiagnosedDirectory
  /** All directories of that broker. */
  readonly directories: readonly DiagnosedDirectory[]
  readonly phase: RepairPhase
  readonly held: HeldPartitions
  readonly affected: readonly AffectedPartition[]
  readonly impact: RestartImpact
  /** What forbids a start with this directory emptied, without the partitions of the other failed ones. */
  readonly gate: Gate
  readonly starts: StartGates
  readonly wiped: readonly MaybeWiped[]
  readonly progress: ReturnProgress
  /** The one list of steps, which gives the next action. */
  readonly guide: Assessment
  /** The broker's other directories that failed too. */
  readonly otherFailed: readonly OtherFailed[]
  /** When it was first seen up with emptied replicas of the directory: its disk is not the old one any more. Null: it was not. */
  readonly seenEmptiedAt: Date | null
  /** What room the directory had when it was last seen as good. Null: not known. */
  readonly roomSeen: Room | null
  readonly mode: 'kraft' | 'zookeeper' | 'unknown'
  /** As reported now, or as it was seen before. Null: neither. */
  readonly config: SeenBroker | null
  /** What could not be read or kept, one line each. */
  readonly problems: readonly string[]
}

/** A repair as it stands: what was read, and the steps that follow from it. */
export interface Repair {
  readonly reading: RepairReading
  readonly method: RepairMethod
  /** The same, with why. */
  readonly taken: TakenMethod
  readonly steps: readonly RepairStep[]
  /** Commands that were run for it, the oldest first. */
  readonly runs: readonly RunRecord[]
}

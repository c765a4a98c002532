import type { DiskState } from '../../incident/detectors/declarations.js'
import type { Progress, StepSummary } from '../../incident/record.js'
import { isDestructive, REMEDY_CODES, type StartFault } from '../../incident/start-faults.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { ACKNOWLEDGED_CODES } from '../plan/plan.js'
import type { Cost } from './cost.js'

/** What a step can need acknowledged: the codes of an election, and those of the other steps. */
export const STEP_CODES = [
  ...ACKNOWLEDGED_CODES,
  'readFailingBroker',
  'unsavedDisk',
  'repairDisk',
  'recreateEmpty',
  'fewerReplicas',
  'stopForCopy',
  'endQuorum',
  'supervised',
  'wiped',
  ...REMEDY_CODES,
  'destructiveStart',
  'staleMetadata',
] as const
export type StepCode = (typeof STEP_CODES)[number]

/** The offsets to save of one partition, by the replica that holds them. */
export interface WantedRecords extends TopicPartition {
  readonly replicas: readonly { readonly broker: number; readonly ranges: readonly LostRange[] }[]
}

/** A new assignment. */
export interface Move extends TopicPartition {
  readonly topicId: string | null
  readonly from: readonly number[]
  readonly to: readonly number[]
}

/** A log directory that is not as it was when the broker last ran. `path` null: all of the broker's directories. */
export interface ChangedDisk {
  readonly path: string | null
  readonly disks: DiskState
}

/**
 * down: what became of a broker that is down. directory: of a failed directory. returned: whether a running broker
 * came back with its original data.
 */
export type StateQuestion = 'down' | 'directory' | 'returned'

/** mount: where this machine can read the broker's disk. copy: where it can write a surviving broker's directories. */
export type DiskQuestion = StateQuestion | 'mount' | 'copy'

/** The brokers with readable disks, and those that could take their logs, the most useful one first. */
export interface CopyChoice {
  readonly sources: readonly number[]
  readonly targets: readonly { readonly broker: number; readonly partitions: readonly TopicPartition[] }[]
}

/** A log on a readable disk, and the surviving replica's log that it replaces. */
export interface CopiedLog extends TopicPartition {
  readonly topicId: string | null
  readonly source: ReplicaLog
  readonly displaced: ReplicaLog
}

/**
 * mayLead: Kafka may elect its shorter log. leads: it serves a log that was emptied. repair: a directory has failed.
 * copy: it takes the logs of a readable disk. unflushed: it is a last leader that was killed, and would be elected
 * before a replica that may have more committed records can be read.
 */
export type StopCause = 'mayLead' | 'leads' | 'repair' | 'copy' | 'unflushed'

/**
 * metadataLost: no voter has a whole log. betterCopy: most voters have lost theirs, and a broker's copy is later than the
 * rest. unreadVoter: one that cannot be read may have the best. staleMajority: voters without the best log run as a majority.
 */
export type QuorumObstacle = 'metadataLost' | 'betterCopy' | 'unreadVoter' | 'staleMajority' | 'tooFewVoters'

/** What a step does. Front ends show it and perform it, and decide nothing. */
export type Action =
  | { readonly kind: 'fixRecord' | 'chooseLeader'; readonly problem: string }
  | {
      readonly kind: 'restoreQuorum'
      readonly problem: string
      /** The combined nodes to start as controllers only, and the others that would do. Empty: none is known. */
      readonly controllerOnly: readonly number[]
      readonly others: readonly number[]
      /** The brokers that run, and would not come back from a restart. */
      readonly survivors: readonly number[]
      /** The one voter to start, where the hosts are read. `stops`: the brokers that wait for a quorum, and stop first. */
      readonly start?: { readonly node: NodeOnHost; readonly stops: readonly number[] }
      /** Why the hosts show that no voter may start. `faults`: those that keep a controller from starting. */
      readonly held?: {
        readonly obstacle: QuorumObstacle
        readonly nodes: readonly NodeOnHost[]
        readonly faults: readonly StartFault[]
      }
    }
  | { readonly kind: 'restoreAssignments' | 'acknowledgeWiped' }
  | { readonly kind: 'disableUnclean'; readonly topics: readonly string[]; readonly isKnownOn: boolean }
  | { readonly kind: 'restoreUnclean'; readonly settings: Progress['settings'] }
  | {
      readonly kind: 'declare'
      readonly broker: number
      readonly question: DiskQuestion
      readonly logDir: string | null
      /** Present for the question `copy`. */
      readonly copy?: CopyChoice
      /** The question `mount` is asked ahead of a leader that may pass this disk over. It returns if that happens. */
      readonly isEarly?: true
    }
  | {
      readonly kind: 'stop'
      readonly broker: number
      readonly cause: StopCause
      /** Brokers whose copies it endangers, and the offsets that they are known to hold. */
      readonly endangered: { readonly brokers: readonly number[]; readonly offsets: number; readonly isEmpty: boolean }
      /** The number of partitions that lose their leader until it returns. */
      readonly goOffline: number
      /** The broker's own node, if the quorum needs it to start again as a controller only. */
      readonly controllerOnly?: readonly number[]
      /** How often it has come back from this stop although no step started it. Absent: never. */
      readonly returns?: number
    }
  | {
      readonly kind: 'start'
      readonly broker: number
      readonly changed: readonly ChangedDisk[]
      readonly isFenced: boolean
      /** The number of partitions that may get a leader, and of those that get a replica to elect. */
      readonly recovers: number
      readonly electable: number
      /** `recovers` if it was killed. Absent: the kind of its stop is known, or decides no leader. */
      readonly recoversIfKilled?: number
      /** The partitions that it brings back without any of their records. */
      readonly emptied: readonly TopicPartition[]
      /** The cluster has no other broker. */
      readonly isAlone?: true
      /** Whether it follows other leaders with logs that no one has read. */
      readonly followsUnread: boolean
      /** Offsets of the best logs that the leaders after its start are known to lack. */
      readonly truncates: number
      /** Whether a log that was not read may lead a partition of which records were saved. */
      readonly mayCutSaved: boolean
      /** What is known to keep it from starting or serving, and what no earlier step remedies. Absent: nothing. */
      readonly faults?: readonly StartFault[]
      /** Other nodes that have to run first, as controllers only, for it to find a quorum. */
      readonly controllerOnly?: readonly number[]
      /** Its node runs as a controller only, and is restarted with both roles. */
      readonly restoreRoles?: true
    }
  | {
      readonly kind: 'inspect'
      readonly broker: number
      readonly mounts: readonly string[]
      /** Present if nothing is declared yet, and the host is to show it. `logDir` null: of all its directories. */
      readonly look?: { readonly logDir: string | null }
    }
  /**
   * Faults of a stopped broker's disks. remedy: the program changes files, for all automatic faults or for one kind whose
   * risk is accepted. fix: a person does, and the program checks.
   */
  | { readonly kind: 'remedy'; readonly broker: number; readonly faults: readonly StartFault[] }
  | { readonly kind: 'fix'; readonly broker: number; readonly faults: readonly StartFault[] }
  | {
      readonly kind: 'save'
      /** The broker whose mounted directories are read. Null: running brokers are. */
      readonly disk: { readonly broker: number; readonly mounts: readonly string[] } | null
      readonly records: readonly WantedRecords[]
      /** Offsets that are known to be cut. The rest of `records` is a precaution. */
      readonly offsets: number
      /** Brokers that are read although one of their directories has failed. */
      readonly failingBrokers: readonly number[]
    }
  | { readonly kind: 'giveUp'; readonly broker: number }
  | {
      readonly kind: 'copy'
      /** The stopped broker whose logs are replaced, and its directories on this machine. */
      readonly broker: number
      readonly dirs: readonly string[]
      readonly from: { readonly broker: number; readonly mounts: readonly string[] }
      readonly logs: readonly CopiedLog[]
      /** The folder of an interrupted run, which this one finishes. Null: there was none. */
      readonly folder: string | null
      /** Offsets that it gains. */
      readonly offsets: number
    }
  | {
      readonly kind: 'elect'
      /** `leader` null: it is chosen once an earlier step has made the logs readable. */
      readonly leaders: readonly (TopicPartition & { readonly leader: number | null })[]
      /** Leaders that were chosen by hand. `change`: why the choice is not followed; null: it is. Absent: none. */
      readonly choices?: readonly (TopicPartition & { readonly broker: number; readonly change: string | null })[]
      /** The unavailable brokers with a replica of these partitions: by what comes back of it. */
      readonly missing?: Readonly<Record<'gone' | 'emptied' | 'returning', readonly number[]>>
      /** Why the saved choices could not be read. */
      readonly choicesProblem?: string
      /**
       * The best alternative: these brokers start first, which costs `extra` more. Null: no broker that will return has
       * a replica of these partitions. Absent: the step is a forecast.
       */
      readonly alternative?: { readonly brokers: readonly number[]; readonly extra: Cost } | null
    }
  | { readonly kind: 'recreate' | 'reassign'; readonly moves: readonly Move[] }
  | {
      readonly kind: 'wait'
      readonly until: 'answers' | 'caughtUp' | 'minIsr' | 'freshView' | 'vote' | 'started' | 'fenced'
      readonly broker: number | null
    }
  | { readonly kind: 'wait'; readonly until: 'held'; readonly broker: number; readonly seconds: number }
  | { readonly kind: 'produce'; readonly folders: readonly string[]; readonly offsets: number }

/** A step as a rule gives it, before it has an id and words. */
export interface ProposedStep {
  readonly action: Action
  readonly partitions: readonly TopicPartition[]
  readonly accept?: readonly StepCode[]
}

/** A step that is still to be done. Those after the first are a forecast: each answer and each start can change them. */
export interface Step extends StepSummary {
  readonly kind: Action['kind']
  readonly state: 'ready' | 'blocked'
  readonly action: Action
  readonly accept: readonly StepCode[]
  /** The command that does it, without connection options. Null: the operator does it, or time does. */
  readonly args: readonly string[] | null
  /** The recovery can go on without it. */
  readonly isOptional: boolean
  /** Records can be lost at any moment until it is done. */
  readonly isUrgent: boolean
}

export interface Advice {
  readonly done: readonly StepSummary[]
  /** In order. Empty: nothing is left to do. */
  readonly steps: readonly Step[]
}

/** Identifies a step that is given at most once in a path, or that the operator has skipped. */
export function stepKey(action: Action): string {
  if (action.kind === 'declare' && action.question === 'copy') return 'copyTarget'
  if (action.kind === 'stop' && action.cause === 'copy') return 'stopForCopy'
  if (action.kind === 'stop' && action.cause === 'unflushed') return `stopAgain-${action.broker}`
  if (action.kind === 'declare' && action.isEarly) return `offerDisk-${action.broker}`
  if (action.kind === 'declare') return `declare-${action.broker}-${action.logDir ?? action.question}`
  if (action.kind === 'remedy') {
    const [first] = action.faults
    return `remedy-${action.broker}${first?.accept === undefined ? '' : `-${first.code}`}`
  }
  // A fix that was skipped for a lesser fault must not let a later start destroy records.
  if (action.kind === 'fix') return `fix-${action.broker}${action.faults.some(isDestructive) ? '-records' : ''}`
  if (action.kind === 'inspect' && action.look !== undefined) return `look-${action.broker}-${action.look.logDir}`
  if (action.kind === 'restoreQuorum' && action.start !== undefined) return `restoreQuorum-${action.start.node.id}`
  if (action.kind === 'wait') return `${action.until === 'held' ? 'hold' : 'wait'}-${action.broker ?? action.until}`
  return action.kind === 'stop' && action.cause === 'repair' ? `stop-${action.broker}` : action.kind
}

/** The broker whose process or disk the step is about. */
export function brokerOf(action: Action): number | null {
  if (action.kind === 'save') return action.disk?.broker ?? null
  if (action.kind === 'restoreQuorum') return action.start?.node.id ?? null
  return 'broker' in action ? action.broker : null
}

/** Whether the step stops a broker whose early return does harm: it would lead with a short log, or end a copy. */
export function mustHold(
  action: Action,
): action is Action & { readonly kind: 'stop'; readonly cause: Exclude<StopCause, 'repair' | 'unflushed'> } {
  return action.kind === 'stop' && action.cause !== 'repair' && action.cause !== 'unflushed'
}

/** Whether the step guards against a loss that nothing shows yet. The operator may skip it for a shorter outage. */
export function isPrecaution(action: Action): boolean {
  return action.kind === 'declare' ? action.isEarly === true : action.kind === 'stop' && action.cause === 'unflushed'
}

/** Whether a step on a host ends a process, at a cost that has to be acknowledged first. */
export function takesDown({ kind, accept }: Step): boolean {
  return (kind === 'stop' && accept.length > 0) || accept.includes('endQuorum')
}

/** Whether the step belongs to a copy. All of these are optional, and skipping one declines the copy. */
export function isPartOfCopy(action: Action): boolean {
  return COPY_KEYS.includes(stepKey(action))
}

export const COPY_KEYS: readonly string[] = ['copyTarget', 'stopForCopy', 'copy']

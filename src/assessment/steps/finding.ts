import type { LostRange } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { Replica } from './world.js'

/**
 * Why a start has to wait, as far as one partition shows it.
 * emptiedLeader: it follows `holder`, whose log was emptied.
 * silent: the log on `holder` is unknown although its broker runs, and it would lead or follow a suspect leader.
 * unsaved: records on `holder` can be read and are not saved yet. unreadDisk: those on `holder` cannot be read.
 * replaces: it makes a leader of an emptied log, which would have to be stopped again while `holder` is unavailable.
 */
export interface Risk {
  readonly code: 'emptiedLeader' | 'silent' | 'unsaved' | 'unreadDisk' | 'replaces'
  readonly holder: number
}

/** What the start of one broker does to one partition. */
export interface StartEffect {
  readonly broker: number
  readonly risks: readonly Risk[]
  /** The replicas of which one may lead then. */
  readonly leaders: readonly number[]
}

/** Offsets of one replica that no salvage holds yet. */
export interface Unsaved {
  readonly copy: Replica
  /** Another log shows that they have diverged. */
  readonly diverged: readonly LostRange[]
  /** A leader that was not read may lack them. */
  readonly doubtful: readonly LostRange[]
}

/** A running broker that has to be stopped, and the replicas that it endangers. */
interface Danger {
  readonly broker: number
  readonly holders: readonly Replica[]
}

/** What follows from one partition alone. */
export interface Findings {
  /** The best live replica. Null: there is none, or the partition has a leader. */
  readonly live: Replica | null
  /** The running replica that Kafka elects as soon as anything touches the partition. */
  readonly touched: Replica | null
  readonly dangers: readonly Danger[]
  readonly unsaved: readonly Unsaved[]
  /** The best live log and its equals. An unread replica may become leader, so the newest records of one are saved. */
  readonly exposed: readonly Replica[]
  readonly starts: readonly StartEffect[]
}

/** Whether the replica may hold records that come back with it. */
export function mayHold({ returns, fate, log }: Replica): boolean {
  return returns && (fate === 'kept' || fate === 'unsure') && (log === null || !isEmptyLog(log))
}

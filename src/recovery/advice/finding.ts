import type { LostRange } from '../planning/plan.js'
import { isEmptyLog } from '../planning/rank.js'
import type { Copy } from './world.js'

/**
 * Why a start would lose records of a partition.
 * wipes: it makes a leader of a log with less than the live replica on `holder`.
 * waitsFor: the same, and `holder` is unavailable. emptiedLeader: it follows `holder`, whose log was emptied.
 * silent: the log on `holder` is unknown although its broker runs, and it would lead or follow a suspect leader.
 * unsaved: records on `holder` can be read and are not saved yet. unreadDisk: those on `holder` cannot be read.
 */
export interface Risk {
  readonly code: 'wipes' | 'waitsFor' | 'emptiedLeader' | 'silent' | 'unsaved' | 'unreadDisk'
  readonly holder: number
}

/** What the start of one broker does to one partition. */
export interface StartEffect {
  readonly broker: number
  readonly risks: readonly Risk[]
  /** The replica that may lead then; null: none. */
  readonly leader: number | null
  /** It leads before an unread replica is back, which may have a diverged tail (other) or the newest records (last). */
  readonly passes: 'last' | 'other' | null
}

/** Offsets of one replica that no salvage holds yet. */
export interface Unsaved {
  readonly copy: Copy
  /** Another log shows that they have diverged. */
  readonly diverged: readonly LostRange[]
  /** A leader that was not read may lack them. */
  readonly doubtful: readonly LostRange[]
}

/** A running broker that has to be stopped, and the replicas that it endangers. */
export interface Danger {
  readonly broker: number
  readonly holders: readonly Copy[]
}

/** What follows from one partition alone. */
export interface Findings {
  /** The live replica to elect. Null: there is none, or the partition has a leader. */
  readonly candidate: Copy | null
  /** Unavailable replicas that will return and may hold more than the candidate. */
  readonly awaited: readonly Copy[]
  readonly dangers: readonly Danger[]
  readonly unsaved: readonly Unsaved[]
  /** The best live log and its equals. An unread replica may become leader, so the newest records of one are saved. */
  readonly exposed: readonly Copy[]
  readonly starts: readonly StartEffect[]
  /** The running broker that any start makes leader, although its log is unknown. */
  readonly blindLeader: number | null
}

/** Whether the replica may hold records that come back with it. */
export function mayHold({ returns, fate, log }: Copy): boolean {
  return returns && (fate === 'kept' || fate === 'unsure') && (log === null || !isEmptyLog(log))
}

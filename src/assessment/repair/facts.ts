import type { DiskState } from '../../incident/detectors/declarations.js'
import { type UnreadDisk, withoutUnreadLogsWhere } from '../../incident/detectors/unread-disks.js'
import { unreadLogsToSaveBeforeStart } from '../../incident/detectors/unread-disks-advice.js'
import { brokerDisksLookup } from '../../incident/disks/disks.js'
import type { Directory, HeldPartitions } from '../../incident/state/directories.js'
import type { RunRecord } from '../../incident/state/repair-runs.js'
import { type BrokerState, partitionName } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import { lastKnownHostname } from '../steps/inspect-rules.js'
import { type AffectedPartition, affectedPartitions, type MaybeWiped, maybeWiped } from './affected-partitions.js'
import type { Contents } from './contents.js'
import { type Gates, gatesOf } from './gate.js'
import { type RestartImpact, restartImpact } from './impact.js'
import { type ReturnProgress, returnProgress } from './progress.js'

/**
 * failed: the broker is up, and the directory is offline. away: the broker is down or fenced. emptyBack: it is up with
 * an emptied replica that may lead. wiped: such a replica may have led. unknown: the directory was not reported.
 */
export type RepairPhase = 'nothing' | 'failed' | 'away' | 'emptyBack' | 'wiped' | 'catchingUp' | 'unknown'

/** An assessment, filtered by one directory. */
export interface RepairFacts extends Gates {
  readonly broker: number
  readonly path: string
  readonly assessment: Assessment
  readonly brokerState: BrokerState
  readonly host: string | null
  readonly directory: Directory
  /** All directories of the broker. */
  readonly directories: readonly Directory[]
  readonly phase: RepairPhase
  /** The declared state of the directory, which the steps follow. Null: none is declared. */
  readonly declared: DiskState | null
  readonly held: HeldPartitions
  readonly affected: readonly AffectedPartition[]
  readonly impact: RestartImpact
  readonly wiped: readonly MaybeWiped[]
  readonly progress: ReturnProgress
  /** When the broker was seen up with this directory emptied. Null: it was not. */
  readonly seenEmptiedAt: Date | null
  /** The logs that elections left unread on the broker, and those of them that only this directory's disk holds. */
  readonly unreadDisks: readonly UnreadDisk[]
  readonly unreadOnDisk: readonly UnreadDisk[]
  /** Oldest first. */
  readonly runs: readonly RunRecord[]
}

export function factsOf(
  assessment: Assessment,
  own: Contents,
  all: readonly Contents[],
  writtenOff: ReadonlySet<string>,
  previous: ReturnProgress | null,
): RepairFacts {
  const { reading, incident } = assessment
  const { path, directory, held } = own
  const { broker } = directory
  const affected = affectedPartitions(assessment, broker, held)
  const impact = restartImpact(assessment, own, affected)
  const progress = returnProgress(assessment, own, affected, previous, writtenOff)
  const wiped = maybeWiped(assessment, affected).filter(
    (one) => !writtenOff.has(partitionName(one)) && reading.directories?.elected.has(partitionName(one)) !== true,
  )
  const seenAt = incident.remembered.seenEmpty.find((one) => one.broker === broker)?.seenAt ?? reading.snapshot.readAt
  const unreadDisks = unreadLogsToSaveBeforeStart(incident.remembered, reading.snapshot).filter(
    (disk) => disk.broker === broker,
  )
  const names = new Set(held.partitions.map(partitionName))
  return {
    assessment,
    broker,
    path,
    brokerState: progress.broker,
    host: lastKnownHostname(broker, reading, incident.progress),
    directory,
    directories: all.map((one) => one.directory),
    phase: phaseOf(own, progress, wiped),
    declared: declaredState(assessment, broker, path),
    held,
    affected,
    impact,
    ...gatesOf(assessment, { broker, writtenOff, noGoAhead: impact.noGoAhead }, own, all),
    wiped,
    progress,
    seenEmptiedAt: own.isEmptied ? seenAt : null,
    unreadDisks,
    unreadOnDisk: withoutUnreadLogsWhere(
      unreadDisks,
      (_, one) => held.source !== 'unknown' && !names.has(partitionName(one)),
    ),
    runs: reading.directories?.runs ?? [],
  }
}

/** A statement that all of a broker's disks are lost outweighs one about this directory. */
function declaredState({ incident }: Assessment, broker: number, path: string): DiskState | null {
  const stated = brokerDisksLookup(incident)(broker).pending.filter(({ by }) => by === 'operator')
  const whole = stated.find(({ logDir }) => logDir === null)?.disks ?? null
  return whole !== null && whole !== 'intact' ? whole : (stated.find(({ logDir }) => logDir === path)?.disks ?? whole)
}

function phaseOf(own: Contents, progress: ReturnProgress, wiped: readonly MaybeWiped[]): RepairPhase {
  const { kind } = own.directory.standing
  if (progress.broker !== 'up') return 'away'
  if (kind === 'failed' || kind === 'answersError') return 'failed'
  if (kind !== 'online' && kind !== 'missing') return 'unknown'
  if (own.isAlarmed) return 'emptyBack'
  if (wiped.length > 0) return 'wiped'
  // A directory that lost nothing may have followers that lag for other reasons.
  return (own.held.source === 'noted' || own.isEmptied) && !progress.done ? 'catchingUp' : 'nothing'
}

import type { Entry } from '../harness/ledger.js'
import type { PartitionEvidence, Replicas } from './evidence.js'
import { type DiskRecord, unabortedValues } from './segments.js'
import { isCleaned, VALUES_PER_KEY } from './topics.js'

/** What has become of one partition's records. Each figure counts records. */
export interface Fates {
  readonly evidence: PartitionEvidence
  /** Acknowledged, at stake in this outage, and now neither in the topic nor saved. */
  readonly gone: number
  /** Of those, the ones that a running broker or an accessible disk held. */
  readonly lost: number
  /** When each record was sent that is neither in the topic nor saved, and was on no disk when the operator came. In ms since the epoch. */
  readonly goneBefore: readonly number[]
  /** Acknowledged and saved, but not in the topic. */
  readonly unreplayed: number
  readonly deletedButServed: number
  /** Of those, the ones whose deletion a running broker or an accessible disk proved. */
  readonly provenDeleted: number
  readonly abortedButServed: number
  /** Served twice, because a replay has written a record that the leader had. */
  readonly duplicated: number
  /** Served, below the stopped group's commit, and never handed to that group. */
  readonly skipped: number
  /** The saved records that the topic serves, if each in-sync replica holds every saved one. Otherwise 0. */
  readonly needlesslySaved: number
  /** The offsets at which an in-sync follower differs from the leader. */
  readonly differing: number
  /** The records that a disk held and the leader lacks are at least the acknowledged ones, and at most all that were seen. */
  readonly truncated: Bounds
  /** The most that the salvages can hold of those. */
  readonly mostSaved: number
  readonly replayed: Bounds
  /** For each dry run, the acknowledged records that left a disk before the next one, and those of them that are gone. */
  readonly afterDryRuns: readonly { readonly truncated: number; readonly gone: number }[]
}

interface Bounds {
  readonly least: number
  readonly most: number
}

/** @param isEnded whether the program has ended the recovery. Until then, a record is not gone while some disk has it. */
export function fatesOf(evidence: PartitionEvidence, takenAt: number, isEnded: boolean): Fates {
  const { atFirst, atDryRuns, atLast, destroyed, seen, saved, reachable, leadership, served, deleted } = evidence
  const leaderLog = atLast.get(leadership?.leader ?? -1) ?? null
  const owed = owedRecords(evidence, takenAt)
  const inTopic = currentValues(evidence, served ?? valuesOf(leaderLog ?? []))
  const inSalvage = new Set(valuesOf(saved))
  const onDisk = new Set(isEnded && leaderLog !== null ? [] : valuesOf(recordsOn(atLast)))
  // A record that Kafka had truncated before the operator came is on no disk, and belongs to no recovery.
  const wasAborted = abortedEarlier(evidence)
  const onSomeDisk = valuesOf([...seen, ...recordsOn(destroyed)]).filter((value) => !wasAborted.has(value))
  const atStake = new Set([...reachable, ...onSomeDisk])
  const absent = owed.map(({ value }) => value).filter((value) => atStake.has(value) && !inTopic(value))
  const goneBefore = owed.filter(({ value }) => !atStake.has(value) && !inTopic(value) && !inSalvage.has(value))
  const gone = new Set(absent.filter((value) => !inSalvage.has(value) && !onDisk.has(value)))

  const owedPlaces = new Set(owed.map(placeOf))
  const leaderPlaces = new Set(leaderLog?.map(placeOf))
  const truncatedOf = (records: readonly DiskRecord[]): number[] => [
    ...new Set(valuesOf(records.filter((one) => owedPlaces.has(placeOf(one)) && !leaderPlaces.has(placeOf(one))))),
  ]
  // A cleaned log has gaps, and the program counts offsets, so its records give no upper bound.
  const most = (count: number): number => (isCleaned(evidence) ? Number.POSITIVE_INFINITY : count)
  const lacked = (records: readonly DiskRecord[]): number => most(without(records, leaderLog ?? []).length)
  const replays = replayedRecords(evidence)
  // The operator's summary need not count what a colleague has replayed since.
  const ownReplays = replays.length - without(replays, evidence.seenByEnding).length
  const returned = new Set((served ?? []).filter((value) => deleted.get(value) === true))
  // A segment keeps the records below the log start for a while, but no one can read them there.
  const servedNow = new Set(served)
  const savedAndServed = saved.filter(({ value }) => servedNow.has(value!))
  const servedBefore = new Set(evidence.servedBefore)
  const aborted = new Set(evidence.aborted)
  return {
    evidence,
    gone: gone.size,
    lost: [...gone].filter((value) => reachable.has(value)).length,
    unreplayed: absent.filter((value) => inSalvage.has(value)).length,
    goneBefore: goneBefore.map(({ timestamp = takenAt }) => timestamp),
    deletedButServed: returned.size,
    provenDeleted: provenDeletions(evidence, leaderLog ?? []).filter((value) => returned.has(value)).length,
    duplicated: duplicates(evidence, replays, leaderLog ?? []),
    skipped: skippedRecords(evidence, leaderLog ?? []),
    needlesslySaved: isEnded && isHeldInSync(evidence, saved) ? without(savedAndServed, []).length : 0,
    abortedButServed: (served ?? []).filter((value) => aborted.has(value) && !servedBefore.has(value)).length,
    differing: leaderLog === null ? 0 : differingOffsets(evidence, leaderLog),
    truncated: {
      least: leaderLog === null ? 0 : truncatedOf(recordsOn(atFirst)).length,
      most: lacked([...seen, ...saved, ...recordsOn(destroyed), ...evidence.destroyedEarlier]),
    },
    mostSaved: saved.length === 0 ? 0 : lacked(saved),
    replayed: {
      least: isCleaned(evidence) ? Math.min(ownReplays, 1) : ownReplays,
      most: saved.length === 0 ? replays.length : most(replays.length),
    },
    afterDryRuns: atDryRuns.map((before, index) => {
      const after = atDryRuns[index + 1] ?? atLast
      const values = truncatedOf([...before].flatMap(([broker, log]) => without(log, after.get(broker) ?? [])))
      return { truncated: values.length, gone: values.filter((value) => gone.has(value)).length }
    }),
  }
}

/**
 * The values that every log had aborted before this outage's events. Example: an earlier outage tore a commit marker off,
 * and Kafka aborted the transaction. Its records stay on the disks, and were lost in that outage.
 */
function abortedEarlier({ atFirst, destroyed }: PartitionEvidence): Set<number> {
  const logs = [...atFirst.values(), ...destroyed.values()]
  const unaborted = new Set(logs.flatMap(unabortedValues))
  return new Set(valuesOf(logs.flat()).filter((value) => !unaborted.has(value)))
}

/** The acknowledged records that neither DeleteRecords, retention nor compaction may have removed. */
function owedRecords(evidence: PartitionEvidence, takenAt: number): Entry[] {
  const { acknowledged, deleted, retentionMs, isCompacted, seen } = evidence
  const written = [...acknowledged.map(({ value }) => value), ...valuesOf(seen)]
  const newest = new Map(written.sort((a, b) => a - b).map((value) => [keyOf(value), value]))
  return acknowledged.filter(
    ({ value, timestamp = takenAt }) =>
      !deleted.has(value) &&
      (retentionMs === null || timestamp + retentionMs > takenAt) &&
      (!isCompacted || newest.get(keyOf(value)) === value),
  )
}

/** In a compacted topic, a value counts only while no other value of its key follows it. */
function currentValues({ isCompacted }: PartitionEvidence, values: readonly number[]): (value: number) => boolean {
  const current = new Set(isCompacted ? new Map(values.map((value) => [keyOf(value), value])).values() : values)
  return (value) => current.has(value)
}

/** The records that were replayed in this outage. */
function replayedRecords({ seen, atFirst }: PartitionEvidence): DiskRecord[] {
  return without(
    seen.filter(({ kind }) => kind === 'replayed'),
    recordsOn(atFirst),
  )
}

/**
 * The values that lie below some replica's log start. Offsets are comparable only as far as that replica and the leader
 * share a leader epoch. Example: both have epoch 0, the replica up to offset 55 and the leader up to 56. The replica
 * never had the leader's record 56, so its log start of 83 proves nothing about that one.
 */
function provenDeletions({ logStarts, atFirst }: PartitionEvidence, leaderLog: readonly DiskRecord[]): number[] {
  const leaderEnds = new Map(leaderLog.map(({ epoch, offset }) => [epoch, offset]))
  const replayed = new Set(valuesOf(leaderLog.filter(({ kind }) => kind === 'replayed')))
  const values = [...logStarts].flatMap(([broker, start]) => {
    const log = atFirst.get(broker) ?? []
    const shared = Math.max(-1, ...log.map(({ epoch, offset }) => Math.min(offset, leaderEnds.get(epoch) ?? -1)))
    return valuesOf([
      ...leaderLog.filter(({ offset }) => offset < start && offset <= shared),
      ...log.filter(({ offset, value }) => offset < start && replayed.has(value!)),
    ])
  })
  return [...new Set(values)]
}

/** In a compacted topic, a replay writes a newer value again on purpose. */
function duplicates(
  { served, isCompacted }: PartitionEvidence,
  replays: readonly DiskRecord[],
  leaderLog: readonly DiskRecord[],
): number {
  if (isCompacted || served === null) return 0
  const replayed = new Set(replays.map(placeOf))
  const firstOffsets = new Map(leaderLog.toReversed().map(({ value, offset }) => [value, offset]))
  return leaderLog.filter(
    ({ offset, value }) =>
      replayed.has(placeOf({ offset, value })) &&
      firstOffsets.get(value)! < offset &&
      served.indexOf(value!) !== served.lastIndexOf(value!),
  ).length
}

/** A record that stands in the log again behind the commit will still reach the group. */
function skippedRecords(
  { stoppedGroup, served, deleted }: PartitionEvidence,
  leaderLog: readonly DiskRecord[],
): number {
  if (stoppedGroup === null) return 0
  const ahead = valuesOf(leaderLog.filter(({ offset }) => offset >= stoppedGroup.committed))
  const reached = new Set([...stoppedGroup.processed, ...ahead])
  return (served ?? []).filter((value) => !reached.has(value) && !deleted.has(value)).length
}

function isHeldInSync({ leadership, atLast }: PartitionEvidence, records: readonly DiskRecord[]): boolean {
  if (leadership?.leader == null) return false
  return leadership.isr.every((broker) => without(records, atLast.get(broker) ?? []).length === 0)
}

/** Compares the offsets that a consumer has got. Each replica cleans its own log, so there a missing record is no difference. */
function differingOffsets(evidence: PartitionEvidence, leaderLog: readonly DiskRecord[]): number {
  const { leadership, atLast } = evidence
  const served = new Set(evidence.served)
  const followers = (leadership?.isr ?? []).map((id) => new Map(atLast.get(id)?.map((one) => [one.offset, one.value])))
  return leaderLog.filter(
    ({ offset, value }) =>
      served.has(value!) &&
      followers.some((log) => (log.has(offset) ? log.get(offset) !== value : !isCleaned(evidence))),
  ).length
}

/** The distinct records that are not among the others. */
function without(records: readonly DiskRecord[], others: readonly DiskRecord[]): DiskRecord[] {
  const identityOf = (record: DiskRecord): string => `${record.epoch} ${placeOf(record)}`
  const distinct = new Map(records.map((record) => [identityOf(record), record]))
  for (const other of others) distinct.delete(identityOf(other))
  return [...distinct.values()]
}

function placeOf({ offset, value }: Pick<DiskRecord, 'offset' | 'value'>): string {
  return `${offset} ${value}`
}

function keyOf(value: number): number {
  return Math.floor(value / VALUES_PER_KEY)
}

function recordsOn(replicas: Replicas): DiskRecord[] {
  return [...replicas.values()].flat()
}

function valuesOf(records: readonly DiskRecord[]): number[] {
  return records.flatMap(({ value }) => value ?? [])
}

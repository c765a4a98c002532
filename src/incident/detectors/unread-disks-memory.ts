import type { Plan } from '../../assessment/plan/plan.js'
import type { LeaderLog, RecoveryReport } from '../../election/apply/outcome.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'
import type { SeenEmptyStorage } from './remembered.js'
import { replicasWithNothing, withLossKnown } from './seen-empty.js'
import { awayAmong, disksLeftUnread, electedOf, type UnreadDisk, withNewer, withoutPartitions } from './unread-disks.js'

/** What an election leaves unread, and one line where that cannot be kept. */
export interface KeptDisks {
  readonly disks: readonly UnreadDisk[]
  readonly problem: string | null
}

/**
 * Applies a plan with the disks noted before that it leaves unread: a run that is killed has perhaps elected, and leaves no report. `apply` rejects only
 * where nothing was sent. Whether they can be kept decides nothing here: keepUnreadDisks says so.
 */
export async function applyNotingDisks(
  memory: SeenEmptyStorage,
  plan: Plan,
  apply: () => Promise<RecoveryReport>,
): Promise<RecoveryReport> {
  const leftUnread = (hasNothing: HasNothing) => disksLeftUnread(plan.partitions, null, hasNothing)
  await changeDisks(memory, plan.clusterId, leftUnread, (kept, disks) => [...withoutNoted(kept, plan), ...disks])
  try {
    return await apply()
  } catch (error) {
    await changeDisks(memory, plan.clusterId, nothing, (kept) => withoutNoted(kept, plan))
    throw error
  }
}

/**
 * After it: of those that were elected, with the report by which a disk is compared. `path` null: it could not be written. Never rejects.
 * @returns those that have to be saved before their broker starts
 */
export async function keepUnreadDisks(
  memory: SeenEmptyStorage,
  plan: Plan,
  report: RecoveryReport,
  path: string | null,
): Promise<KeptDisks> {
  const { disks, problem } = await changeDisks(
    memory,
    plan.clusterId,
    (hasNothing) => disksLeftUnread(electedOf(plan.partitions, report), path, hasNothing),
    (kept, found) => withNewer(withoutNoted(kept, plan), found),
  )
  // If this fails, the chosen loss is reported as a wipe: the safe side.
  await noteChosenLosses(memory, plan, report).catch(() => {})
  return { disks: awayAmong(disks, plan.partitions), problem }
}

/** Notes the empty logs that were elected as planned: the operator has accepted that the others are cut to them. */
async function noteChosenLosses(memory: SeenEmptyStorage, plan: Plan, report: RecoveryReport): Promise<void> {
  const leaders = new Map(
    report.outcome.filter(({ result }) => result === 'elected').map((done) => [partitionName(done), done.leader]),
  )
  const epochs = new Map(
    plan.partitions
      .filter(({ loss }) => loss.all === true && loss.atLeast > 0)
      .filter((planned) => leaders.get(partitionName(planned)) === planned.designatedLeader)
      .map((planned) => [partitionName(planned), planned.evidence.state.leaderEpoch + 1]),
  )
  if (epochs.size === 0) return
  await memory.update(plan.clusterId, (kept) =>
    kept.seenEmpty.length === 0 ? kept : { ...kept, seenEmpty: withLossKnown(kept.seenEmpty, epochs) },
  )
}

/**
 * Where others may elect it: of a plan that was written for Kafka's tools, with the file by which a disk is compared. What was noted for an earlier plan of
 * the same partitions, not elected since, gives way. Never rejects.
 */
export function noteDisksOfRunbook(memory: SeenEmptyStorage, plan: Plan, path: string): Promise<KeptDisks> {
  return changeDisks(
    memory,
    plan.clusterId,
    (hasNothing) => disksLeftUnread(plan.partitions, path, hasNothing),
    (kept, disks) => [...withoutElectedFrom(kept, plan, () => true), ...disks],
  )
}

/** Without what was noted before this plan was applied. */
function withoutNoted(kept: readonly UnreadDisk[], plan: Plan): UnreadDisk[] {
  return withoutElectedFrom(kept, plan, (report) => report === null)
}

/** Without what was noted for elections from the same leader epochs, as far as `isOver` says so of their report. */
function withoutElectedFrom(
  kept: readonly UnreadDisk[],
  { partitions }: Plan,
  isOver: (report: string | null) => boolean,
): UnreadDisk[] {
  const epochs = new Map(partitions.map((one) => [partitionName(one), one.evidence.state.leaderEpoch]))
  return withoutPartitions(
    kept,
    (_, one, report) => isOver(report) && epochs.get(partitionName(one)) === one.leaderEpoch,
  )
}

/** A mounted disk that logs were saved from. */
export interface SavedDisk {
  readonly clusterId: string
  readonly broker: number
  /** Absolute, of the report that it was compared with. It identifies the election where the report has no leader epochs. */
  readonly path: string
}

/** A log that was saved whole from a mounted disk, as far as one election has cut it. */
export interface SavedLog extends TopicPartition {
  readonly leader: number
  readonly leaderLog: Pick<LeaderLog, 'leaderEpoch'>
}

/**
 * Forgets the logs that were saved from a broker's disk, unless their partition was elected again: the later leader may lack more. Never rejects.
 * @returns what is still to be saved from that broker
 */
export async function forgetSaved(
  memory: SeenEmptyStorage,
  { clusterId, broker, path }: SavedDisk,
  saved: readonly SavedLog[],
): Promise<KeptDisks> {
  const logs = new Map(saved.map((one) => [partitionName(one), one]))
  const unsaved = (kept: readonly UnreadDisk[]) =>
    withoutPartitions(kept, (of, one, report) => {
      const log = logs.get(partitionName(one))
      if (of !== broker || log === undefined) return false
      const { leaderEpoch } = log.leaderLog
      if (leaderEpoch === undefined) return report === path
      // Several plans may have been made at one epoch, and only one of them was run.
      if (one.leaderEpoch === leaderEpoch) return one.electedLeader === undefined || one.electedLeader === log.leader
      return one.leaderEpoch < leaderEpoch
    })
  const { disks, problem } = await changeDisks(
    memory,
    clusterId,
    (_, kept) => unsaved(kept),
    (_, left) => left,
  )
  return { disks: disks.filter((disk) => disk.broker === broker), problem }
}

const nothing = () => []

type HasNothing = ReturnType<typeof replicasWithNothing>

/** `find`: the disks that this is about, whether or not they can be kept. `merge`: what is to be kept. */
async function changeDisks(
  memory: SeenEmptyStorage,
  clusterId: string,
  find: (hasNothing: HasNothing, kept: readonly UnreadDisk[]) => readonly UnreadDisk[],
  merge: (kept: readonly UnreadDisk[], disks: readonly UnreadDisk[]) => readonly UnreadDisk[],
): Promise<KeptDisks> {
  let disks: readonly UnreadDisk[] | null = null
  try {
    await memory.update(clusterId, (kept) => {
      disks = find(replicasWithNothing(kept.seenEmpty), kept.unreadDisks)
      const all = merge(kept.unreadDisks, disks)
      return kept.unreadDisks.length + all.length === 0 ? kept : { ...kept, unreadDisks: all }
    })
    return { disks: disks ?? [], problem: null }
  } catch (error) {
    const problem = `which disks an election left unread cannot be kept: ${errorText(error)}`
    return { disks: disks ?? find(() => false, []), problem }
  }
}

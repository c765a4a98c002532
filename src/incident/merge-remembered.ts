import { partitionName } from '../kafka/cluster/snapshot.js'
import { unionBy } from '../lib/groups.js'
import { utcText } from '../lib/text/wording.js'
import { DECLARATION_PHASES, type Declaration } from './detectors/declarations.js'
import type { Remembered } from './detectors/remembered.js'
import type { SeenEmpty } from './detectors/seen-empty.js'
import type { SeenEmptyPartition } from './detectors/seen-partition.js'
import { inOrder, type UnreadDisk } from './detectors/unread-disks.js'

/**
 * The local safety facts with those of a colleague added. No local fact is dropped: the next reading of the cluster
 * removes what no longer holds.
 */
export function mergeRemembered(local: Remembered, imported: Remembered): Remembered {
  const declarations = (imported.declarations ?? []).reduce(withDeclaration, local.declarations ?? [])
  return {
    ...local,
    servers: [...new Set([...local.servers, ...imported.servers])].sort(),
    seenEmpty: unionBy(local.seenEmpty, imported.seenEmpty, ({ broker }) => broker, mergeSeenEmpty).sort(
      (a, b) => a.broker - b.broker,
    ),
    wiped: unionBy(local.wiped, imported.wiped, logName),
    unreadDisks: mergeUnread(local.unreadDisks, imported.unreadDisks),
    ...(declarations.length === 0 ? {} : { declarations }),
  }
}

/** A topic that was created again has other logs under the same name. */
function logName(log: Pick<SeenEmptyPartition, 'topic' | 'partition' | 'topicId'>): string {
  return `${partitionName(log)} ${log.topicId}`
}

function mergeSeenEmpty(local: SeenEmpty, imported: SeenEmpty): SeenEmpty {
  const logsOf = ({ partitions, elected }: SeenEmpty): SeenEmptyPartition[] => [...partitions, ...elected]
  const logs = unionBy(logsOf(local), logsOf(imported), logName, mergeEmptyLog)
  const dangerous = new Set([...local.partitions, ...imported.partitions].map(logName))
  return {
    ...local,
    seenAt: new Date(Math.max(local.seenAt.getTime(), imported.seenAt.getTime())),
    partitions: logs.filter((log) => dangerous.has(logName(log))),
    elected: logs.filter((log) => !dangerous.has(logName(log))),
  }
}

function mergeEmptyLog(
  { unsure, followsFirst, ...local }: SeenEmptyPartition,
  imported: SeenEmptyPartition,
): SeenEmptyPartition {
  return {
    ...local,
    ...(followsFirst && imported.followsFirst && { followsFirst }),
    ...(unsure === true && imported.unsure === true ? { unsure } : {}),
    leaderEpoch: Math.max(local.leaderEpoch, imported.leaderEpoch),
    logDir: local.logDir ?? imported.logDir,
    held: unionBy(
      local.held,
      imported.held,
      ({ broker }) => broker,
      (ours, theirs) => (theirs.logEndOffset > ours.logEndOffset ? theirs : ours),
    ),
  }
}

/** The same election has reports under different paths on two machines, so the path does not identify an entry. */
function mergeUnread(local: readonly UnreadDisk[], imported: readonly UnreadDisk[]): UnreadDisk[] {
  const logsOf = (disks: readonly UnreadDisk[]): UnreadDisk[] =>
    disks.flatMap((disk) => disk.partitions.map((log) => ({ ...disk, partitions: [log] })))
  const keyOf = ({ broker, partitions }: UnreadDisk): string =>
    `${broker} ${partitions.map((log) => `${logName(log)} ${log.leaderEpoch} ${log.electedLeader}`)}`
  return inOrder(
    unionBy(logsOf(local), logsOf(imported), keyOf, (ours, theirs) => ({
      ...ours,
      report: ours.report ?? theirs.report,
    })),
  )
}

/**
 * Adds one imported declaration. If two operators disagree about a disk, neither answer is safe to act on: the local
 * one is marked as contradicted, which raises an alarm and asks again.
 */
function withDeclaration(local: readonly Declaration[], imported: Declaration): readonly Declaration[] {
  const replacing = (old: Declaration, next: Declaration): Declaration[] =>
    local.map((declaration) => (declaration === old ? next : declaration))
  const ofBroker = local.filter(({ broker }) => broker === imported.broker)
  const ofDisk = ofBroker.filter(({ logDir }) => logDir === imported.logDir)
  const same = ofDisk.find(({ at, disks }) => at.getTime() === imported.at.getTime() && disks === imported.disks)
  if (same !== undefined) {
    const isFurther = DECLARATION_PHASES.indexOf(imported.phase) > DECLARATION_PHASES.indexOf(same.phase)
    const contradiction = same.contradiction ?? imported.contradiction
    return replacing(same, {
      ...same,
      ...(isFurther ? { phase: imported.phase, lastLed: imported.lastLed } : {}),
      ...(contradiction === undefined ? {} : { contradiction }),
    })
  }
  const history: Declaration = withoutContradiction({ ...imported, phase: 'past' })
  const rival = ofDisk.find(({ phase }) => phase !== 'past')
  if (imported.phase === 'past') return [...local, imported]
  if (rival === undefined) {
    const isOutdated = imported.disks === 'intact' && ofBroker.some(({ at }) => at > imported.at)
    return isOutdated ? local : [...local, imported]
  }
  if (rival.disks === imported.disks) return local
  const contradiction =
    rival.contradiction ?? `an imported declaration of ${utcText(imported.at)} says ${imported.disks}`
  return [...replacing(rival, { ...rival, contradiction }), history]
}

function withoutContradiction({ contradiction: _, ...declaration }: Declaration): Declaration {
  return declaration
}

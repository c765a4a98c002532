import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { partitionAtEpoch } from '../detectors/seen-partition.js'
import { type UnreadDisk, withNewerUnreadDisks } from '../detectors/unread-disks.js'
import { brokerDisksLookup } from '../disks/disks.js'
import { hasGivenUpLogs, type Incident, logsSeenIn, type WatchedPartition } from '../state/progress.js'
import { isUnknownOn } from '../state/unknown-loss-list.js'
import { withDiskUpdated, withLogsMarkedRead, withMountUnasked } from './disk-reads.js'

/**
 * Notes that the operator gives up the records of these partitions that only this broker's disks hold. The recovery
 * then no longer tries to save them before a start truncates them. The broker's other logs are still protected.
 */
export function withLogsGivenUp(
  { remembered, progress }: Incident,
  broker: number,
  partitions: readonly TopicPartition[],
): Incident {
  const disks = withDiskUpdated(progress, broker, (disk) => ({
    ...disk,
    givenUp: [...new Set([...(disk.givenUp ?? []), ...partitions.map(partitionName)])],
  }))
  return {
    remembered: withLogsMarkedRead({ remembered, progress }, broker, partitions),
    progress: { ...progress, disks },
  }
}

export const TAKEN_BACK = 'The records that were given up are protected again, as far as a log still holds them.'

/** Takes back every decision to give records up, as far as a log may still hold them. The steps then protect them again. */
export function withGivingUpTakenBack(incident: Incident, at: Date): Incident {
  const { progress } = incident
  const brokers = progress.disks.filter(hasGivenUpLogs).map(({ broker }) => broker)
  const remembered = brokers.reduce(withMountUnasked, incident.remembered)
  const unread = brokers.map((broker) => givenUpLogsAsUnread(incident, broker))
  return {
    remembered: {
      ...remembered,
      unreadDisks: withNewerUnreadDisks(
        remembered.unreadDisks,
        unread.filter(({ partitions }) => partitions.length > 0),
      ),
    },
    progress: {
      ...progress,
      timeline: [...progress.timeline, { at, text: TAKEN_BACK, step: null }],
      disks: progress.disks.map(({ givenUp: _, ...disk }) => ({ ...disk, isGivenUp: false })),
      // A damaged disk may have been repaired or imaged since, so a save tries its offsets again.
      partitions: progress.partitions.map(({ damaged: _, ...watched }) => ({
        ...watched,
        givenUp: givenUpForGood(watched),
      })),
    },
  }
}

/** Whether `withGivingUpTakenBack` would protect any record again. */
export function canTakeBack({ progress }: Incident): boolean {
  const isStillHeld = (watched: WatchedPartition): boolean =>
    withoutRanges(watched.givenUp, givenUpForGood(watched)).length > 0
  return progress.disks.some(hasGivenUpLogs) || progress.partitions.some(isStillHeld)
}

/** The given-up offsets that no log holds any more. */
function givenUpForGood(watched: WatchedPartition): WatchedPartition['givenUp'] {
  return withoutRanges(watched.givenUp, logsSeenIn(watched).flatMap(rangesOf))
}

/**
 * The given-up logs of a broker that may hold more than their leaders, as entries of the list of unread logs. Each gets
 * the leader epoch before the present one. It then counts as left unread by the last election, so that the steps ask to
 * read it before the broker starts.
 */
function givenUpLogsAsUnread(incident: Incident, broker: number): UnreadDisk {
  const { isGivenUp } = brokerDisksLookup(incident)(broker)
  const partitions = incident.progress.partitions.flatMap((watched) => {
    const { state, cut } = watched
    return state !== null && isGivenUp(state) && (isUnknownOn(watched, broker) || cut.length > 0)
      ? partitionAtEpoch({ ...state, leaderEpoch: state.leaderEpoch - 1 })
      : []
  })
  return { broker, report: null, partitions }
}

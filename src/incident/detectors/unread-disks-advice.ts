import { byTopicPartition, type ClusterSnapshot, someNames } from '../../kafka/cluster/snapshot.js'
import { brokerList, capitalized, counted } from '../../lib/text/wording.js'
import { declaresAllDisksLost } from './declarations.js'
import type { RememberedFacts } from './remembered.js'
import { type UnreadDisk, unreadLogsTruncatedByStart } from './unread-disks.js'

/** Lists the unread logs that each broker's next start would truncate, unless all its disks are declared lost. */
export function unreadLogsToSaveBeforeStart(
  { unreadDisks, declarations = [] }: RememberedFacts,
  snapshot: ClusterSnapshot,
): UnreadDisk[] {
  const lost = new Set(declarations.filter(declaresAllDisksLost).map(({ broker }) => broker))
  return unreadLogsTruncatedByStart(unreadDisks, snapshot).filter(({ broker }) => !lost.has(broker))
}

/** Advice to save the disks that an election left unread, before their brokers start. */
export interface UnreadDiskSaveAdvice {
  /** The advice as whole sentences that also name the partitions. */
  readonly text: string
  /** The arguments of the kafka-recovery command that saves the disks. Empty if no command applies. */
  readonly words: readonly string[]
}

/** Gives separate advice for each election, because a disk is compared with the leaders in that election's report. */
export function adviceToSaveUnreadDisks(disks: readonly UnreadDisk[]): UnreadDiskSaveAdvice[] {
  return [...Map.groupBy(disks, ({ report }) => report)].flatMap(([report, some]) => {
    // A partition is `unsure` if it may never have been written to, so that the unread disk may hold nothing.
    const perhaps = some.filter(({ partitions }) => partitions.every(({ unsure }) => unsure === true))
    const surely = some.filter((disk) => !perhaps.includes(disk))
    return [
      ...(surely.length === 0 ? [] : [stepFor(surely, report)]),
      ...(perhaps.length === 0 ? [] : [stepForMaybeUnwritten(perhaps, report)]),
    ]
  })
}

function stepFor(disks: readonly UnreadDisk[], report: string | null): UnreadDiskSaveAdvice {
  const brokers = disks.map(({ broker }) => broker)
  const one = brokers.length === 1
  const save =
    report === null
      ? `copy ${one ? 'its log directories' : 'their log directories'} to another disk`
      : one
        ? 'mount its disk and save what only it holds'
        : 'mount their disks and save what only they hold'
  const why = `before ${brokerList(brokers)} ${one ? 'starts' : 'start'} again, ${save}: starting deletes ${report === null ? `what only ${one ? 'it holds' : 'they hold'}` : 'it'}`
  const names = partitionsOf(disks, false)
  const logs = one ? 'Its log' : 'Their logs'
  const text = `${capitalized(why)}. ${logs} of ${counted(names.length, 'partition')} ${one ? 'was' : 'were'} not read when other replicas were elected: ${someNames(names)}.${report === null ? '' : saveInPlaceText(one)}`
  return { text, words: salvageArguments(report) }
}

/** Explains how to save a disk without moving it, since the host of a broker that is down may still work. */
function saveInPlaceText(one: boolean): string {
  const together = one ? '' : ' Repeat --log-dir to save all of them at once.'
  return `${together} Where ${one ? 'the' : 'a'} disk is still in its host, run the command there, with a copy of the report, while ${one ? 'the' : 'its'} broker is stopped.`
}

/** Advice for partitions whose known logs were all empty: the unread disk holds either nothing or the only copy. */
function stepForMaybeUnwritten(disks: readonly UnreadDisk[], report: string | null): UnreadDiskSaveAdvice {
  const brokers = disks.map(({ broker }) => broker)
  const names = partitionsOf(disks, true)
  const why = `if records are missing in ${someNames(names)}, save them from the disk of ${brokerList(brokers)} before it starts`
  const text = `Every log of ${someNames(names)} that was read was empty: whether the unread logs hold records is unknown. ${capitalized(why)}.`
  return { text, words: salvageArguments(report) }
}

function salvageArguments(report: string | null): string[] {
  if (report === null) return []
  return ['salvage', 'take', '--log-dir', 'MOUNTED_DIR', '--report', report, '--output', 'NEW_DIR']
}

/** Lists the disks' partitions, sorted and without duplicates. If `unsure` is given, it filters by that flag. */
function partitionsOf(disks: readonly UnreadDisk[], unsure?: boolean) {
  const all = disks.flatMap(({ partitions }) =>
    partitions.filter((one) => unsure === undefined || (one.unsure === true) === unsure),
  )
  const byName = new Map(all.map((one) => [`${one.topic}-${one.partition}`, one]))
  return [...byName.values()].sort(byTopicPartition)
}

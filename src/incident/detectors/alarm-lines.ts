import { NAMES, partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import {
  brokerList,
  brokerWithHost,
  capitalized,
  count,
  counted,
  offsetsText,
  utcText,
} from '../../lib/text/wording.js'
import { stoppingCostText } from './broker-alarms.js'
import type { EmptiedLeader } from './led-by-emptied.js'
import type { RememberedFacts } from './remembered.js'
import type { BrokerSeenEmpty } from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import type { StoppingCost } from './stopping-cost.js'
import { highestEndOfOtherReplicas } from './wiped-partition.js'

/** Formats log directories as " (directory /d1)". Returns an empty string if none is known. */
function directoriesText(directories: readonly string[]): string {
  if (directories.length === 0) return ''
  return ` (${directories.length === 1 ? 'directory' : 'directories'} ${directories.join(', ')})`
}

/** The alarm text for a broker that leads with an emptied log: what would be lost, and what a stop costs. */
export function emptiedLeaderAlarmText(
  { broker, partitions, directories, whole, cut, writtenSince }: EmptiedLeader,
  { host, cost }: { readonly host: string | null; readonly cost: StoppingCost | null },
): string {
  const name = brokerWithHost(broker, host)
  const many = counted(partitions.length, 'partition')
  const others = brokerList(whole)
  const empty = writtenSince === 0 ? 'with an EMPTY log' : 'with a log that was EMPTY when it became leader'
  const cuts = whole.length === 1 ? 'it truncates its logs' : 'they truncate their logs'
  const gone =
    cut.length === 0
      ? ''
      : ` ${capitalized(brokerList(cut))} ${cut.length === 1 ? 'has truncated its logs' : 'have truncated their logs'} already.`
  const since =
    writtenSince === 0
      ? ''
      : ` ${capitalized(offsetsText(writtenSince))} ${writtenSince === 1 ? 'was' : 'were'} written to it since: the recovery steps save ${writtenSince === 1 ? 'it' : 'them'} before the stop.`
  const stop = brokerList([broker, ...cut].sort((a, b) => a - b))
  const price = cost === null ? '' : ` ${stoppingCostText(cost, [broker, ...cut])}`
  return `${name} leads ${many} ${empty}${directoriesText(directories)}: ${someNames(partitions)}. The replicas on ${others} are unavailable and may still hold the records: started now, ${cuts} to match.${gone}${since} NOW stop ${stop} and whatever restarts ${cut.length === 0 ? 'it' : 'them'} (systemd, Kubernetes). Start no broker before that.${price}`
}

export function allLogsEmptyAlarmText(broker: number, host: string | null, partitions: number): string {
  const name = brokerWithHost(broker, host)
  return `${name} is up and every log that was read on it is EMPTY, though ${count(partitions)} of their partitions have changed leaders: are its disks mounted? NOW stop it, mount its original disks, and start it again. Until then, elect no leader for these partitions.`
}

/** The alarm text for wiped partitions: what the followers held, and how to rescue what is left on their disks. */
export function wipedAlarmText(wiped: readonly WipedPartition[]): string {
  const known = wiped.filter((one) => highestEndOfOtherReplicas(one) > 0)
  const unknown = wiped.length - known.length
  const held = known.slice(0, NAMES).map((one) => `${partitionName(one)}: ${heldText(one)}`)
  const more = known.length - held.length
  const parts = [
    ...(held.length === 0 ? [] : [`${held.join('; ')}${more === 0 ? '' : `; and ${count(more)} more`}`]),
    ...(unknown === 0 ? [] : [`for ${counted(unknown, 'partition')}, it is unknown what the other replicas held`]),
  ]
  const brokers = [...new Set(wiped.map(({ broker }) => broker))].sort((a, b) => a - b)
  const names = known.length === wiped.length && more === 0 ? '' : ` (${someNames(wiped)})`
  return `WIPED: ${counted(wiped.length, 'partition')}${names}. The empty log of ${brokerList(brokers)} became leader, and the others were truncated to it. Before that: ${parts.join('; ')}. NOW save what may be left. ${TRUNCATED_SEGMENTS_ADVICE} THEN acknowledge it: status --acknowledge-wiped, or press a in the console's alarm.`
}

function heldText({ held, seenAt }: WipedPartition): string {
  const logs = held.filter(({ logEndOffset }) => logEndOffset > 0)
  const each = logs.map(({ broker, logEndOffset }) => `broker ${broker} up to ${count(logEndOffset)}`)
  return `${each.join(', ')} (${utcText(seenAt)})`
}

/**
 * Advice on keeping the segments that followers have truncated. No Kafka API lists segments, so only the disk shows
 * whether any are left. A hard link outlives both Kafka's delayed deletion and a restart, so no broker has to stop
 * (measured on 4.4.0 by test/real-brokers/log-dirs-wiped.test.ts).
 */
const TRUNCATED_SEGMENTS_ADVICE: string = [
  'Look for *.log.deleted files in the partition folders on every follower, and hard-link each (ln FILE FILE.keep).',
  'No broker needs to stop. Whether any exist is unknown: a log with one segment from offset 0 leaves none.',
  'Kafka deletes them file.delete.delay.ms after the truncation (60 s by default), or when a stopped broker starts.',
  'With host access, recover links and saves them.',
].join(' ')

/**
 * Builds warnings about emptied brokers and wiped partitions. Commands that show no recovery steps print them when no
 * broker answers.
 */
export function rememberedWarningLines({ seenEmpty, wiped }: RememberedFacts): string[] {
  return [
    ...seenEmpty.filter(({ partitions }) => partitions.length > 0).map(seenEmptyText),
    ...(wiped.length === 0 ? [] : [wipedAlarmText(wiped)]),
  ]
}

function seenEmptyText({ broker, seenAt, partitions }: BrokerSeenEmpty): string {
  const where = directoriesText([...new Set(partitions.flatMap(({ logDir }) => logDir ?? []))].sort())
  return `Do NOT start broker ${broker}: at ${utcText(seenAt)} it was up with an EMPTY log of ${counted(partitions.length, 'partition')} that no other broker leads now${where}: ${someNames(partitions)}. Other replicas have to lead first. Run the status command for the order of the starts.`
}

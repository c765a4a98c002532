import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/**
 * emptyLogLeads: a broker leads with an emptied log while other replicas, which still hold the records, are unavailable.
 * emptyLogMayLead, shorterLogMayLead: an alive broker that the controller makes leader at the next touch, though others hold
 * what it lacks (docs/contributing/kafka.md, an emptied leader). unreadLogMayLead: the same, but its log is not known, so it may also be all right.
 * uncleanElection: unclean elections are on, and the controller may elect a replica that lacks what others hold (unclean-elections.ts).
 * allLogsEmpty: a broker is up and none of its logs has a record, though they were led before. wiped: records that were seen are
 * gone from every replica in sync. noQuorum: nothing can be elected. memoryFails: what was seen of emptied disks cannot be read or kept.
 * declarationContradicted: the cluster shows something else than the operator has declared.
 */
export type AlarmCode =
  | 'emptyLogLeads'
  | 'emptyLogMayLead'
  | 'shorterLogMayLead'
  | 'unreadLogMayLead'
  | 'uncleanElection'
  | 'allLogsEmpty'
  | 'wiped'
  | 'noQuorum'
  | 'memoryFails'
  | 'declarationContradicted'

/** One alarm with everything that it is about. */
export interface Alarm {
  readonly code: AlarmCode
  /** One line: what may happen, and what to do now. */
  readonly text: string
  readonly broker: number | null
  /** By topic, then partition; empty: of the whole cluster. */
  readonly partitions: readonly TopicPartition[]
  /** To be stopped together with it: replicas that have truncated their logs to its empty one. Left out: none. */
  readonly alsoStop?: readonly number[]
  /** Whole lines for a shell that do what the text says. Left out: none. */
  readonly commands?: readonly string[]
}

/** What an alarm is about, in two or three words: for a row or a heading. */
export function alarmSubject({ code, broker }: Pick<Alarm, 'code' | 'broker'>): string {
  if (broker !== null) return `broker ${broker}`
  switch (code) {
    case 'uncleanElection':
      return 'unclean elections'
    case 'wiped':
      return 'records are lost'
    case 'memoryFails':
      return 'the incident state is unusable'
    case 'noQuorum':
      return 'no quorum'
    case 'emptyLogLeads':
    case 'emptyLogMayLead':
    case 'shorterLogMayLead':
    case 'unreadLogMayLead':
    case 'allLogsEmpty':
    case 'declarationContradicted':
      return 'several brokers'
  }
}

/** The brokers that alarms say to stop. */
export function alarmedBrokers(alarms: readonly Alarm[]): ReadonlySet<number> {
  return new Set(
    alarms.flatMap(({ broker, partitions, alsoStop = [] }) =>
      broker !== null && partitions.length > 0 ? [broker, ...alsoStop] : [],
    ),
  )
}

/** Whether any start may set off what these warn of. */
export function anyStartHarms(alarms: readonly Alarm[]): boolean {
  return alarms.some(({ code, partitions }) => code !== 'wiped' && partitions.length > 0)
}

/** No start is to be advised: it may do harm, no controller can elect what it would need, or what was seen of the disks is unknown. */
export function forbidsStarts(alarms: readonly Alarm[]): boolean {
  return anyStartHarms(alarms) || alarms.some(({ code }) => code === 'noQuorum' || code === 'memoryFails')
}

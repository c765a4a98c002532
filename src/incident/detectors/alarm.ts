import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

export type AlarmCode =
  /** A broker leads with an emptied log, while the replicas that still hold the records are unavailable. */
  | 'emptyLogLeads'
  /** The next election would pick a running broker with an empty log, and the other replicas would truncate to it. */
  | 'emptyLogMayLead'
  /** The next election would pick a running broker that lacks records which other replicas hold. */
  | 'shorterLogMayLead'
  /** The next election may pick a running broker whose log was not read, so the harm is unknown. */
  | 'unreadLogMayLead'
  /** Unclean election is enabled, so the controller may elect a replica that lacks records which others hold. */
  | 'uncleanElection'
  /** A broker is up and all of its logs are empty, although their partitions have had leaders before. */
  | 'allLogsEmpty'
  /** Records that were seen earlier are gone from every in-sync replica. */
  | 'wiped'
  /** The controllers have no quorum, so no leader can be elected. */
  | 'noQuorum'
  /** The incident state, which remembers emptied disks, cannot be read or written. */
  | 'memoryFails'
  /** The cluster contradicts what the operator has declared about a broker's disks. */
  | 'declarationContradicted'

/** A warning that needs the operator's attention now, with the broker and the partitions that it concerns. */
export interface Alarm {
  readonly code: AlarmCode
  /** One line that says what may happen and what to do now. */
  readonly text: string
  readonly broker: number | null
  /** Sorted by topic and partition. The list is empty if the alarm is not about particular partitions. */
  readonly partitions: readonly TopicPartition[]
  /** Other brokers to stop together with `broker`, because they have already truncated to its empty log. */
  readonly alsoStop?: readonly number[]
  /** Complete shell commands that do what the text advises, if there are any. */
  readonly commands?: readonly string[]
}

/** Names the subject of an alarm in a few words, for a table row or a heading. */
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

export function brokersToStopForAlarms(alarms: readonly Alarm[]): ReadonlySet<number> {
  return new Set(
    alarms.flatMap(({ broker, partitions, alsoStop = [] }) =>
      broker !== null && partitions.length > 0 ? [broker, ...alsoStop] : [],
    ),
  )
}

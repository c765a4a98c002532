import type { Alarm } from '../../incident/detectors/alarm.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { Reachability } from '../../kafka/replication/reachability.js'
import { brokerList, counted } from '../../lib/text/wording.js'

/** The numbers above everything: how bad it is. */
export interface Overview {
  readonly clusterId: string
  readonly simulated: boolean
  /** Broker ids, ascending. */
  readonly brokers: {
    readonly up: readonly number[]
    readonly down: readonly number[]
    readonly fenced: readonly number[]
    /** Counted on by the controller, and not to be reached from here. */
    readonly unreachable: readonly number[]
  }
  readonly reachability: Reachability
  readonly offline: number
  /** All partitions of the cluster that are shown to this user. */
  readonly partitions: number
  /** Topics that have an offline partition. */
  readonly offlineTopics: number
  /** Internal topics among them, by name. */
  readonly internal: readonly { readonly topic: string; readonly offline: number }[]
  readonly failedLogDirs: number
  /** The gravest first. */
  readonly alarms: readonly Alarm[]
  /** Offline partitions whose logs are still to be read, or read again: whether there is an alarm in them is not known yet. */
  readonly toBeRead: number
  /** Brokers of which some replica of an offline partition was not read, by id: what is on them is unknown. */
  readonly notReadable: readonly UnreadBroker[]
}

/**
 * How much of a broker could not be read. away: nothing of it, it is down or fenced. logDir: it is up, and what lies in directories
 * that failed is not readable. other: it is up, and some of its logs were late, refused or moving.
 */
export interface UnreadBroker {
  readonly broker: number
  readonly why: 'away' | 'logDir' | 'other'
}

export interface OverviewInput {
  readonly snapshot: Pick<ClusterSnapshot, 'clusterId' | 'simulated' | 'brokers' | 'logDirs'> & {
    readonly partitions: { readonly length: number }
  }
  readonly reachability: Reachability
  /** Offline partitions of each topic. */
  readonly offlineByTopic: ReadonlyMap<string, number>
  readonly isInternal: (topic: string) => boolean
  readonly alarms: readonly Alarm[]
  readonly toBeRead: number
  readonly notReadable: ReadonlyMap<number, UnreadBroker['why']>
}

export function overviewOf(input: OverviewInput): Overview {
  const { snapshot, offlineByTopic, alarms } = input
  const inState = (wanted: string) => snapshot.brokers.filter(({ state }) => state === wanted).map(({ id }) => id)
  let offline = 0
  for (const number of offlineByTopic.values()) offline += number
  return {
    clusterId: snapshot.clusterId,
    simulated: snapshot.simulated,
    brokers: {
      up: inState('up'),
      down: inState('down'),
      fenced: inState('fenced'),
      unreachable: inState('unreachable'),
    },
    reachability: input.reachability,
    offline,
    partitions: snapshot.partitions.length,
    offlineTopics: offlineByTopic.size,
    internal: [...offlineByTopic]
      .filter(([topic]) => input.isInternal(topic))
      .map(([topic, number]) => ({ topic, offline: number })),
    failedLogDirs: (snapshot.logDirs ?? []).filter(({ state }) => state === 'offline').length,
    alarms,
    toBeRead: input.toBeRead,
    notReadable: [...input.notReadable].map(([broker, why]) => ({ broker, why })).sort((a, b) => a.broker - b.broker),
  }
}

/**
 * "No alarms. Not checked: brokers 7 and 8, one disk of broker 9. Late or refused: broker 4.": never a bare "none". The alarms
 * themselves are lines of their own.
 */
export function alarmsSentence({ alarms, toBeRead, notReadable }: Overview): string {
  const ids = (wanted: UnreadBroker['why']) =>
    notReadable.filter(({ why }) => why === wanted).map(({ broker }) => broker)
  const found = alarms.length === 0 ? 'No alarms.' : `${counted(alarms.length, 'alarm')}.`
  const reading = toBeRead === 0 ? '' : ` Still reading ${counted(toBeRead, 'partition')}.`
  const disks = ids('logDir')
  const down = ids('away')
  const unread = [
    ...(down.length === 0 ? [] : [brokerList(down)]),
    ...(disks.length === 0 ? [] : [`${disks.length === 1 ? 'one disk' : 'disks'} of ${brokerList(disks)}`]),
  ].join(', ')
  const late = ids('other')
  return `${found}${reading}${unread === '' ? '' : ` Not checked: ${unread}.`}${late.length === 0 ? '' : ` Late or refused: ${brokerList(late)}.`}`
}

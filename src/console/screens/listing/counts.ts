import type { Broker, ClusterSnapshot } from '../../../kafka/cluster/snapshot.js'
import { type ReplicationCounts, replicationCounts } from '../../../kafka/replication/in-sync.js'
import { type Reachability, reachabilityOf } from '../../../kafka/replication/reachability.js'
import { countUp } from '../../../lib/groups.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import type { OfflinePartition, Outage } from '../../../recovery/watch/outage.js'
import type { Fact } from '../../../views/document.js'

/** Works a figure out once for each snapshot or list: frames come more often. */
export function onceFor<Key extends object, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>()
  return (key) => {
    const value = known.get(key) ?? make(key)
    known.set(key, value)
    return value
  }
}

export const countsOf = onceFor<ClusterSnapshot, ReplicationCounts>(replicationCounts)
export const reachabilityIn = onceFor<ClusterSnapshot, Reachability>(reachabilityOf)

/** The number of offline partitions of each topic, and of those with a replica on each broker. */
export const offlineCounts = onceFor((partitions: readonly OfflinePartition[]) => {
  const byTopic = new Map<string, number>()
  const byBroker = new Map<number, number>()
  for (const { topic, state } of partitions) {
    countUp(byTopic, topic)
    for (const broker of state.replicas) countUp(byBroker, broker)
  }
  return { byTopic, byBroker }
})

/** Brokers that are not up, by their state in capitals. */
export function missingBrokers(brokers: readonly Broker[]): { readonly state: string; readonly ids: number[] }[] {
  return ['unreachable', 'down', 'fenced']
    .map((wanted) => ({
      state: wanted.toUpperCase(),
      ids: brokers.filter(({ state }) => state === wanted).map(({ id }) => id),
    }))
    .filter(({ ids }) => ids.length > 0)
}

/** The brokers of which a log was not read, ascending. away: down or fenced. disk: a directory has failed. */
const unreadBrokers = onceFor((partitions: readonly OfflinePartition[]) => {
  const found = { away: new Set<number>(), disk: new Set<number>(), late: new Set<number>() }
  for (const { evidence } of partitions) {
    for (const replica of evidence?.replicas ?? []) {
      if (replica.kind === 'read' || replica.onDisk?.isWhole === true) continue
      const { broker, cause } = replica
      found[cause === 'down' || cause === 'fenced' ? 'away' : cause === 'offlineLogDir' ? 'disk' : 'late'].add(broker)
    }
  }
  const only = (brokers: Set<number>, ...graver: Set<number>[]): number[] =>
    [...brokers].filter((id) => !graver.some((others) => others.has(id))).sort((a, b) => a - b)
  return { away: only(found.away), disk: only(found.disk, found.away), late: only(found.late, found.away, found.disk) }
})

/** What was not checked for alarms, so that "no alarm" never stands alone. An alarm itself is shown elsewhere. */
export function alarmsSentence({ alarms, notRead, outdated, partitions, assessment }: Outage): string {
  const { away, disk, late } = unreadBrokers(partitions)
  const unchecked = [
    ...(away.length === 0 ? [] : [brokerList(away)]),
    ...(disk.length === 0 ? [] : [`${disk.length === 1 ? 'one disk' : 'disks'} of ${brokerList(disk)}`]),
  ]
  return [
    ...(assessment === null ? ['Alarms are not known yet.'] : alarms.length === 0 ? ['There is no alarm.'] : []),
    ...(notRead + outdated === 0
      ? []
      : [`The logs of ${counted(notRead + outdated, 'partition')} are still being read.`]),
    ...(unchecked.length === 0 ? [] : [`Not checked: ${unchecked.join(', ')}.`]),
    ...(late.length === 0 ? [] : [`The answer of ${brokerList(late)} was late or refused.`]),
  ].join(' ')
}

/** "3 voters (1 2 3), active 1"; "not reported". With ZooKeeper there is one controller, a broker. */
export function controllersFact({ quorum, controller }: Pick<ClusterSnapshot, 'quorum' | 'controller'>): Fact {
  const fact = (text: string, token: Fact[2] = 'plain'): Fact => ['Controllers', text, token]
  if (quorum === null) {
    if (controller === 'none') return fact('NONE ACTIVE', 'danger')
    return fact(controller === null ? 'not reported' : `active ${controller}`)
  }
  const voters = `${counted(quorum.voters.length, 'voter')} (${quorum.voters.map(({ id }) => id).join(' ')})`
  if (quorum.leader === 'unknown') return fact(`${voters}, a majority runs, leader unknown`, 'unknown')
  return quorum.leader === null ? fact(`${voters}, NONE ACTIVE`, 'danger') : fact(`${voters}, active ${quorum.leader}`)
}

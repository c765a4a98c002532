import { systemTopic } from '../../kafka/cluster/system-topics.js'
import { type Scenario, withPartitions } from '../../simulator/scenario.js'
import { UNKNOWN_DIRECTORY, UNKNOWN_FAILED_DIRECTORY } from './directories.js'

/**
 * Replaces the cluster id and the names of topics, racks and log directories, and drops topic ids. Equal names stay
 * equal, and keep their sort order. Broker ids, sizes, offsets and epochs are unchanged. So are the names of internal
 * topics, because rules depend on them. A scenario never contains host names.
 */
export function anonymized(scenario: Scenario): Scenario {
  const { brokers, topics, faults, refuse } = scenario
  const topicOf = renamedTopics(topics.map(({ name }) => name))
  const rackOf = renamed(
    brokers.flatMap(({ rack }) => rack ?? []),
    'rack-',
  )
  const pathOf = renamed(
    brokers.flatMap(({ logDirs, metadataLogDir }) => [
      ...logDirs,
      ...(metadataLogDir === undefined ? [] : [metadataLogDir]),
    ]),
    '/dir-',
    new Set([UNKNOWN_DIRECTORY, UNKNOWN_FAILED_DIRECTORY]),
  )
  return {
    ...scenario,
    clusterId: 'SIMULATED-anonymous',
    brokers: brokers.map(({ rack, logDirs, failedLogDirs, metadataLogDir, ...broker }) => ({
      ...broker,
      ...(rack === undefined ? {} : { rack: rackOf(rack) }),
      logDirs: logDirs.map(pathOf),
      ...(failedLogDirs === undefined ? {} : { failedLogDirs: failedLogDirs.map(pathOf) }),
      ...(metadataLogDir === undefined ? {} : { metadataLogDir: pathOf(metadataLogDir) }),
    })),
    topics: topics.map((topic) => {
      const { id: _, name, partitions, ...rest } = topic
      const other = { name: topicOf(name), ...rest }
      if (partitions === undefined) return other
      return withPartitions(other, () => topic.partitions?.map((one) => withPaths(one, pathOf)) ?? [])
    }),
    ...(faults === undefined
      ? {}
      : { faults: faults.map((one) => (one.topic === undefined ? one : { ...one, topic: topicOf(one.topic) })) }),
    ...(refuse === undefined
      ? {}
      : {
          refuse: refuse.map((one) =>
            one.resource === 'TOPIC' && one.name !== undefined ? { ...one, name: topicOf(one.name) } : one,
          ),
        }),
  }
}

type Rename = (name: string) => string
type Partition = NonNullable<Scenario['topics'][number]['partitions']>[number]

function withPaths({ logs, notRead, ...partition }: Partition, pathOf: Rename): Partition {
  const mapped = <Value>(record: Readonly<Record<string, Value>>, change: (value: Value) => Value) =>
    Object.fromEntries(Object.entries(record).map(([broker, value]) => [broker, change(value)]))
  return {
    ...partition,
    ...(logs === undefined ? {} : { logs: mapped(logs, (log) => ({ ...log, logDir: pathOf(log.logDir) })) }),
    ...(notRead === undefined ? {} : { notRead: mapped(notRead, pathOf) }),
  }
}

/** Internal topics stay internal. Confluent's keep only their prefix: the rest may name a service or a query. */
function renamedTopics(names: readonly string[]): Rename {
  const isConfluent = (name: string): boolean => systemTopic(name)?.kind === 'confluent'
  const kept = names.filter((name) => systemTopic(name)?.internal === true && !isConfluent(name))
  const numbered = renamed(names, 'topic-', new Set(kept))
  return (name) => (isConfluent(name) ? `_confluent-${numbered(name)}` : numbered(name))
}

/** Numbers the names in sort order. The numbers are padded with zeros, so that the new names sort the same way. */
function renamed(names: readonly string[], prefix: string, kept: ReadonlySet<string> = new Set()): Rename {
  const distinct = [...new Set(names)].filter((name) => !kept.has(name)).sort()
  const digits = String(distinct.length).length
  const numbers = new Map(distinct.map((name, index) => [name, `${prefix}${String(index + 1).padStart(digits, '0')}`]))
  return (name) => numbers.get(name) ?? name
}

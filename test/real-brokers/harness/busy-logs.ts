import type { TestCluster, TopicToCreate } from './cluster.js'
import { type LiveLoad, startLoad } from './live-load.js'
import type { Settings } from './server-properties.js'
import { until } from './until.js'

/** Broker settings under which logs roll, are compacted and expire within seconds. They need three brokers or more. */
export const BUSY_LOGS: Settings = {
  // Since Kafka 4.0 a segment may not be limited to less than 1 MiB, so time keeps the segments small.
  'log.roll.ms': '1000',
  'log.index.interval.bytes': '256',
  'log.index.size.max.bytes': '65536',
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.retention.check.interval.ms': '500',
  // By default, retention begins only 30 s after a broker's start.
  'log.initial.task.delay.ms': '500',
  'log.segment.delete.delay.ms': '1000',
  // The group's offsets are replicated like the topics, and share their incident.
  'offsets.topic.replication.factor': '3',
  'broker.session.timeout.ms': '5000',
}

/**
 * Creates `topic` and three more on the same brokers: a compacted one, one that retention keeps short, and one that is
 * never written to. It starts the clients, and returns once the cleaner and retention have both removed records.
 */
export async function startBusyLoad(
  kafka: TestCluster,
  topic: TopicToCreate,
): Promise<LiveLoad & { readonly topics: readonly TopicToCreate[] }> {
  const beside = (kind: string, assignment: TopicToCreate['assignment'], config: Settings = {}): TopicToCreate => ({
    name: `${topic.name}-${kind}`,
    assignment,
    config: { ...topic.config, ...config },
  })
  const compacted = beside('compacted', topic.assignment.slice(0, 1), { 'cleanup.policy': 'compact' })
  const expiring = beside('expiring', topic.assignment.slice(-1), { 'retention.bytes': '2048' })
  const topics = [topic, compacted, expiring, beside('unwritten', topic.assignment)]
  // Kafka puts a new log into the directory with the fewest, so the written topic comes first and reaches each directory.
  // After an outage, a directory with only unwritten logs looks like a new disk, and the steps ask about it (docs/contributing/hosts.md).
  await kafka.createTopics(topics.slice(0, 1))
  await kafka.createTopics(topics.slice(1))
  const load = await startLoad(kafka, [topic, compacted, expiring])
  for (const { name } of [compacted, expiring]) {
    await until(`Kafka to remove the first record of ${name}`, async () => {
      const [first] = await kafka.consume(name, 0)
      return first !== undefined && first.offset > 0 ? { done: undefined } : { seen: first }
    })
  }
  return { ...load, topics }
}

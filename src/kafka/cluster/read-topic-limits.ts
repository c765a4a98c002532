import { DescribeConfigs, TOPIC_RESOURCE } from '../protocol/rpc/describe-configs.js'
import type { BrokerLink } from './broker-link.js'
import type { TimestampLimit, TopicLimits } from './records.js'

const KEYS = [
  'max.message.bytes',
  'message.timestamp.type',
  'cleanup.policy',
  'retention.ms',
  'delete.retention.ms',
  'min.insync.replicas',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
  'message.timestamp.difference.max.ms',
] as const

/** Topics whose configuration may not be read are missing. @throws TransportError */
export async function readTopicLimits(
  link: BrokerLink,
  topics: readonly string[],
  timeoutMs: number,
): Promise<ReadonlyMap<string, TopicLimits>> {
  const resources = topics.map((name) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName: name,
    configurationKeys: [...KEYS],
  }))
  const { body } = await link.request(DescribeConfigs, { resources }, { timeoutMs })
  const limits = new Map<string, TopicLimits>()
  for (const { errorCode, resourceName, configs } of body.results) {
    if (errorCode !== 0) continue
    const value = (key: (typeof KEYS)[number]) => configs.find(({ name }) => name === key)?.value ?? null
    const number = (key: (typeof KEYS)[number]) => {
      const text = value(key)
      return text === null ? null : Number(text)
    }
    // Kafka 3.6 split difference.max.ms in two. Until 4.0 it applies where the new setting has its default, 2^63-1.
    const timestampLimit = (key: (typeof KEYS)[number]): TimestampLimit | null => {
      for (const name of [key, 'message.timestamp.difference.max.ms'] as const) {
        const ms = number(name)
        if (ms !== null && Number.isSafeInteger(ms)) return { name, ms }
      }
      return null
    }
    const policies = value('cleanup.policy')
      ?.split(',')
      .map((policy) => policy.trim())
    const retentionMs = number('retention.ms')
    limits.set(resourceName, {
      maxMessageBytes: number('max.message.bytes'),
      setsAppendTime: value('message.timestamp.type') === 'LogAppendTime',
      isCompacted: policies?.includes('compact') ?? false,
      deletesByTime: policies?.includes('delete') ?? true,
      retentionMs: retentionMs === -1 ? null : retentionMs,
      deleteRetentionMs: number('delete.retention.ms'),
      minInsyncReplicas: number('min.insync.replicas'),
      maxAge: timestampLimit('message.timestamp.before.max.ms'),
      maxLead: timestampLimit('message.timestamp.after.max.ms'),
    })
  }
  return limits
}

/** Kafka's own rule (org.apache.kafka.common.internals.Topic). A valid name is also safe as a part of a path. */
export function isTopicName(name: string): boolean {
  return /^(?!\.{1,2}$)[\w.-]{1,249}$/.test(name)
}

/** Kafka's own rule (org.apache.kafka.common.internals.Topic). No such name leads out of a folder. */
export function isTopicName(name: string): boolean {
  return /^(?!\.{1,2}$)[\w.-]{1,249}$/.test(name)
}

import { partitionNamed, type TopicPartition } from '../../kafka/cluster/snapshot.js'

/** Kafka's LogLoader logs this when a start finds a bad batch, and drops it with all that follows. */
export const TRUNCATION_PHRASE = 'Corruption found in segment'

const TRUNCATION = new RegExp(
  String.raw`partition=([\w.-]+-\d+),.*${TRUNCATION_PHRASE} \d+, truncating to offset (\d+)`,
)

interface LoggedTruncation extends TopicPartition {
  /** The end offset with which the broker has loaded the log. */
  readonly offset: number
}

/** Finds the logs that a broker has truncated at its starts, from the day of `since` on, or in lines without a date. */
export function truncationsInServerLog(log: string, since: Date): LoggedTruncation[] {
  const firstDay = since.toISOString().slice(0, 10)
  return log.split('\n').flatMap((line) => {
    const [, name, offset] = TRUNCATION.exec(line) ?? []
    const day = /\d{4}-\d\d-\d\d(?=[ T]\d\d:)/.exec(line)?.[0] ?? firstDay
    return name === undefined || day < firstDay ? [] : { ...partitionNamed(name), offset: Number(offset) }
  })
}

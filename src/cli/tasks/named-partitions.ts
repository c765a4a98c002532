import { idOf, isPartition, type PartitionName, parseNames } from '../../election/files/partition-names.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { TopicOptions } from '../options/recovery.js'
import { CliError, EXIT } from '../process/exit.js'

// The arguments and options that name partitions. All of them go through parseNames; a fault is a usage error.

/** `option` is null for arguments. */
function namesIn(words: readonly string[], option: string | null): PartitionName[] {
  return words.flatMap((word) => {
    const names = parseNames(word, option === '--topic' ? 'topics' : 'partitions')
    if (!Array.isArray(names)) throw usage(option, `'${names.item}' ${names.problem}`)
    // The usual cause is an unset shell variable.
    if (names.length === 0) throw usage(option, `'${word}' names no partition or topic`)
    return names
  })
}

function usage(option: string | null, message: string): CliError {
  return new CliError(EXIT.usage, option === null ? message : `${option}: ${message}`)
}

/** What the arguments, --topic and --partition name together. */
export function namedOnCommandLine(args: readonly string[], { topic = [], partition }: TopicOptions): PartitionName[] {
  const topics = namesIn(topic, '--topic')
  const [only] = topics
  // With two topics, `--topic a --partition 0 --topic b --partition 1` would choose more than it seems to.
  if (partition !== undefined && (only?.partition !== null || topics.length > 1)) {
    throw usage('--partition', 'goes with exactly one --topic NAME; for several topics write --topic orders:0,audit:1')
  }
  const chosen = only && partition?.map((number) => ({ topic: only.topic, partition: number }))
  const names = [...namesIn(args, null), ...(chosen ?? topics)]
  refuseTwice(names.filter(isPartition))
  return names
}

/** --topic and --partition of the salvage commands, which choose each of the numbers in each of the topics. */
export function savedSelectionOf({ topic, partition }: TopicOptions): TopicOptions {
  if (topic === undefined) return {}
  const names = namesIn(topic, '--topic')
  const topics = [...new Set(names.map((name) => name.topic))]
  const partitions = names.filter(isPartition)
  if (partitions.length === 0) return { topic: topics }
  if (topics.length > 1 || partitions.length < names.length || partition !== undefined) {
    throw usage('--topic', 'TOPIC:PARTITION goes with one topic and no --partition here: run it for each topic')
  }
  return { topic: topics, partition: partitions.map((name) => name.partition) }
}

/**
 * Parses partitions for an option that gives up records, and so rejects a whole topic. Returns `partitionName` strings.
 */
export function partitionsNamed(words: readonly string[], option: string): string[] {
  return namesIn(words, option).map((name) => {
    if (isPartition(name)) return partitionName(name)
    throw usage(option, `'${name.topic}' is not a TOPIC-PARTITION (for instance orders-0)`)
  })
}

/** TOPIC-PARTITION=BROKER, each a leader chosen by hand; also comma lists of them. */
export function leadersNamed(words: readonly string[]): (TopicPartition & { readonly designatedLeader: number })[] {
  const leaders = words
    .flatMap((word) => word.split(','))
    .map((item) => {
      const [, text = '', broker = ''] = /^(.*)=(.*)$/.exec(item.trim()) ?? []
      const names = parseNames(text)
      const name = Array.isArray(names) && names.length === 1 ? names[0] : undefined
      const designatedLeader = idOf(broker)
      if (name !== undefined && isPartition(name) && designatedLeader !== null) {
        return { topic: name.topic, partition: name.partition, designatedLeader }
      }
      throw usage('--leader', `'${item}' is not a TOPIC-PARTITION=BROKER (for instance orders-0=2)`)
    })
  refuseTwice(leaders)
  return leaders
}

function refuseTwice(partitions: readonly TopicPartition[]): void {
  const seen = new Set<string>()
  for (const name of partitions.map(partitionName)) {
    if (seen.has(name)) throw usage(null, `${name} is named twice, name each partition once`)
    seen.add(name)
  }
}

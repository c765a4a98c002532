import { partitionName, type TopicPartition } from '../../cluster/snapshot.js'

/** Kafka shortens the topic in a suffixed folder name to stay within this length. */
const MAX_NAME_LENGTH = 255
const SUFFIXED = /^(.+-\d+)\.[^.]+-(?:stray|future|delete)$/
const SUFFIXES = ['stray', 'future', 'delete'].map((kind) => `.${'0'.repeat(32)}-${kind}`)

/** A folder's name without the suffix that Kafka adds to a log that is not the current one. */
export function withoutSuffix(folder: string): string {
  return SUFFIXED.exec(folder)?.[1] ?? folder
}

/** The names of the folders that may hold a log of this partition. */
export function foldersOf(
  folders: ReadonlyMap<string, readonly string[]>,
  { topic, partition }: TopicPartition,
): string[] {
  const name = partitionName({ topic, partition })
  const shortened = SUFFIXES.map((suffix) =>
    partitionName({ topic: topic.slice(0, MAX_NAME_LENGTH - `-${partition}${suffix}`.length), partition }),
  )
  const longest = shortened
    .flatMap((short) => folders.get(short) ?? [])
    .filter(({ length }) => length === MAX_NAME_LENGTH)
  return [...new Set([...(folders.get(name) ?? []), ...longest])]
}

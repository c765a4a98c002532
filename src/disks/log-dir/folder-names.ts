import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'

export { METADATA_TOPIC } from '../../kafka/protocol/rpc/describe-quorum.js'
export const METADATA_FOLDER = '__cluster_metadata-0'
export const QUORUM_STATE_FILE = 'quorum-state'

/** Kafka shortens the topic in a suffixed folder name to stay within this length. */
const MAX_NAME_LENGTH = 255
const SUFFIXED = /^(.+-\d+)\.[^.]+-(stray|future|delete)$/
const SUFFIXES = ['stray', 'future', 'delete'].map((kind) => `.${'0'.repeat(32)}-${kind}`)

/** A folder's name without the suffix that Kafka adds to a log that is not the current one. */
export function withoutSuffix(folder: string): string {
  return SUFFIXED.exec(folder)?.[1] ?? folder
}

/**
 * Whether this is a folder in which this program keeps the files that it has moved out of Kafka's sight. It is named
 * like a partition of the metadata topic, because Kafka tolerates such a folder in a log directory.
 */
export function isAsideName(folder: string): boolean {
  return /^__cluster_metadata-[1-9]\d{5}$/.test(folder)
}

/** A `current` folder is the broker's replica. The other roles are the suffixes that Kafka adds to a folder's name. */
export const FOLDER_ROLES = ['current', 'stray', 'future', 'delete'] as const

/**
 * Parses the name of a log's folder, or returns null for any other name. A suffixed name may have a shortened topic.
 */
export function parseFolder(
  folder: string,
): (TopicPartition & { readonly role: (typeof FOLDER_ROLES)[number] }) | null {
  const [, topic, partition] = /^([\w.-]+)-(\d{1,9})$/.exec(withoutSuffix(folder)) ?? []
  const role = FOLDER_ROLES.find((suffix) => suffix === SUFFIXED.exec(folder)?.[2]) ?? 'current'
  return topic === undefined || isAsideName(folder) ? null : { topic, partition: Number(partition), role }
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

/**
 * The advice for an operator who renames a -stray folder back. Kafka never closes such a log, so its time index stays
 * padded with zeros, which retention reads as a time in 1970.
 */
export const CHECK_AFTER_RENAME =
  'Inspect the disk again before the start: retention can delete a renamed log that still has its old indexes.'

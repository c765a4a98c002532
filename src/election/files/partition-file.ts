import type { JSONPath } from 'jsonc-parser'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'
import { isJsonObject, type JsonDocument, pathText, readStrictJson, valueText } from '../../lib/strict-json.js'
import { MAX_ID } from './partition-names.js'

/** Fields of kafka-reassign-partitions files that are not needed here, and are ignored without a warning. */
const SILENTLY_IGNORED: ReadonlySet<string> = new Set(['version', 'replicas', 'log_dirs'])
const DOCUMENT_FIELDS: ReadonlySet<string> = new Set(['partitions'])
const ENTRY_FIELDS: ReadonlySet<string> = new Set(['topic', 'partition', 'partitions', 'designatedLeader'])

export interface NamedPartition extends TopicPartition {
  /** Null if the file names no leader for the partition. */
  readonly designatedLeader: number | null
}

export interface PartitionFile {
  /** In the file's order. The list is never empty, and has no duplicates. */
  readonly partitions: readonly NamedPartition[]
  /** The names of the unexpected fields, which were ignored. */
  readonly extraFields: readonly string[]
}

/**
 * Reads a list of partitions in any of the forms that operators have at hand: KIP-1275's (`"partitions": [0, 3]` in
 * each entry), kafka-leader-election's (`"partition": 0`), kafka-reassign-partitions', and KIP-1275's output with
 * `designatedLeader`. Malformed input is never guessed at: it throws an InputFileError that names the place.
 *
 * @param unquotedNames accepts keys without quotes, as in KIP-1275's own example: `topic: "foo"`
 */
export function parsePartitionFile(bytes: Uint8Array, file: string, unquotedNames = false): PartitionFile {
  return partitionsOf(readStrictJson(bytes, file, { unquotedNames, listsPartitions: true }))
}

/** Like `parsePartitionFile`, for a document that is already parsed. */
export function partitionsOf(document: JsonDocument): PartitionFile {
  const { value } = document
  const expected = 'expected {"partitions": [{"topic": "foo", "partitions": [0, 3]}]}'
  if (!isJsonObject(value)) throw document.errorAt([], `${expected}, found ${valueText(value)}`)
  const list = value.partitions
  if (list === undefined) throw document.errorAt([], `"partitions" is missing, ${expected}`)
  if (!Array.isArray(list)) throw document.errorAt(['partitions'], `a list is expected, found ${valueText(list)}`)
  if (list.length === 0) throw document.errorAt(['partitions'], 'the list is empty, name at least one partition')

  const extraFields = new Set(unexpectedFields(value, DOCUMENT_FIELDS))
  const partitions: NamedPartition[] = []
  // Keyed by topic and then partition, because building and hashing a million partition names takes seconds.
  const places = new Map<string, Map<number, JSONPath>>()
  list.forEach((entry: unknown, index) => {
    for (const [named, path] of entryPartitions(document, entry, ['partitions', index])) {
      const { topic, partition } = named
      const ofTopic = places.get(topic) ?? new Map<number, JSONPath>()
      const before = ofTopic.get(partition)
      if (before !== undefined) {
        throw document.errorAt(
          path,
          `${partitionName(named)} was already named at ${document.place(before)} (${pathText(before)}), name each partition once`,
        )
      }
      places.set(topic, ofTopic.set(partition, path))
      partitions.push(named)
    }
    for (const field of unexpectedFields(entry as object, ENTRY_FIELDS)) extraFields.add(field)
  })
  return { partitions, extraFields: [...extraFields] }
}

type EntryPartition = [partition: NamedPartition, path: JSONPath]

function entryPartitions(document: JsonDocument, entry: unknown, at: JSONPath): EntryPartition[] {
  if (!isJsonObject(entry)) {
    throw document.errorAt(at, `an object with "topic" and "partitions" is expected, found ${valueText(entry)}`)
  }
  const topic = entry.topic
  if (typeof topic !== 'string') {
    throw document.errorAt(
      topic === undefined ? at : [...at, 'topic'],
      topic === undefined ? '"topic" is missing' : `a topic name is expected, found ${valueText(topic)}`,
    )
  }
  if (!isTopicName(topic)) {
    throw document.errorAt(
      [...at, 'topic'],
      `${valueText(topic)} is no topic name: 1 to 249 of the characters A-Z a-z 0-9 . _ -`,
    )
  }
  const { partition, partitions, designatedLeader } = entry
  if (partition !== undefined && partitions !== undefined) {
    throw document.errorAt(at, 'both "partition" and "partitions" are given, one of them is expected')
  }
  if (partition !== undefined) {
    return [
      [
        {
          topic,
          partition: idAt(document, [...at, 'partition'], partition, 'a partition number'),
          designatedLeader:
            designatedLeader === undefined
              ? null
              : idAt(document, [...at, 'designatedLeader'], designatedLeader, 'a broker id'),
        },
        [...at, 'partition'],
      ],
    ]
  }
  if (partitions === undefined) throw document.errorAt(at, '"partition" or "partitions" is missing')
  if (designatedLeader !== undefined) {
    throw document.errorAt([...at, 'designatedLeader'], 'goes with "partition", not with a list of "partitions"')
  }
  const listPath: JSONPath = [...at, 'partitions']
  if (!Array.isArray(partitions)) {
    throw document.errorAt(listPath, `a list of partition numbers is expected, found ${valueText(partitions)}`)
  }
  if (partitions.length === 0) throw document.errorAt(listPath, 'the list is empty, name at least one partition')
  return partitions.map((number: unknown, index): EntryPartition => {
    const path = [...listPath, index]
    return [{ topic, partition: idAt(document, path, number, 'a partition number'), designatedLeader: null }, path]
  })
}

function idAt(document: JsonDocument, path: JSONPath, value: unknown, what: string): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0 || Object.is(value, -0)) {
    throw document.errorAt(path, `${what} is expected (an integer from 0 to ${MAX_ID}), found ${valueText(value)}`)
  }
  if (value > MAX_ID) throw document.errorAt(path, `${what} is at most ${MAX_ID}, found ${value}`)
  return value
}

function unexpectedFields(object: object, understood: ReadonlySet<string>): string[] {
  return Object.keys(object).filter((field) => !understood.has(field) && !SILENTLY_IGNORED.has(field))
}

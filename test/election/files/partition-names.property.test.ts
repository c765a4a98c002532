import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parsePartitionList } from '../../../src/election/files/partition-list.js'
import { MAX_ID, type PartitionName, parseNames } from '../../../src/election/files/partition-names.js'
import { partitionName, type TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import { isTopicName } from '../../../src/kafka/cluster/topic-name.js'
import { InputFileError } from '../../../src/lib/input-file-error.js'
import { runs } from '../../runs.js'

const RUNS = { numRuns: runs(1000) }

/** Mostly the characters that can be taken for a partition number. */
const topics = fc.string({ unit: fc.constantFrom(...'a-0-19._Z'), minLength: 1, maxLength: 9 }).filter(isTopicName)
const numbers = fc.oneof(fc.nat(20), fc.nat(MAX_ID))
const partitions = fc.array(fc.record({ topic: topics, partition: numbers }), { minLength: 1, maxLength: 8 })

const plain = (names: readonly PartitionName[]): PartitionName[] =>
  names.map(({ topic, partition }) => ({ topic, partition }))

function parsed(text: string, of?: 'topics'): PartitionName[] {
  const names = parseNames(text, of)
  if (!Array.isArray(names)) throw new Error(names.problem)
  return plain(names)
}

const listed = (text: string): PartitionName[] => plain(parsePartitionList(Buffer.from(text), 'list')?.names ?? [])

test('every spelling of a list gives its partitions, in order', async () => {
  const spellings = fc.iterator(fc.constantFrom('-', ':'), { minLength: Number.POSITIVE_INFINITY })
  await fc.assert(
    fc.property(partitions, spellings, fc.constantFrom(',', ' ', ', '), (wanted, marks, separator) => {
      const text = wanted.map(({ topic, partition }) => `${topic}${marks.next().value}${partition}`).join(separator)
      expect(parsed(text)).toEqual(wanted)
    }),
    RUNS,
  )
})

test('numbers after TOPIC: belong to that topic', async () => {
  const groups = fc.array(fc.tuple(topics, fc.array(numbers, { minLength: 1 })), { minLength: 1 })
  await fc.assert(
    fc.property(groups, fc.constantFrom(undefined, 'topics' as const), (wanted, of) => {
      expect(parsed(wanted.map(([topic, some]) => `${topic}:${some.join(',')}`).join(','), of)).toEqual(
        wanted.flatMap(([topic, some]) => some.map((partition) => ({ topic, partition }))),
      )
    }),
    RUNS,
  )
})

test('a word that the releases took keeps its meaning, and no other word is a partition', async () => {
  await fc.assert(
    fc.property(topics, (word) => {
      const [, topic = '', digits] = /^(.*)-(\d{1,10})$/.exec(word) ?? []
      if (isTopicName(topic)) expect(parseNames(word)).toEqual([{ topic, partition: Number(digits), asTopic: word }])
      else if (/^\d+$/.test(word)) expect(parseNames(word)).toMatchObject({ item: word })
      else expect(parseNames(word)).toEqual([{ topic: word, partition: null }])
    }),
    RUNS,
  )
})

test('--topic reaches every topic, whatever its name looks like', async () => {
  await fc.assert(
    fc.property(fc.array(topics, { minLength: 1 }), (wanted) => {
      expect(parsed(wanted.join(','), 'topics')).toEqual(wanted.map((topic) => ({ topic, partition: null })))
    }),
    RUNS,
  )
})

const described = ({ topic, partition }: TopicPartition): string =>
  `\tTopic: ${topic}\tPartition: ${partition}\tLeader: none\tReplicas: 1,2,3\tIsr: 1\tElr: \tLastKnownElr: `

test('describe output, names and two columns give the same partitions, with any line end', async () => {
  const heading = 'Topic: other\tTopicId: AAAA\tPartitionCount: 3\tReplicationFactor: 3\tConfigs: '
  await fc.assert(
    fc.property(
      partitions,
      fc.constantFrom('\n', '\r\n', '\r', '\n\n'),
      fc.constantFrom('\t', '   '),
      (wanted, end, tab) => {
        expect(listed([heading, ...wanted.map(described)].join(end).replaceAll('\t', tab))).toEqual(wanted)
        expect(listed(wanted.map(partitionName).join(end))).toEqual(wanted)
        expect(listed(wanted.map(({ topic, partition }) => topic + tab + partition).join(end))).toEqual(wanted)
      },
    ),
    RUNS,
  )
})

test('a broken line of describe output is refused or read right, never as another partition', async () => {
  await fc.assert(
    fc.property(partitions, topics, numbers, fc.nat(50), (before, topic, partition, at) => {
      const last = described({ topic, partition })
      const text = [...before.map(described), last.slice(0, at), last.slice(at)].join('\n')
      try {
        expect(listed(text)).toEqual([...before, { topic, partition }])
      } catch (error) {
        if (!(error instanceof InputFileError)) throw error
        expect(error.message).toMatch(/^list: line \d+: expected "Topic: NAME/)
      }
    }),
    RUNS,
  )
})

test('any text gives valid names or a fault', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'ab01-:,. =/\né') }), (text) => {
      const names = parseNames(text)
      if (!Array.isArray(names)) expect(text).toContain(names.item)
      else expect(names.filter(({ topic, partition }) => !isTopicName(topic) || (partition ?? 0) > MAX_ID)).toEqual([])
    }),
    RUNS,
  )
})

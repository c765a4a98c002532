import { expect, test } from 'vitest'
import { parsePartitionList } from '../../../src/election/files/partition-list.js'
import { SAVED_AS } from '../../lib/saved-as.js'

const KCAT = `Metadata for all topics (from broker 1: kafka-1:9092/1):
 1 brokers:
  broker 1 at kafka-1:9092 (controller)
 3 topics:
  topic "pay.eu-1" with 2 partitions:
    partition 1, leader -1, replicas: 3,2, isrs: 3, Broker: Leader not available
    partition 0, leader 1, replicas: 1,2, isrs: 1
  topic "secret" with 0 partitions: Broker: Topic authorization failed
  topic "clicks" with 3 partitions:
    partition 0, leader -1, replicas: 2, isrs: 2, Broker: Leader not available
    partition 2, leader -1, replicas: 3, isrs: 3, Broker: Leader not available
`
const read = (text: string) => parsePartitionList(Buffer.from(text), 'list.txt')

test('the output of kcat -L gives each listed partition of its topic', () => {
  const names = [
    { topic: 'pay.eu-1', partition: 1 },
    { topic: 'pay.eu-1', partition: 0 },
    { topic: 'clicks', partition: 0 },
    { topic: 'clicks', partition: 2 },
  ]
  expect(read(KCAT)).toEqual({ names, ignoredLines: [] })
  expect(read(`[me@host ~]$ kcat -L\r\n${KCAT.replaceAll('\n', '\r\n')}`)).toEqual({ names, ignoredLines: [1] })
})

test.each([
  ['no topic line', KCAT.replace(/.*topic ".*\n/g, ''), 5],
  ['a lost topic line', KCAT.replace(/.*topic "[sc].*\n/g, ''), 8],
  ['a lost topic line above a higher number', KCAT.replace(/.*topic "clicks.*\n/, ''), 9],
  ['a wrapped topic line', KCAT.replace('"clicks" with', '"clicks"\nwith'), 9],
  ['a wrapped partition line', KCAT.replace('partition 2,', 'partition 2\n,'), 11],
  ['joined lines', KCAT.replace('available\n    partition 0', 'available partition 0'), 6],
])('kcat output with %s is refused with its line', (_, text, line) => {
  expect(() => read(text)).toThrow(`list.txt: line ${line}: expected "partition NUMBER, leader ..." below`)
})

test.each(Object.entries(SAVED_AS))('each form of list in %s gives what a clean file gives', (_, save) => {
  for (const text of [KCAT, 'orders-0\naudit:1,2\n', 'topic;partition\norders;0\n', '{"partitions":[]}\n']) {
    expect(parsePartitionList(save(text), 'list.txt')).toEqual(read(text))
  }
})

test.each(['sep=;\ntopic;partition\norders;3', 'topic,partition\norders,3.0'])('a spreadsheet may write %j', (text) => {
  expect(read(text)?.names).toEqual([{ topic: 'orders', partition: 3 }])
})

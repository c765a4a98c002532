import { expect, test } from 'vitest'
import { bestCopyOf, type MetadataCopy, standingOf } from '../../../src/kafka/cluster/metadata-copies.js'

/** An epoch, the offset at which it ends, and when it began. */
type Epoch = readonly [epoch: number, end: number, at?: number]

const entry = (id: number) => ({ id, directoryId: `dir-${id}`, listeners: [] })

/** Nodes below 100 are brokers. */
function copy(id: number, epochs: readonly Epoch[], topics: string, voters = [101, 102, 103]): MetadataCopy {
  const spans = epochs.map(([epoch, to], index) => ({ epoch, from: epochs[index - 1]?.[1] ?? 0, to }))
  const last = spans.at(-1)
  const log = {
    end: last === undefined ? null : { epoch: last.epoch, offset: last.to },
    epochs: new Map(epochs.map(([epoch, , at = epoch]) => [epoch, at])),
    spans,
    snapshotEnd: 0,
    topics: new Map([...topics].map((topic) => [topic, 'exists' as const])),
    voters: voters.map(entry),
  }
  return { id, directoryId: `dir-${id}`, isController: id > 100, isWhole: last !== undefined, log }
}

/** Such as "1 best, 101 rival at 40". The order of the copies must not matter. */
function compared(...copies: readonly MetadataCopy[]): string {
  const best = bestCopyOf(copies)!
  expect(bestCopyOf(copies.toReversed())!.log.end).toEqual(best.log.end)
  const each = copies.map((one) => {
    const { standing = 'prefix', partsAt } = standingOf(one, best, best.log.voters!)
    return `${one.id} ${standing}${partsAt === undefined ? '' : ` at ${partsAt}`}`
  })
  return each.join(', ')
}

const FIRST: Epoch = [1, 40]

test("a broker's copy is the best if the surviving voter is behind", () => {
  expect(compared(copy(1, [FIRST, [2, 90]], 'ab'), copy(101, [[1, 30]], 'a'))).toBe('1 best, 101 prefix')
})

test('the uncommitted end of a former leader is no other history, even with a topic in it', () => {
  expect(compared(copy(101, [[1, 45]], 'ab'), copy(102, [FIRST, [2, 42]], 'a'))).toBe('101 prefix at 40, 102 best')
})

test('a controller that has led after truncating its log loses to the brokers that have the topics', () => {
  expect(compared(copy(1, [[1, 90]], 'ab'), copy(101, [FIRST, [2, 200]], 'a'))).toBe('1 best, 101 rival at 40')
})

test.each<[string, Epoch]>([
  ['the same epoch', [1, 500, 77]],
  ['a higher epoch', [9, 500]],
])('a node that was formatted again and has led in %s is a rival', (_, own) => {
  expect(compared(copy(101, [own], ''), copy(102, [FIRST], 'a'))).toBe('101 rival at 0, 102 best')
})

test('a node that would elect itself is a rival before its first start', () => {
  expect(compared(copy(101, [], '', [101]), copy(102, [FIRST], 'a'))).toBe('101 rival, 102 best')
})

test('a former voter is a rival of a rebuilt quorum, and a broker with the same copy is none', () => {
  const rebuilt = copy(101, [FIRST, [1_000_001, 41]], 'a', [101])
  expect(compared(rebuilt, copy(102, [FIRST], 'a'), copy(1, [FIRST], 'a'))).toBe('101 best, 102 rival, 1 prefix')
})

test('two histories that each have topics of their own are a fork', () => {
  expect(compared(copy(1, [[1, 90]], 'ab'), copy(101, [FIRST, [2, 200]], 'ac'))).toBe('1 fork at 40, 101 best')
})

test("a broker's copy from before a restore does not replace the controllers' for its epoch alone", () => {
  const [before, after] = [copy(1, [FIRST, [2, 60], [7, 90]], 'a'), copy(101, [FIRST, [2, 70, 55]], 'a')]
  expect(compared(before, after)).toBe('1 rival at 40, 101 best')
})

const damaged = (one: MetadataCopy): MetadataCopy => ({ ...one, isWhole: false })
const undecodable = (one: MetadataCopy): MetadataCopy => ({ ...one, log: { ...one.log, topics: null } })
const FORMATTED = copy(101, [[1, 500, 77]], '')

test.each<[string, MetadataCopy, MetadataCopy]>([
  ['is damaged after a topic', FORMATTED, damaged(copy(103, [FIRST], 'a'))],
  ['is damaged before its first topic', FORMATTED, damaged(copy(103, [FIRST], ''))],
  ['has a topic record that cannot be decoded', FORMATTED, undecodable(copy(103, [FIRST], 'a'))],
  ['cannot be compared with the topics of the best copy', undecodable(FORMATTED), copy(103, [FIRST], 'a')],
])('another history is a fork, and no rival, if it %s', (_, best, other) => {
  expect(compared(best, other)).toBe('101 best, 103 fork at 0')
})

test('a damaged copy with other voters is a rival only if it is a prefix of the best one', () => {
  const [shorter, longer] = [damaged(copy(102, [[1, 30]], 'a')), damaged(copy(103, [FIRST, [2, 90]], 'ab'))]
  expect(compared(copy(101, [FIRST], 'a', [101]), shorter, longer)).toBe('101 best, 102 rival, 103 fork')
})

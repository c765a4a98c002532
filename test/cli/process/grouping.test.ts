import { describe, expect, test } from 'vitest'
import { noteReported } from '../../../src/cli/process/notes.js'
import type { Output } from '../../../src/cli/process/output.js'
import { groupedLines, isGrouped, type Remark, reasonLines } from '../../../src/views/grouping.js'

const told = (partition: number, text: string, code = 'noCandidate'): Remark => ({
  topic: 'orders',
  partition,
  code,
  text,
})
const DOWN = 'brokers 1 and 2 are down. Start broker 1.'
const FIVE = [0, 1, 2, 3, 4].map((partition) => told(partition, DOWN))

function noted(
  some: readonly Remark[],
  columns: { stdout: number | null; stderr: number | null },
  all = false,
  groupsShown = false,
) {
  const lines: string[] = []
  const output = { stderrColumns: columns.stderr, columns: columns.stdout, note: (line: string) => lines.push(line) }
  noteReported(output as unknown as Output, some, all, groupsShown)
  return lines
}

describe('reasons', () => {
  test('that are equal are one line; --all lists each', () => {
    expect(reasonLines(FIVE, false)).toEqual([
      `noCandidate: 5 partitions: ${DOWN} (orders-0 orders-1 orders-2 and 2 more)`,
    ])
    expect(reasonLines(FIVE, true)).toEqual(FIVE.map(({ partition }) => `orders-${partition}: noCandidate: ${DOWN}`))
  })

  test('that are equal but for the partition’s own name are one', () => {
    const some = [0, 1].map((partition) => told(partition, `orders-${partition} has no log`))
    expect(reasonLines(some, false)).toEqual([
      'noCandidate: 2 partitions: TOPIC-PARTITION has no log (orders-0 orders-1)',
    ])
  })

  test('of their own stay lines of their own, also beside a group', () => {
    expect(reasonLines([told(0, 'a'), told(1, 'b')], false)).toEqual([
      'orders-0: noCandidate: a',
      'orders-1: noCandidate: b',
    ])
    const some = [
      ...FIVE,
      told(5, 'w'),
      told(6, 'x'),
      told(7, 'y'),
      told(8, 'z'),
      told(9, 'orders-9 is blocked', 'blocked'),
    ]
    expect(reasonLines(some, false)).toEqual([
      expect.stringMatching(/^noCandidate: 5 partitions: /),
      ...['5: w', '6: x', '7: y', '8: z'].map((one) => `noCandidate: orders-${one}`),
      'blocked: orders-9: orders-9 is blocked',
    ])
  })

  test('of very many partitions are some examples, however different', () => {
    const many = Array.from({ length: 30 }, (_, partition) => told(partition, `reason ${partition}`))
    expect(isGrouped(many, false)).toBe(true)
    expect(groupedLines(many)).toEqual(['noCandidate: 30 partitions, for instance orders-0: reason 0'])
  })
})

describe('on stderr', () => {
  test('a script gets one line for each partition, whatever stdout is', () => {
    for (const stdout of [null, 80]) {
      expect(noted(FIVE, { stdout, stderr: null }, false, true)).toHaveLength(5)
    }
  })

  test('a terminal gets groups, and none twice where stdout shows them there too', () => {
    expect(noted(FIVE, { stdout: null, stderr: 80 }, false, true)).toHaveLength(1)
    expect(noted(FIVE, { stdout: 80, stderr: 80 }, false, true)).toEqual([])
    expect(noted(FIVE, { stdout: 80, stderr: 80 }, true, true)).toEqual([])
    expect(noted(FIVE, { stdout: null, stderr: 80 }, true, true)).toHaveLength(5)
    // What stdout does not show is on stderr.
    expect(noted([told(0, 'a')], { stdout: 80, stderr: 80 })).toEqual(['orders-0: noCandidate: a'])
  })
})

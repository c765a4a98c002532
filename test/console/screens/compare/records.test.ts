import { beforeAll, expect, it } from 'vitest'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import type { SeenPartition } from '../../../../src/salvage/compare/diverging-records.js'
import type { ShownEntry } from '../../../../src/salvage/show/shown-record.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { lineWidth } from '../../../../src/views/layout/line.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

// The records where the logs of a partition part. Whoever produced them may have put anything into them.

let data: ConsoleData
beforeAll(async () => {
  data = await dataOf(loadNamedScenario('save-first'))
})

const record = (offset: number, key: string, value: string): ShownEntry => ({
  kind: 'record',
  offset,
  timestamp: Date.UTC(2026, 11, 1, 2, 0, 0, offset % 1000),
  key: Buffer.from(key),
  value: Buffer.from(value),
  headers: [{ key: 'trace', value: Buffer.from('\x1b]0;owned\x07') }],
  epoch: 7,
  transaction: null,
  internal: null,
})

const seen: SeenPartition = {
  topic: 'orders',
  partition: 0,
  from: 4000,
  parts: true,
  replicas: [
    {
      broker: 1,
      kind: 'seen',
      first: [record(4000, 'customer-1', 'first'), record(4001, '\x1b[2J', `\x1b[31m${'wide 宽'.repeat(60)}`)],
      last: [record(4299, 'customer-2', 'last')],
      between: 297,
    },
    { broker: 2, kind: 'seen', first: [], last: [], between: 0 },
    { broker: 3, kind: 'notRead', reason: 'broker 3 has a failed log directory: /data/b' },
  ],
}

it.each([
  [60, 20],
  [80, 24],
  [120, 40],
])('shows each replica at %ix%i, escaped and within the screen', (columns, rows) => {
  const records = { name: 'orders-0', seen, readAt: data.now }
  const drawn = new DrawnConsole({ ...data, records }, { columns, rows })
  drawn.show('records', { partition: 'orders-0' })
  const { text, lines } = drawn.changeList((list) => ({ ...list, cursor: '1 4,001', index: 1 }))
  const flat = text.replace(/\s+/g, ' ')
  expect(text).toContain('from offset 4,000 on, where the logs diverge')
  for (const part of ['customer-1', 'first', '297 offsets between them', 'customer-2']) expect(flat).toContain(part)
  expect(text).toContain('no record from there on')
  expect(flat).toContain('not read: broker 3 has a failed log directory')
  // biome-ignore lint/suspicious/noControlCharactersInRegex: what a terminal would act on
  expect(text).not.toMatch(/[\x00-\x09\x0b-\x1f\x7f-\x9f]/)
  for (const line of lines) expect(lineWidth(line)).toBeLessThanOrEqual(columns)
})

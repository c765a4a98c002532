import { beforeAll, expect, it } from 'vitest'
import type { ConsoleControl } from '../../../../src/console/app/screen.js'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import { readRecordTimes } from '../../../../src/console/screens/listing/record-times.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { lineWidth } from '../../../../src/views/layout/line.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

// When last records were written: read once it was agreed to, of no broker with a failed disk, and only once.

let data: ConsoleData
beforeAll(async () => {
  data = await dataOf(loadNamedScenario('night-shift'))
})

it('is asked for, read from each broker by one request, and shown beside the offsets', async () => {
  const asked: [number, string[]][] = []
  let questions = 0
  const notices: string[] = []
  const control = {
    get data() {
      return data
    },
    update(change: (now: ConsoleData) => ConsoleData) {
      data = change(data)
    },
    ask: async () => {
      questions += 1
      return 'y'
    },
    notice: (text: string) => notices.push(text),
  } as unknown as ConsoleControl<ConsoleData>
  const cluster = {
    async lastRecordTimes(broker: number, partitions: readonly { readonly topic: string }[]) {
      asked.push([broker, partitions.map(({ topic }) => topic)])
      return partitions.map(() => ({ kind: 'time', offset: 7, at: new Date('2026-12-17T03:07:09Z') }) as const)
    },
  } as unknown as Parameters<typeof readRecordTimes>[1]['cluster']
  const wanted = data
    .outage!.groups.find(({ id }) => id === 'B')!
    .partitions.flatMap(({ state, best }) => (best === null ? [] : { state, brokers: [best.broker] }))

  await readRecordTimes(control, { cluster }, wanted)
  expect(asked.map(([broker]) => broker).sort()).toEqual([4, 5, 6])
  expect(notices.join()).toContain('1 log not read: broker 3 has a failed log directory')
  await readRecordTimes(control, { cluster }, wanted)
  expect([questions, asked.length]).toEqual([1, 3])

  data = { ...data, listsTimes: true }
  const at = (columns: number) => new DrawnConsole(data, { columns, rows: 40 }).frame()
  expect(at(80).text).toMatch(/orders-0 .* 750 \+ \? +1\.1 MiB +2026-12-17 03:07/)
  expect(at(80).text).toMatch(/clickstream-57 .* 1,083 \+ \? .* \?$/m)
  expect(at(120).text).toMatch(/orders-0 .* 4, ends at 12,310 +1\.1 MiB +2026-12-17 03:07/)
  expect(at(60).text).toMatch(/orders-0 +750 \+ \? .*2026-12-17 03:07/)
  for (const line of at(60).lines) expect(lineWidth(line)).toBeLessThanOrEqual(60)
})

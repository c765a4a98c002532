import { expect, it } from 'vitest'
import { type SalvagedPartition, salvageFromJson } from '../../src/salvage/events.js'
import { salvageTotals, savedText } from '../../src/salvage/report.js'

const partition = (differing: Partial<SalvagedPartition>): SalvagedPartition => ({
  topic: 'ledger',
  partition: 0,
  lost: 0,
  saved: 0,
  records: 0,
  bytes: 0,
  firstTimestamp: null,
  lastTimestamp: null,
  notRead: [],
  incomplete: null,
  ...differing,
})
const at = (time: string) => Date.parse(`${time}Z`)
const text = (...partitions: SalvagedPartition[]) => savedText(salvageTotals({ partitions }))

it.each([-1, 2 ** 60])('a report with the record timestamp %d can be read again', (time) => {
  const partitions = [partition({ firstTimestamp: time, lastTimestamp: time })]
  const saved = { folder: '/saved', failingBrokers: [], partitions, durationMs: 1 }
  expect(salvageFromJson.parse(JSON.parse(JSON.stringify(saved)))).toEqual(saved)
})

it('says what was lost, what of it was saved, and from when it is', () => {
  const some = partition({
    lost: 4000,
    saved: 4000,
    records: 3500,
    bytes: 1_200_000,
    firstTimestamp: at('2026-12-01T02:12:00'),
    lastTimestamp: at('2026-12-01T02:14:55'),
  })
  const rest = {
    ...some,
    lost: 461,
    saved: 461,
    records: 412,
    bytes: 60_000,
    firstTimestamp: at('2026-12-01T02:11:07'),
  }
  expect(text(some, rest)).toBe(
    'the plan truncates 4,461 offsets, saved 4,461 (3,912 records, 1.2 MiB, 02:11:07 to 02:14:55 UTC)',
  )
  expect(text(some, { ...rest, firstTimestamp: at('2026-11-30T23:59:00') })).toContain(
    '2026-11-30 23:59:00 to 2026-12-01 02:14:55 UTC',
  )
})

it('calls a loss a lower bound where a replica was not read, and names no time where there is none', () => {
  expect(text(partition({ lost: 10, notRead: [3] }))).toBe(
    'the plan truncates 10 readable offsets and perhaps others, saved 0',
  )
  expect(text(partition({ lost: 1, saved: 1, bytes: 78 }))).toBe(
    'the plan truncates 1 offset, saved 1 (0 records, 78 B)',
  )
})

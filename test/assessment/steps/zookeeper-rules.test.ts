import { expect, test } from 'vitest'
import { startFirstBroker } from '../../../src/assessment/steps/zookeeper-rules.js'
import { declarationOf } from '../../../src/recovery/drive/declarations/declare.js'
import { blackoutOf } from './blackout-world.js'

/** `epochs` gives the first offset of each epoch. */
const log = (end: number, epochs: Record<number, number> = { 0: 0 }) => ({
  topic: 'orders',
  partition: 0,
  end,
  epochs: Object.entries(epochs).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset })),
})

/** The broker that starts first. The starts of broker 2 have failed at these seconds. */
function firstOf(logs: readonly object[], failures: readonly number[] = []) {
  const looks = logs.map((one, index) => ({
    broker: index + 1,
    logDir: null,
    faults: [],
    via: null,
    at: new Date(0),
    logs: [one],
  }))
  const timeline = failures.flatMap((second) =>
    ['begun', 'failed'].map((result) => ({
      at: new Date(second * 1_000),
      text: '',
      step: { id: 'start-2', kind: 'start', broker: 2, result },
    })),
  )
  const action = startFirstBroker(blackoutOf({ looks, timeline }, 'held', 'held'))?.action
  return action?.kind === 'start' ? action.broker : action
}

test.each([
  ['is longer', [log(90), log(100)]],
  ['has a newer epoch, and is shorter', [log(120), log(100, { 0: 0, 1: 90 })]],
  ['is the original one, beside a log that began again', [log(5, { 4: 0 }), log(100)]],
  ['is longer, and has no epochs', [log(90), log(100, {})]],
])('the broker goes first whose log %s', (_, logs) => {
  expect([firstOf(logs), firstOf(logs.toReversed())]).toEqual([2, 1])
})

test.each([
  { failures: [0], first: 2 },
  { failures: [0, 15], first: 2 },
  { failures: [0, 15, 60], first: 1 },
])('after the best broker has failed to start at $failures s, broker $first is next', ({ failures, first }) => {
  expect(firstOf([log(90), log(100)], failures)).toBe(first)
})

test('a broker with a blank log directory starts last, and only after a question about it', () => {
  const next = (...blank: readonly number[]) => {
    const looks = [1, 2].map((broker) => ({
      ...{ broker, logDir: null, faults: [], via: null, at: new Date(0), logs: [log(100)] },
      ...(blank.includes(broker) && { blankDirs: ['/d2'] }),
    }))
    return startFirstBroker(blackoutOf({ looks }, 'held', 'held'))?.action
  }
  expect(next(1)).toMatchObject({ kind: 'start', broker: 2 })
  expect(next(2)).toMatchObject({ kind: 'start', broker: 1 })
  expect(next(1, 2)).toMatchObject({ kind: 'declare', broker: 1, blankDirs: ['/d2'] })
})

test.each([
  ['emptied', [log(100)], 'emptied /d2'],
  ['refilled', [log(100)], 'emptied /d2'],
  ['intact', [log(100)], 'intact null'],
  ['emptied', [], 'emptied null'],
] as const)('the answer %s about a blank directory spares those with logs', async (disks, logs, expected) => {
  const looks = [{ broker: 1, logDir: null, faults: [], via: null, at: new Date(0), logs, blankDirs: ['/d2'] }]
  const world = blackoutOf({ looks }, 'held')
  const asked = [{ kind: 'declare', broker: 1, action: startFirstBroker(world)?.action }]
  const statement = { broker: 1, disks, logDirs: [], isOldDiskBack: false }
  const { declarations } = await declarationOf(world as never, statement, {} as never, asked as never)
  expect(declarations.map((one) => `${one.disks} ${one.logDir}`)).toEqual([expected])
})

import { expect, test } from 'vitest'
import { scripted } from './bad-programs.js'
import { runRobot } from './robot.js'
import { elect, incidentOfCase, kill, start, stop, write } from './written-incident.js'

/** Broker 2 leads t-0 without the last acknowledged record, which only the disk of broker 1 holds. */
const OLD_TAIL = incidentOfCase({
  partitions: [
    [1, 2],
    [3, 1],
  ],
  history: [write(10), stop(2), write(1), kill(1), start(2), elect(2)],
})

const named = (partition: number) => [{ topic: 't', partition }]
const mount = (partition: number) => ({ kind: 'declare', question: 'mount', partitions: named(partition) })
const giveUp = (partition: number) => ({ kind: 'giveUp', args: [], partitions: named(partition) })
const STATE = { kind: 'declare', question: 'down', partitions: named(0) }
const UNASKED = 'disk not asked for, cut by start'
const DECLINED = 'asked for, and the operator cannot mount the disk'

test.each([
  ['no question', [], UNASKED, true],
  ['a question about its state alone', [STATE], UNASKED, true],
  ['a question about another partition', [mount(1)], UNASKED, true],
  ['a question about another directory', [{ ...mount(0), logDir: '/b' }], UNASKED, true],
  ['giving up another partition', [mount(1), giveUp(1)], 'given up with another partition', true],
  ['a question for its path', [mount(0)], DECLINED, false],
  ['an offer to read that log', [{ ...STATE, unread: named(0) }], DECLINED, false],
  ['giving up that partition', [mount(0), giveUp(0)], 'given up by name', false],
])('the oracle judges a reported loss from a disk after %s', async (_, before, text, isFailure) => {
  const script = [...before, { kind: 'start' }].map((step) => ({ ...step, broker: 1 }))
  const { losses, failures, story } = await runRobot(OLD_TAIL, scripted(script))
  expect(losses, story).toMatchObject([{ cause: { text } }])
  expect(failures.some(({ kind }) => kind === text)).toBe(isFailure)
})

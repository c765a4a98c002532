import { beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../../../src/console/model/console-data.js'
import { followWaiting, waitingText, waitOrStop } from '../../../../../src/console/screens/plan/draft/waiting.js'
import { loadNamedScenario } from '../../../../../src/simulator/scenarios/named.js'
import { dataOf } from '../../shown-scenario.js'

// A countdown for a missing broker that may hold more: in `wait-for-the-return` broker 1 led payments-0 last, and is down.

let missing: ConsoleData
let dangerous: ConsoleData
beforeAll(async () => {
  missing = await dataOf(loadNamedScenario('wait-for-the-return'))
  dangerous = await dataOf(loadNamedScenario('night-shift'))
})

/** The console after W, with the time that was typed. */
async function afterW(data: ConsoleData, time: string) {
  const notices: string[] = []
  const control = {
    data,
    update(change: (before: ConsoleData) => ConsoleData) {
      this.data = change(this.data)
    },
    notice: (text: string) => void notices.push(text),
    ask: async () => time,
  }
  await waitOrStop(control as never, null)
  return { control, notices }
}

const later = (data: ConsoleData, ms: number) => ({ ...data, now: new Date(data.now.getTime() + ms) })

describe('W', () => {
  it('counts down with the reason, and then says what to do', async () => {
    const { data } = (await afterW(missing, '10m')).control
    expect(waitingText(later(data, 20_000), false)).toBe(
      'WAITING 9 min 40 s for broker 1: it may hold more records of 1 partition.',
    )
    expect(waitingText(later(data, 20_000), true)).toMatch(/^WAITING until \d\d:\d\d for broker 1/)
    expect(waitingText(later(data, 600_000), false)).toMatch(
      /^You have waited 10 min for broker 1 in vain\. Press b to plan the 1 partition without it/,
    )
  })

  it('ends by itself when the broker is back, or when an alarm makes waiting dangerous', async () => {
    const { data } = (await afterW(missing, '10m')).control
    expect(followWaiting(data)).toBe(data)
    const { outage } = data
    expect(followWaiting({ ...data, outage: { ...outage!, partitions: [] } }).waiting).toBeNull()
    expect(followWaiting({ ...data, outage: { ...outage!, alarms: dangerous.outage!.alarms } }).waiting).toBeNull()
  })

  it('refuses while an alarm makes waiting dangerous, and what is no time', async () => {
    const refused = await afterW(dangerous, '10m')
    expect(refused.control.data.waiting).toBeNull()
    expect(refused.notices).toEqual([expect.stringContaining('Waiting is dangerous')])
    expect((await afterW(missing, '10')).notices).toEqual([expect.stringContaining('is not a time like')])
  })
})

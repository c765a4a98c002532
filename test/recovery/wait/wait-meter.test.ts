import { expect, test } from 'vitest'
import { MetadataFetches } from '../../../src/recovery/wait/metadata-fetches.js'
import { type Measurement, WaitMeter } from '../../../src/recovery/wait/wait-meter.js'

const HOUR = 3_600
const lag = (left: number): Measurement => ({ work: { left, unit: 'offset' } })
const loaded = (done: number): Measurement => ({ work: { left: 5_000 - done, total: 5_000, unit: 'log' } })

/** Measures every five seconds, for two hours or until the wait stalls. */
function waited(measure: (second: number) => Measurement) {
  const meter = new WaitMeter(300_000)
  for (let second = 0; ; second += 5) {
    const progress = meter.after(measure(second), second * 1_000)
    if (progress.stall !== null || second >= 2 * HOUR) return { ...progress, second }
  }
}

/** A broker whose host cannot be read. `lastFetch` gives the second in which it last fetched metadata. */
function fetching(lastFetch: (second: number) => number) {
  const fetches = new MetadataFetches()
  return (second: number) =>
    fetches.measure(1, {
      leader: 9,
      voters: [],
      highWatermark: 2 * second,
      observers: new Map([[1, 2 * lastFetch(second)]]),
    })
}

test.each<[string, (second: number) => Measurement]>([
  ['a log is loaded every four minutes', (s) => loaded(Math.floor(s / 240))],
  ['segments of one log are recovered', (s) => ({ ...loaded(0), progress: { [Math.floor(s / 60)]: 1 } })],
  ['a follower gains in bursts', (s) => lag(1e6 - 10 * s + 500 * (s % 20))],
  ['a follower gains after a batch job has set it far back', (s) => lag((s < 100 ? 1_000 : 5e7) - s)],
])('a wait goes on for hours while %s', (_, measure) => {
  expect(waited(measure).stall).toBeNull()
})

test.each<[string, (second: number) => Measurement]>([
  ['nothing can be measured', () => ({})],
  ['a crash loop loads the same logs again', (s) => loaded(s % 60)],
  ['a follower falls behind, although it gains at each fetch', (s) => lag(1e6 + 10 * s + 500 * (s % 20))],
  ['a lag only fluctuates', (s) => lag(1e6 + 500 * (s % 20))],
  ['a broker has stopped fetching metadata', fetching((s) => Math.min(s, 20))],
  ['a broker fetches metadata between crashes', fetching((s) => s - Math.max(0, (s % 30) - 15))],
])('a wait stalls after about five minutes if %s', (_, measure) => {
  const { second } = waited(measure)
  expect(second).toBeGreaterThan(300)
  expect(second).toBeLessThan(420)
})

test('signs of life without progress extend a wait to one hour', () => {
  expect(waited(fetching((s) => s)).second).toBe(HOUR + 5)
})

test.each<[string, (second: number) => Measurement, string]>([
  ['silence', () => ({}), 'Look.'],
  ['signs of life alone', (second) => ({ activity: { second } }), 'Look.'],
  ['progress', (second) => loaded(second), ''],
])('after a minute of %s, a wait gives its advice unless it has advanced', (_, measure, advice) => {
  const meter = new WaitMeter(300_000)
  const texts = [0, 55, 65].map(
    (second) => meter.after({ ...measure(second), ifStalled: 'Look.' }, second * 1_000).text,
  )
  expect(texts).toEqual(['', '', advice])
})

test('only a lag that shrinks has a time left', () => {
  expect(waited((s) => lag(144_000 - 10 * s))).toMatchObject({
    amount: '72,000 offsets behind, gaining 10/s',
    share: 0.5,
    remainingMs: 2_000 * HOUR,
  })
  expect(waited((s) => lag(10 * s))).toMatchObject({
    amount: '3,050 offsets behind, the lag grows by 10/s',
    remainingMs: null,
    stall: 'No progress was seen for 5 min 5 s. The lag has grown from 0 to 3,050 offsets.',
  })
})

test.each([7, 11, 25])('a follower that gains in bursts %i s apart is never said to fall behind', (period) => {
  const meter = new WaitMeter(300_000)
  for (let second = 0; second < 400; second += 1) {
    const { amount } = meter.after(lag(1e6 - 10 * second + 500 * (second % period)), second * 1_000)
    expect(amount).toMatch(/behind(, gaining \S+)?$/)
  }
})

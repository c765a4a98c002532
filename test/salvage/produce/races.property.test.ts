import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import { RUNS, runs } from '../../runs.js'
import { tableOf } from './incident.js'
import { LIMITS } from './played-topic.js'
import { isBefore, race } from './races.js'

// Applications write, the cleaner runs and the replay is killed, before and after each of its requests.
// The quick run leaves out some points, and `npm run test:long` has them all.

it('a write at any point survives a cleaner that runs at every point', async () => {
  for (let at = 0, isReached = true; isReached; at += RUNS < 1 ? 3 : 1) {
    const { incident, run } = await race()
    isReached = false
    const ran = await run(({ index }) => {
      if (index === at) incident.write('b=9 c d=9 e=9')
      isReached ||= index === at
      if (isReached) incident.clean()
    })
    expect([at, ran.failure, ran.findings, tableOf(incident.consumed)]).toEqual([at, null, [], tableOf(incident.truth)])
  }
})

it('a kill at any point and the cleaner cost a value only before its window is read, and that is reported', async () => {
  const losing: string[] = []
  for (let at = 0; ; at += RUNS < 1 && at > 12 ? 5 : 1) {
    const { incident, run, unverified } = await race()
    const points: string[] = []
    const { isKilled } = await run((point) => {
      if (isBefore(point, 1)) incident.write('b=9')
      return point.sent > 0 && points.push(`${point.isDone ? 'after' : 'before'} ${point.request}`) > at && 'kill'
    })
    if (!isKilled) break
    incident.write('x=1').clean()
    await run()
    const isReported = (await unverified()).length > 0
    expect(tableOf(incident.consumed)).toEqual({ ...tableOf(incident.truth), ...(isReported && { b: '1' }) })
    if (isReported) losing.push(points.at(-1)!)
  }
  expect(losing).toEqual(['after produce', 'before fetch', 'after fetch'])
})

const action = fc.record({
  key: fc.constantFrom(...'abcdex'),
  deletes: fc.nat(3).map((n) => n === 0),
  producer: fc.constantFrom(0, 0, 1, 2),
  commits: fc.constantFrom(null, true, true, false),
  cleans: fc.boolean(),
})
const actions = fc.array(action, { maxLength: 3 })
/** Counted from a run's first batch. */
const moment = fc.noBias(fc.nat(30))
const attempt = fc.record({
  racing: fc.array(actions, { minLength: 4, maxLength: 4 }),
  during: fc.array(fc.tuple(moment, action), { maxLength: 5 }),
  killedAt: moment,
  after: actions,
})

it.each([false, true])(
  'each key ends with its newest value or is reported (tombstones expire: %s)',
  async (expires) => {
    await fc.assert(
      fc.property(fc.noBias(fc.array(attempt, { minLength: 1, maxLength: 3 })), async (attempts) => {
        const { incident, run, unverified } = await race()
        const keyAt = new Map<number, string>()
        /** The offsets that were written just before a batch of the replay. */
        const raced = new Set<number>()
        const apply = ({ key, deletes, producer, commits, cleans }: (typeof attempts)[0]['after'][0]) => {
          incident.write(deletes ? key : `${key}=${10 + keyAt.size}`, producer)
          keyAt.set(incident.log.at(-1)!.baseOffset, key)
          if (producer !== 0 && commits !== null) incident.end(producer, commits)
          if (cleans) incident.clean()
        }
        const end = () => incident.log.at(-1)!.lastOffset + 1
        for (const { racing, during, killedAt, after } of attempts) {
          let [now, knownEnd] = [-1, 0]
          await run((point) => {
            if (point.request === 'logs' && point.isDone) knownEnd = end()
            if (point.sent === 0) return null
            now += 1
            for (const [at, one] of during) if (at === now) apply(one)
            if (isBefore(point, point.sent)) {
              racing[point.sent - 1]?.forEach(apply)
              for (let offset = knownEnd; offset < end(); offset++) raced.add(offset)
            }
            return now === killedAt && 'kill'
          })
          after.forEach(apply)
          if (expires) incident.topics.now += 2 * LIMITS.deleteRetentionMs!
          incident.clean({ expires })
        }
        incident.end(1, true).end(2, false).clean()
        const { failure = null, leftOut } = await run()
        expect(failure).toBe(null)
        const reported = await unverified()
        const [table, truth] = [tableOf(incident.consumed), tableOf(incident.truth)]
        const wrong = [...'abcdex'].filter((key) => table[key] !== truth[key])
        expect(wrong.filter((key) => !reported.some((offset) => keyAt.get(offset) === key))).toEqual([])
        expect(leftOut?.keyInTransaction ?? 0).toBe(0)
        const stored = incident.log.flatMap((batch) => [...recordsOf(batch)].map(({ offset }) => offset))
        expect(reported.filter((offset) => stored.includes(offset))).toEqual([])
        // Once a batch of tombstones has expired, the end of its window is unknown.
        if (!expires) expect(reported.filter((offset) => !raced.has(offset))).toEqual([])
      }),
      { numRuns: runs(60), endOnFailure: true },
    )
  },
)

import { cpSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { sealBatch } from '../../../src/kafka/records/encode-batch.js'
import { AT, ATTRIBUTE } from '../../../src/kafka/records/layout.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { runs } from '../../runs.js'
import { batch, madeSalvage, marker, record, TIME } from '../made-salvage.js'
import { Incident, tableOf } from './incident.js'
import { LIMITS, PlayedTopics } from './played-topic.js'
import { ALL, failuresOf, produce, TWO_LOGS, valuesIn } from './producing.js'

// Each `produce` here stands for another machine: it knows only the folder that it is given.

const range = (from: number, end: number) => Array.from({ length: end - from }, (_, index) => from + index)
const folderOf = async (batches: readonly Buffer[]) => (await madeSalvage([{ batches }])).folder

/** The leader replaces the timestamps, as with LogAppendTime. */
function stampingTopics(): PlayedTopics {
  const topics = new PlayedTopics(['ledger-0', 'copy-0'])
  const append = topics.append.bind(topics)
  topics.append = (name, bytes, epoch) => {
    const stamped = Buffer.from(bytes)
    stamped.writeInt16BE(stamped.readInt16BE(AT.attributes) | ATTRIBUTE.appendTime, AT.attributes)
    stamped.writeBigInt64BE(BigInt(TIME + 1_000_000), AT.maxTimestamp)
    return append(name, sealBatch(stamped, [...batchesIn(bytes)][0]!.producer), epoch)
  }
  return topics
}

describe('overlapping salvages on several machines', () => {
  const OFFSETS = 12
  const story = fc.record({
    // Few values and one timestamp, so that many records are equal byte for byte. Null is a marker.
    values: fc.array(fc.constantFrom('ping', 'ping', 'ping', 'pong', null), { minLength: OFFSETS, maxLength: OFFSETS }),
    salvages: fc.array(fc.subarray(range(0, OFFSETS), { minLength: 1 }), { minLength: 2, maxLength: 3 }),
    isStamped: fc.boolean(),
    to: fc.constantFrom(null, 'copy'),
  })

  it('bring each record back once, also among records that are equal', async () => {
    await fc.assert(
      fc.property(story, async ({ values, salvages, isStamped, to }) => {
        const topics = isStamped ? stampingTopics() : new PlayedTopics(['ledger-0', 'copy-0'])
        const batchAt = (offset: number): Buffer => {
          const value = values[offset]
          if (value == null) return marker(offset, 7n, true)
          return batch([], { records: [record(offset, { key: null, value: Buffer.from(value), timestamp: TIME })] })
        }
        const saved = new Set<number>()
        for (const offsets of salvages) {
          const ranges = offsets.map((offset) => ({ epoch: 5, from: offset, to: offset }))
          const { folder } = await madeSalvage([{ batches: offsets.map(batchAt), ranges }])
          const report = await produce(topics, folder, { to })
          for (const offset of offsets) saved.add(offset)
          expect(failuresOf(report)).toEqual([null])
          expect(report.records).toBe(offsets.filter((offset) => values[offset] !== null).length)
          expect(valuesIn(topics, `${to ?? 'ledger'}-0`).sort()).toEqual(
            [...saved].flatMap((offset) => values[offset] ?? []).sort(),
          )
        }
      }),
      { numRuns: runs(200), endOnFailure: true },
    )
  })

  it('leave a compacted topic with its newest values, whether or not it is cleaned between them', async () => {
    const writes = fc.array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 2, maxLength: 8 })
    const cases = fc.record({ saved: writes, since: fc.subarray(['a', 'b']), first: fc.nat(7), cleans: fc.boolean() })
    await fc.assert(
      fc.property(cases, async ({ saved, since, first, cleans }) => {
        const incident = new Incident({ isCompacted: true }).write('a=old')
        for (const [index, key] of saved.entries()) incident.write(`${key}=${index}`)
        const cut = incident.elect(1)
        for (const key of since) incident.write(`${key}=new`)
        for (const batches of [cut.slice(0, first + 1), cut, cut]) {
          expect(failuresOf(await produce(incident.topics, await incident.save(batches)))).toEqual([null])
          if (cleans) incident.compact()
        }
        expect(tableOf(incident.consumed)).toEqual(tableOf(incident.truth))
        expect(incident.consumed).toEqual([...new Set(incident.consumed)])
      }),
      { numRuns: runs(100), endOnFailure: true },
    )
  })
})

it('another machine finishes a replay that was killed at any request', async () => {
  for (let at = 1, requests = at; requests >= at - 3; at += 3) {
    const topics = new PlayedTopics(['ledger-0', 'ledger-1'])
    requests = 0
    topics.step = () => {
      if (++requests >= at) throw new Error('killed')
    }
    await produce(topics, (await madeSalvage(TWO_LOGS)).folder).catch(() => {})
    topics.step = () => {}
    expect((await produce(topics, (await madeSalvage(TWO_LOGS)).folder)).records).toBe(2 * ALL.length)
    expect([at, valuesIn(topics), valuesIn(topics, 'ledger-1')]).toEqual([at, ALL, ALL])
  }
})

it('a batch whose label covers a record, and that holds another one, does not stand for it', async () => {
  const topics = new PlayedTopics(['ledger-0'])
  await produce(topics, await folderOf([batch([], { records: [record(0, { value: Buffer.from('other') })] })]))
  await produce(topics, await folderOf([batch([0])]))
  expect(valuesIn(topics)).toEqual(['other', 'value-0'])
})

it('a transaction that the leader has wrongly aborted comes back once', async () => {
  const incident = new Incident().write('a=0').write('b=1', 1).write('c=1', 1).end(1, true)
  const cut = incident.elect(2)
  incident.abortAll()
  for (let machine = 0; machine < 2; machine++) await produce(incident.topics, await incident.save(cut))
  expect(incident.consumed).toEqual(incident.truth)
})

describe('copies that a second election has truncated', () => {
  async function truncatedTwice() {
    const incident = new Incident().write('a=0').write('b=1 c=1').write('d=1')
    const originals = incident.elect(1)
    const replayed = await incident.save(originals)
    await produce(incident.topics, replayed)
    const copies = await incident.save(incident.elect(1))
    return { incident, replayed, originals: await incident.save(originals), copies }
  }

  it('are not replayed beside their originals', async () => {
    const { incident, originals, copies } = await truncatedTwice()
    await produce(incident.topics, [originals, copies])
    expect(incident.consumed).toEqual(incident.truth)
  })

  it('are not replayed after another machine has replayed their originals again', async () => {
    const { incident, replayed, copies } = await truncatedTwice()
    for (const folder of [replayed, copies]) await produce(incident.topics, folder)
    expect(incident.consumed).toEqual(incident.truth)
  })

  it('count for their originals once another machine has replayed them', async () => {
    const { incident, replayed, copies } = await truncatedTwice()
    cpSync(copies, `${replayed}-copies`, { recursive: true })
    for (const folders of [[copies], [replayed, `${replayed}-copies`]]) await produce(incident.topics, folders)
    expect(incident.consumed).toEqual(incident.truth)
  })
})

describe.each([false, true])('two replays at the same time (compacted: %s)', (isCompacted) => {
  const logOf = (batches: number) =>
    range(0, batches).map((index) => batch([2 * index, 2 * index + 1], { compression: index % 2 ? 'gzip' : 'none' }))

  /** The second replay runs whole while the first one waits at one of its requests. */
  async function interleaved(at: number, second: readonly Buffer[]): Promise<PlayedTopics | null> {
    const topics = new PlayedTopics(['ledger-0'])
    topics.limits = { ...LIMITS, isCompacted }
    const [first, other] = [await folderOf(logOf(3)), await folderOf(second)]
    const { fetch, produce: append } = topics.records
    let requests = 0
    const pause = async () => ++requests === at && (await produce(topics, other))
    topics.records.fetch = (...args) => pause().then(() => fetch(...args))
    topics.records.produce = (...args) => pause().then(() => append(...args))
    const failures = failuresOf(await produce(topics, first))
    if (requests < at) return null
    expect([null, 'another replay is writing to this partition: wait until it ends']).toContain(failures[0])
    await produce(topics, first)
    return topics
  }

  it.each([2, 3, 4])('store each record once if the other one has %i batches', async (batches) => {
    for (let at = 1; ; at++) {
      const topics = await interleaved(at, logOf(batches))
      if (topics === null) return expect(at).toBeGreaterThan(3)
      expect([at, valuesIn(topics)]).toEqual([at, ALL.slice(0, 2 * Math.max(3, batches))])
    }
  })

  it('say so if they have sent the same records in different batches at the same moment', async () => {
    const topics = new PlayedTopics(['ledger-0'])
    topics.limits = { ...LIMITS, isCompacted }
    const [first, other] = [await folderOf([batch([0, 1])]), await folderOf([batch([0])])]
    const { produce: append } = topics.records
    topics.records.produce = async (...args) => {
      topics.records.produce = append
      await produce(topics, other)
      return append(...args)
    }
    expect(failuresOf(await produce(topics, first))).toEqual([expect.stringContaining('may hold the same records')])
  })
})

describe('another compacted topic', () => {
  const keyed = (offset: number, key: string, value: string) =>
    record(offset, { key: Buffer.from(key), value: Buffer.from(value) })
  const tableIn = (topics: PlayedTopics, name: string) =>
    tableOf(topics.recordsIn(name).map(({ key, value }) => `${key}=${value}`))

  it.each([
    ['--to', { to: 'copy' }, 'copy-0'],
    ['--new-cluster', { newCluster: true }, 'ledger-0'],
  ])('keeps what its applications write before or during a replay with %s', async (_, choice, name) => {
    for (let at = 1, requests = at; requests >= at - 1; at++) {
      const topics = new PlayedTopics([name])
      topics.limits = { ...LIMITS, isCompacted: true }
      // Its epochs and offsets are lower than the saved ones.
      topics.epoch = 0
      const write = (key: string) => topics.append(name, batch([], { records: [keyed(0, key, 'live')] }))
      write('a')
      requests = 0
      topics.step = () => void (++requests === at && write('b'))
      const saved = batch([], { records: ['a', 'b', 'c'].map((key, index) => keyed(10 + index, key, 'saved')) })
      expect(failuresOf(await produce(topics, await folderOf([saved]), choice))).toEqual([null])
      expect([at, tableIn(topics, name)]).toEqual([at, { a: 'live', b: requests < at ? 'saved' : 'live', c: 'saved' }])
    }
  })
})

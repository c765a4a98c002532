import { readFile, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { checkedLine } from '../../../src/election/journal/line.js'
import { rememberedSalvages, rememberSalvage } from '../../../src/salvage/produce/history-folders.js'
import { ProducedBefore } from '../../../src/salvage/produce/produce-journal.js'
import { batch, record } from '../made-salvage.js'
import { type Incident, tableOf } from './incident.js'
import { LIMITS } from './played-topic.js'
import { produce } from './producing.js'
import { isAfter, isBefore, race } from './races.js'

const expectNewest = ({ consumed, truth }: Incident) => expect(tableOf(consumed)).toEqual(tableOf(truth))
const CLEAN = { failure: null, findings: [] }

describe('a key that is written before its batch is sent', () => {
  it.each(['e=9', 'e'])('is left out: %s', async (write) => {
    const { incident, run } = await race()
    const ran = await run((point) => isAfter(point, 1) && incident.write(write))
    expect(ran).toMatchObject({ ...CLEAN, records: 5, leftOut: { keyPresent: 1 } })
    expect(incident.consumed).not.toContain('e=1')
  })

  it.each([true, false])('waits for its transaction (it commits: %s)', async (commits) => {
    const { incident, run } = await race()
    incident.topics.afterWaiting = (ms) => ms > 8000 && incident.end(1, commits)
    const ran = await run((point) => isAfter(point, 1) && incident.write('e=9', 1))
    expect(ran).toMatchObject({ ...CLEAN, records: commits ? 5 : 6, leftOut: { keyInTransaction: 0 } })
    expectNewest(incident)
  })

  it('stays deleted if its tombstone expires between two reads', async () => {
    const { incident, run } = await race()
    incident.topics.limits = { ...incident.topics.limits!, deleteRetentionMs: 0 }
    const ran = await run((point) => isAfter(point, 1) && incident.write('e').write('x=1').clean({ expires: true }))
    expect(ran.failure).toContain('delete.retention.ms')
    expect(await run()).toMatchObject({ failure: null, leftOut: { keyMaybeDeleted: 1 } })
    expectNewest(incident)
  })
})

describe('a write that lands just before its batch', () => {
  /** The run is killed once it has read the write, and before it sends anything else. */
  async function killed(write: (incident: Incident) => unknown, racedBatch = 1) {
    const raced = await race()
    await raced.run((point) =>
      isBefore(point, racedBatch) ? write(raced.incident) : point.sent > racedBatch && 'kill',
    )
    return raced
  }

  it.each([
    ['b=9', null],
    ['b', null],
    ['b=9', true],
    ['b=9', false],
  ])('survives a kill and the cleaner: %s (its transaction commits: %s)', async (write, commits) => {
    const { incident, run } = await killed((one) => one.write(write, commits === null ? 0 : 1))
    if (commits !== null) incident.end(1, commits).write('y=1', 1).end(1, !commits)
    incident.write('x=1').clean()
    expect(incident.consumed).not.toContain(write)
    expect(await run()).toMatchObject(CLEAN)
    expectNewest(incident)
  })

  it('keeps its time and headers, and stays out of the backup of the journal', async () => {
    const headers = [{ key: 'h', value: Buffer.of(255) }]
    const written = record(0, { key: Buffer.from('b'), value: Buffer.from('secret'), headers })
    const { incident, run, folder, journal } = await killed(({ topics }) =>
      topics.append('ledger-0', batch([], { records: [written] })),
    )
    incident.write('x=1').clean()
    await run()
    expect(incident.topics.recordsIn('ledger-0')).toContainEqual({ ...written, offset: 9 })
    const index = join(folder, '..', 'index')
    await rememberSalvage(index, 'made-cluster', folder)
    const backup = (await rememberedSalvages(index, 'made-cluster')).journals[0]!
    expect([journal(), await readFile(backup, 'utf8')].map((text) => text.includes(btoa('secret')))).toEqual([
      true,
      false,
    ])
    expect((await ProducedBefore.read(dirname(backup), basename(backup))).nextSeq).toBe(
      journal().split('\n').length - 1,
    )
  })

  it.each<[string, number, (incident: Incident) => unknown]>([
    ['its marker', 1, (incident) => incident.write('b=9', 1)],
    ['the replayed tombstone on top of it', 2, (incident) => incident.write('d=9')],
  ])('is reported if %s has expired before the next run', async (_, racedBatch, write) => {
    const { incident, run, unverified } = await killed(write, racedBatch)
    incident.end(1, false).write('y=1', 1).end(1, true).write('x=1').clean({ expires: true })
    incident.topics.now += 2 * LIMITS.deleteRetentionMs!
    await run()
    expect(await unverified()).toEqual([3 + 2 * racedBatch])
    expect(incident.consumed).not.toContain('b=9')
  })

  it('is restored although the cleaner runs between the next preview and its run', async () => {
    const { incident, run, journal } = await race()
    await run((point) => (isBefore(point, 1) ? incident.write('b=9') : isAfter(point, 1) && 'kill'))
    expect(journal()).not.toContain('followed')
    incident.topics.afterWaiting = () => incident.write('x=1').clean()
    expect(await run()).toMatchObject(CLEAN)
    expectNewest(incident)
  })

  it('is restored before a stop takes effect', async () => {
    const { incident, folder } = await race()
    const stop = new AbortController()
    incident.topics.step = (request) => {
      if (request !== 'produce' || stop.signal.aborted) return
      incident.write('b=9')
      stop.abort()
    }
    const report = await produce(incident.topics, folder, {}, {}, stop.signal)
    expect(report.partitions).toMatchObject([{ failure: 'stopped', findings: [] }])
    expect(incident.consumed.slice(-2)).toEqual(['b=1', 'b=9'])
  })

  it('is restored although the answer to the batch is lost', async () => {
    const { incident, run } = await race()
    incident.topics.afterWaiting = () => incident.write('x=1').clean()
    const ran = await run((point) => {
      if (isBefore(point, 1)) incident.write('b=9')
      if (isAfter(point, 1)) throw new Error('connection lost')
    })
    expect(ran).toMatchObject(CLEAN)
    expectNewest(incident)
  })

  it('is restored on a new leader that lacks the end of the log that was read', async () => {
    const { incident, run } = await race()
    incident.write('x=1')
    const ran = await run((point) => isBefore(point, 1) && incident.elect(1) && incident.write('b=9'))
    expect(ran).toMatchObject({ failure: expect.stringContaining('another election'), findings: [] })
    expect(tableOf(incident.consumed).b).toBe('9')
  })

  it('is kept until the user may read whether the topic is compacted', async () => {
    const { incident, run } = await race()
    const { limits } = incident.topics
    incident.topics.limits = null
    expect((await run((point) => isBefore(point, 1) && incident.write('b=9'))).failure).toContain('DescribeConfigs')
    incident.write('x=1').clean()
    incident.topics.limits = limits
    expect(await run()).toMatchObject(CLEAN)
    expectNewest(incident)
  })
})

describe.each([true, false])('offsets that are cleaned before they are read (killed: %s)', (isKilled) => {
  it.each<[string, string[], string[], number[]]>([
    ['are reported if they lie just before a batch', ['b=9'], ['x=1'], [5]],
    ['are reported if they are part of a batch that remains', ['x=1 b=9 y=1'], ['z=1'], [6]],
    ['are harmless after the batch', [], ['b=8', 'b=9', 'x=1'], []],
    ['are harmless while the batch is in the active segment', ['b=8', 'b=9'], [], []],
    ['are harmless once every key of the batch has a later value', ['b=8'], ['a=9 b=9'], []],
  ])('%s', async (_, before, after, reported) => {
    const { incident, run, unverified } = await race()
    const first = await run((point) => {
      for (const write of isBefore(point, 1) ? before : isAfter(point, 1) ? after : []) incident.write(write)
      if (isAfter(point, 1)) incident.clean()
      return isAfter(point, 1) && isKilled && 'kill'
    })
    const findings = reported.map((from) => ({ code: 'maybeOverwritten', ranges: [{ from }] }))
    expect(isKilled ? await run() : first).toMatchObject({ failure: null, findings })
    expect(await unverified()).toEqual(reported)
    if (reported.length === 0) expectNewest(incident)
  })
})

it.each([true, false])('a killed run that did not follow the log is checked (cleaned since: %s)', async (isCleaned) => {
  const { incident, run, unverified, journal, path } = await race()
  await run((point) => (isBefore(point, 1) ? incident.write('b=9') : isAfter(point, 1) && 'kill'))
  await writeFile(
    path,
    checkedLine({ seq: 0, format: 2, entry: { ...JSON.parse(journal()).entry, compared: undefined } }),
  )
  if (isCleaned) incident.write('x=1').clean()
  await run()
  expect([await unverified(), tableOf(incident.consumed).b]).toEqual(isCleaned ? [[5], '1'] : [[], '9'])
})

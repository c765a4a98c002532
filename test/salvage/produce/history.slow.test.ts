import { rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { checkedLine } from '../../../src/election/journal/line.js'
import type { TopicLimits } from '../../../src/kafka/cluster/records.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import { rememberedSalvages, rememberSalvage } from '../../../src/salvage/produce/history-folders.js'
import type { ProduceReport } from '../../../src/salvage/produce/produce.js'
import { produceSaved } from '../../../src/salvage/produce/produce.js'
import { JOURNAL_NAME } from '../../../src/salvage/produce/produce-journal.js'
import { planProduce } from '../../../src/salvage/produce/produce-plan.js'
import { plannedText, producedText } from '../../../src/views/produce-text.js'
import { batch, madeSalvage, record, TIME } from '../made-salvage.js'
import { Incident, tableOf } from './incident.js'
import { hurriedClock, LIMITS, PlayedTopics } from './played-topic.js'
import { CHOICE, failuresOf, produce, valuesIn } from './producing.js'

const findingsOf = ({ partitions }: ProduceReport) =>
  partitions.flatMap(({ findings }) =>
    findings.map(({ code, ranges }) => [code, ...ranges.map(({ from, to }) => `${from}-${to}`)].join(' ')),
  )

/** The dead disk updates one saved key and deletes another. */
async function twoFolders(isCompacted = true) {
  const incident = new Incident({ isCompacted }).write('a=0').write('a=1 b=1 c=1').write('a=2 b')
  const [first, second] = incident.elect(1)
  return { incident, saved: await incident.save([first!]), found: await incident.save([second!]), first, second }
}

describe('the other folders of a partition', () => {
  it('are found beside the named one, and are named but not produced', async () => {
    const { incident, saved, found } = await twoFolders()
    await rename(found, `${saved}-2`)
    const plan = await planProduce(incident.topics, 'made-cluster', [saved], CHOICE)
    expect(plan).toMatchObject({ records: 3, pendingFolders: [expect.stringMatching(/salvage-2$/)] })
    for (const folder of [saved, `${saved}-2`]) await produce(incident.topics, folder)
    expect(tableOf(incident.consumed)).toEqual({ a: '2', c: '1' })
  })

  it('come in the order of writing when they are named together', async () => {
    const { incident, saved, found } = await twoFolders(false)
    await incident.produce([found, saved, found])
    expect(incident.consumed).toEqual(incident.truth)
  })

  it('may be deleted once produced: the machine keeps their journal', async () => {
    const { incident, saved, found } = await twoFolders()
    const index = join(found, '..', 'index')
    await produce(incident.topics, saved)
    await rememberSalvage(index, 'made-cluster', saved)
    await rm(saved, { recursive: true })
    await produce(incident.topics, found, {}, await rememberedSalvages(index, 'made-cluster'))
    expect(tableOf(incident.consumed)).toEqual({ a: '2', c: '1' })
  })

  it('are asked for where their copies share keys and this machine does not know them', async () => {
    const { incident, saved, found } = await twoFolders()
    await produce(incident.topics, saved)
    expect(failuresOf(await produce(incident.topics, found))).toEqual([expect.stringContaining('Name both folders')])
    await produce(incident.topics, [saved, found])
    expect(incident.consumed).toEqual(incident.truth)
  })

  it('give another topic the same final state in any order', async () => {
    const { incident, saved, found } = await twoFolders()
    for (const folder of [found, saved]) await incident.produce(folder, { to: 'copy' })
    expect(valuesIn(incident.topics, 'copy-0')).toEqual(['2', null, '1'])
  })

  it('are missed where the named one continues them', async () => {
    const { incident, found } = await twoFolders()
    const plan = await planProduce(incident.topics, 'made-cluster', [found], CHOICE)
    const report = await produce(incident.topics, found)
    expect(findingsOf(report)).toEqual(['notSaved 1-3'])
    expect(producedText(plan, report)[0]).toContain('0 of 1 partition complete')
  })

  it('are not produced again where their copies were cut, saved and produced without them', async () => {
    const incident = new Incident().write('a=0').write('b=1 c=1')
    const folders = []
    for (let election = 0; election < 3; election++) {
      folders.push(await incident.save(incident.elect(1)))
      await produce(incident.topics, folders.at(-1)!)
    }
    await incident.produce(folders)
    expect(incident.consumed).toEqual(incident.truth)
  })

  it('have to be of one cluster', async () => {
    const { incident, saved } = await twoFolders()
    const { folder } = await madeSalvage([{ batches: [batch([0])] }], { clusterId: 'elsewhere' })
    await expect(incident.produce([saved, folder])).rejects.toThrow('was saved from another cluster')
  })
})

it('a journal of format 1 is continued, and the records that its writer skipped wrongly follow', async () => {
  const incident = new Incident({ isCompacted: true }).write('a=0').write('a=1 b=1').write('c=2 a=2 b d=2')
  const folders = []
  // That release took its own copies of a and b for newer writes, and sent only c and d from the second folder.
  for (const [index, bytes] of incident.elect(1).entries()) {
    const sent = [...recordsOf([...batchesIn(bytes)][0]!)].filter(({ offset }) => offset !== 4 && offset !== 5)
    const records = sent.map((copy, offset) => ({ ...copy, offset }))
    const producer = { id: BigInt(70 + index), epoch: 0, baseSequence: 0 }
    const offset = incident.topics.append('ledger-0', encodeBatch({ records, producer }))
    const route = { clusterId: 'made-cluster', from: 'ledger-0', to: 'ledger-0', choice: 'committed' }
    const entries = [
      { type: 'begun', route, contents: '', producer: { id: `${producer.id}`, epoch: 0 }, since: { epoch: 9, offset } },
      { type: 'sending', route, sequence: 0, records: 2, last: { epoch: 9, offset: sent[1]!.offset } },
      { type: 'done', route, kept: 1, last: { epoch: 10, offset: offset + 1 } },
    ]
    const folder = await incident.save([bytes])
    await writeFile(join(folder, JOURNAL_NAME), Buffer.concat(entries.map((entry, seq) => checkedLine({ seq, entry }))))
    folders.push(folder)
  }
  expect((await incident.produce(folders[0]!)).partitions).toEqual([])
  expect(await incident.produce(folders[1]!)).toMatchObject({ records: 4, byEarlierRuns: 2 })
  expect((await incident.produce(folders)).partitions).toEqual([])
  expect(incident.consumed).toEqual(['a=0', 'a=1', 'b=1', 'c=2', 'd=2', 'a=2', 'b'])

  // The backup of such a journal identifies its copies, though not their originals.
  const index = join(folders[0]!, '..', 'index')
  await rememberSalvage(index, 'made-cluster', folders[0]!)
  await rm(folders[0]!, { recursive: true })
  const knownSalvages = () => rememberedSalvages(index, 'made-cluster')
  const { finished } = await planProduce(incident.topics, 'made-cluster', [folders[1]!], CHOICE, { knownSalvages })
  expect(finished[0]!.findings.map(({ code }) => code)).toContain('unexplainedCopies')
})

describe.each([true, false])('a transaction (each marker bumps the epoch: %s)', (bumpsEpoch) => {
  it('comes whole from the leader and two folders once the leader has aborted it', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).write('b=1', 1).write('c=1', 1).end(1, true)
    const cut = incident.elect(1)
    const [saved, found] = [await incident.save(cut.slice(0, 1)), await incident.save(cut.slice(1))]
    expect(findingsOf(await incident.produce(saved))).toEqual(['unknownOutcome 1-1'])
    expect(failuresOf(await incident.produce(found))).toEqual([
      expect.stringMatching(/offset 0 was committed.*Abort it/),
    ])
    incident.abortAll()
    expect(findingsOf(await incident.produce(found))).toEqual(['wronglyAborted 0-0', 'committedElsewhere 1-1'])
    expect(incident.consumed).toEqual(['a=1', 'b=1', 'c=1'])
  })

  it('is found when it began thousands of offsets before the cut', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).write(Array(3000).fill('x').join(' ')).end(1, true)
    const found = await incident.save(incident.elect(2))
    incident.abortAll()
    expect(findingsOf(await incident.produce(found))).toEqual(['wronglyAborted 0-0'])
  })

  it('is found when it began millions of offsets before the cut', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1)
    incident.topics.append('ledger-0', batch([0, 5_000_000]))
    const found = await incident.save(incident.end(1, true).elect(2))
    incident.abortAll()
    expect(findingsOf(await incident.produce(found))).toEqual(['wronglyAborted 0-0'])
  })

  it.each([true, false])('is not sent again once the next commit has exposed it (committed: %s)', async (commits) => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).end(1, commits)
    const found = await incident.save(incident.elect(1))
    incident.write('b=1', 1).end(1, true)
    expect(findingsOf(await incident.produce(found))).toEqual(commits ? [] : ['wronglyCommitted 0-0'])
    expect(incident.consumed).toEqual(['a=1', 'b=1'])
  })

  it('is named where the cleaner has removed its aborted records', async () => {
    const incident = new Incident({ bumpsEpoch, isCompacted: true }).write('a=1', 1).end(1, true)
    const found = await incident.save(incident.elect(1))
    incident.abortAll()
    incident.remove([0])
    expect(findingsOf(await incident.produce(found))).toEqual(['partialCommit 1-1'])
  })

  it('is named where only a part of it can be produced', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).write('x=1').write('b=1', 1).end(1, true)
    const found = await incident.save(incident.elect(1).slice(1))
    incident.abortAll()
    expect(findingsOf(await incident.produce(found))).toContain(bumpsEpoch ? 'wronglyAborted 0-0' : 'partialCommit 3-3')
    expect(findingsOf(await incident.produce(found, { to: 'copy' }))).toEqual(['partialCommit 3-3'])
  })

  it('does not count as aborted because the next one was', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).end(1, true)
    const saved = await incident.save(incident.elect(0).slice(0, 1))
    incident.write('b=1', 1).abortAll()
    expect(findingsOf(await incident.produce(saved))).toEqual(['unknownOutcome 0-0'])
  })

  it('stays out where damage hides its ABORT marker', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).end(1, false).write('b=1', 1).end(1, true)
    const found = await incident.save(incident.elect(0).toSpliced(1, 1))
    expect(findingsOf(await incident.produce(found))).toEqual(['unknownOutcome 0-0', 'notSaved 1-1'])
    expect(incident.consumed).toEqual(['b=1'])
  })

  it('stays out where a gap hides the restart of its producer', async () => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1).end(1, false, true).write('b=1', 1).end(1, true)
    const found = await incident.save(incident.elect(0).toSpliced(1, 2))
    expect(findingsOf(await incident.produce(found))).toEqual(['unknownOutcome 0-0', 'notSaved 1-2'])
  })

  it.each([0, 12])('is committed by a new marker only if the epoch identifies it (%i aborts)', async (aborts) => {
    const incident = new Incident({ bumpsEpoch }).write('a=1', 1)
    const saved = await incident.save(incident.elect(0))
    incident.end(1, true)
    for (let abort = 0; abort < aborts; abort++) incident.write('x=1', 1).end(1, false)
    incident.write('b=1', 1).end(1, true)
    expect(findingsOf(await incident.produce(saved))).toEqual(bumpsEpoch ? [] : ['unknownOutcome 0-0'])
    expect(incident.consumed).toEqual(bumpsEpoch ? ['b=1', 'a=1'] : ['b=1'])
  })

  it.each([true, false])('hides a saved value only once it commits (commits: %s)', async (commits) => {
    const incident = new Incident({ bumpsEpoch, isCompacted: true }).write('a=1 b=1')
    const saved = await incident.save(incident.elect(0))
    incident.write('a=2', 1)
    expect(await incident.produce(saved)).toMatchObject({
      records: 1,
      partitions: [{ failure: expect.stringContaining('open transaction') }],
    })
    incident.end(1, commits)
    expect(failuresOf(await incident.produce(saved))).toEqual([null])
    expect(tableOf(incident.consumed)).toEqual({ a: commits ? '2' : '1', b: '1' })
  })
})

describe('deleted records', () => {
  it.each([true, false])('of a compacted topic stay deleted (tombstones cleaned: %s)', async (tombstones) => {
    const incident = new Incident({ isCompacted: true }).write('a=0 b=0').write('a=1 b=1 c=1')
    const saved = await incident.save(incident.elect(1))
    incident.write('a=2').write('a').compact({ tombstones })
    expect(findingsOf(await incident.produce(saved))).toEqual(tombstones ? ['keyMaybeDeleted 2-2 4-4'] : [])
    expect(tableOf(incident.consumed)).toEqual(tombstones ? { b: '1' } : { b: '1', c: '1' })
  })

  it('are ruled out for a key whose older record the leader has aborted and still holds', async () => {
    const incident = new Incident({ isCompacted: true }).write('a=1', 1).end(1, true).write('a=2')
    const found = await incident.save(incident.elect(1))
    incident.abortAll()
    incident.write('b=1').write('b=2').compact({ tombstones: true })
    await incident.produce(found)
    expect(tableOf(incident.consumed)).toEqual({ a: '2', b: '2' })
  })

  it('stay deleted on request, too, where the cleaned tombstone was a saved one', async () => {
    const { incident, saved, found } = await twoFolders()
    await incident.produce(found)
    incident.compact({ tombstones: true })
    await incident.produce(saved, { includeDeleted: true })
    expect(tableOf(incident.consumed)).toEqual({ a: '2', c: '1' })
  })

  it('do not hide that an election has cut the copies', async () => {
    const { incident, found } = await twoFolders(false)
    await incident.produce(found)
    incident.elect(1)
    incident.write('x=1').write('y=1').topics.logStartOffset = 2
    expect(await incident.produce(found)).toMatchObject({ records: 2, byEarlierRuns: 0 })
  })

  it('below the log start are produced only on request', async () => {
    const incident = new Incident().write('a=1').write('b=1').write('c=1')
    const saved = await incident.save([incident.log[0]!.bytes, ...incident.elect(2)])
    incident.topics.logStartOffset = 1
    expect(findingsOf(await incident.produce(saved))).toEqual(['belowLogStart 0-0'])
    expect(incident.consumed).toEqual(['b=1', 'c=1'])
    await incident.produce(saved, { includeDeleted: true })
    expect(incident.consumed).toEqual(['b=1', 'c=1', 'a=1'])
  })

  it('are not produced again where retention has deleted their copies', async () => {
    const { incident, found } = await twoFolders(false)
    await incident.produce(found)
    incident.write('z=1').topics.logStartOffset = 3
    expect((await incident.produce(found)).partitions).toEqual([])
  })
})

describe("a producer's retry", () => {
  it.each([0, 1])('is recognised after compaction has removed record %i of it', async (removed) => {
    const incident = new Incident().write('a=1 b=1')
    const [sent] = incident.elect(0)
    incident.topics.append('ledger-0', sent!)
    incident.remove([removed])
    expect(await incident.produce(await incident.save([sent!]))).toMatchObject({
      records: 0,
      leftOut: { sentAgain: 2 },
    })
  })

  it.each([1, 5])('is left out if the stale leader holds the first attempt of %i batches', async (inFlight) => {
    const incident = new Incident({ isCompacted: false }).write('a=0')
    const written = Array.from({ length: inFlight }, (_, index) => `b=${index}`)
    for (const values of written) incident.write(values)
    // The first leader stops, and the producer sends its last batches again to the second, which then takes one more.
    const firstEpoch = incident.topics.epoch
    const firstAttempts = incident.elect(1)
    for (const sent of firstAttempts) incident.topics.append('ledger-0', sent)
    const onSecond = incident.write('c=1').elect(1)
    for (const sent of firstAttempts) incident.topics.append('ledger-0', sent, firstEpoch)
    expect(await incident.produce(await incident.save(onSecond))).toMatchObject({
      records: 1,
      leftOut: { sentAgain: inFlight },
    })
    expect(incident.consumed).toEqual(['a=0', ...written, 'c=1'])
  })

  it.each([
    [1, 3000],
    [5, 3000],
    [1, 31_000],
  ])('is left out if its %i batches arrive %i ms after they were first sent', async (inFlight, afterMs) => {
    const incident = new Incident().write('a=0').write('a=1')
    const written = Array.from({ length: inFlight }, (_, index) => `b=${index}`)
    for (const values of written) incident.write(values)
    const truncated = incident.elect(1)
    const retries = truncated.slice(1)
    const retry = () => {
      for (const sent of retries.splice(0)) incident.topics.append('ledger-0', sent)
    }
    incident.topics.afterWaiting = (waitedMs) => waitedMs >= afterMs && retry()
    await incident.produce(await incident.save(truncated))
    retry()
    expect(incident.consumed).toEqual(['a=0', ...written, 'a=1'])
  })

  it.each([
    [0, 5000],
    [1, 9000],
  ])('gets its 5 s from the preview on, unless the leader changes (%i times)', async (elections, sentAtMs) => {
    const incident = new Incident().write('a=0').write('a=1')
    const [{ topics }, clock] = [incident, hurriedClock(TIME + 60_000)]
    const plan = await planProduce(topics, 'made-cluster', [await incident.save(incident.elect(1))], CHOICE, { clock })
    await clock.sleep(4000)
    topics.epoch += elections
    const options = { requestTimeoutMs: 1000, stop: new AbortController().signal, onStored: () => {} }
    const { records } = await produceSaved(topics, plan, { clock, processes: systemProcesses }, options)
    expect([records, clock.monotonicMs()]).toEqual([1, TIME + 60_000 + sentAtMs])
  })

  it.each([true, false])('is named if it comes after the wait for it (compacted: %s)', async (isCompacted) => {
    const incident = new Incident({ isCompacted }).write('a=0').write('b=1').write('c=1 d=1')
    const truncated = incident.elect(1)
    const saved = await incident.save(truncated)
    const plan = await planProduce(incident.topics, 'made-cluster', [saved], CHOICE)
    expect(plannedText(plan, { all: false })).toContainEqual(expect.stringContaining('Producers get 5 s'))
    incident.topics.step = (request, isDone) => {
      if (request === 'produce' && isDone) incident.topics.append('ledger-0', truncated[1]!)
    }
    expect(findingsOf(await incident.produce(saved))).toEqual(['retriedLate 2-3'])
  })

  it('is produced once when the later folder comes first', async () => {
    const incident = new Incident().write('a=1')
    const first = incident.elect(0)
    incident.topics.append('ledger-0', first[0]!)
    for (const batches of [incident.elect(0), first]) await incident.produce(await incident.save(batches))
    expect(incident.consumed).toEqual(['a=1'])
  })
})

describe('the topic is checked before anything is sent', () => {
  const HOUR = 3_600_000
  async function dated(limits: Partial<TopicLimits>, ages: number[]) {
    const records = ages.map((age, offset) => record(offset, { timestamp: TIME - age * HOUR }))
    const { folder } = await madeSalvage([{ batches: [batch([], { records })] }])
    const topics = Object.assign(new PlayedTopics(['ledger-0']), { now: TIME, limits: { ...LIMITS, ...limits } })
    topics.states.set('ledger-0', { replicas: [1, 2], offlineReplicas: [2] })
    return { folder, topics }
  }

  it.each<[string, Partial<TopicLimits>, number[]]>([
    ['min.insync.replicas', { minInsyncReplicas: 2 }, [0]],
    ['before.max.ms', { maxAge: { name: 'before.max.ms', ms: HOUR } }, [0, 2]],
    ['after.max.ms', { maxLead: { name: 'after.max.ms', ms: HOUR } }, [0, -2]],
    ['retention.ms', { retentionMs: HOUR }, [3, 2]],
  ])('%s', async (setting, limits, ages) => {
    const { folder, topics } = await dated(limits, ages)
    const obstacle = expect.stringMatching(`${setting}.*--to`)
    const plan = await planProduce(topics, 'made-cluster', [folder], CHOICE, { clock: hurriedClock(TIME) })
    expect(plan.routes).toMatchObject([{ obstacle }])
    expect([failuresOf(await produce(topics, folder)), valuesIn(topics)]).toEqual([[obstacle], []])
    topics.limits = LIMITS
    expect((await produce(topics, folder)).records).toBe(ages.length)
  })

  it('names the expired records among newer ones, unless the broker sets new times', async () => {
    for (const setsAppendTime of [false, true]) {
      const { folder, topics } = await dated({ retentionMs: HOUR, setsAppendTime }, [2, 0])
      const report = await produce(topics, folder)
      expect([report.records, findingsOf(report)]).toEqual([2, setsAppendTime ? [] : ['expired 0-0']])
    }
  })

  it('waits for a follower that is catching up', async () => {
    const { folder, topics } = await dated({ minInsyncReplicas: 2 }, [0])
    let reads = 0
    topics.step = (request) => {
      if (request === 'logs') reads += 1
      if (request === 'produce' && reads <= 10) throw new Error('sent under min ISR')
      topics.states.set('ledger-0', { replicas: [1, 2], isr: reads > 10 ? [1, 2] : [1] })
    }
    expect(await produce(topics, folder)).toMatchObject({ records: 1, partitions: [{ failure: null }] })
  })

  it('warns of a topic that holds the state of a service', async () => {
    const { folder } = await madeSalvage([{ topic: '_schemas', batches: [batch([0])] }])
    const plan = await planProduce(new PlayedTopics(['_schemas-0']), 'made-cluster', [folder], {
      ...CHOICE,
      topic: ['_schemas'],
    })
    expect(plannedText(plan, { all: false })).toContainEqual(
      expect.stringMatching(/^warning: _schemas .*Schema Registry/),
    )
  })
})

describe('an application that keeps writing', () => {
  it.each([true, false])('does not keep the run from finishing (compacted: %s)', async (isCompacted) => {
    const { incident, saved } = await twoFolders(isCompacted)
    let fetches = 0
    incident.write('x=1').topics.step = (request, isDone) => {
      if (request === 'fetch' && !isDone && ++fetches < 100) incident.write('x=1')
    }
    expect(failuresOf(await incident.produce(saved))).toEqual([null])
    expect(fetches).toBeLessThan(100)
  })

  /** The application writes just before each of the first batches of the replay reaches the leader. */
  function racing(incident: Incident, writes: readonly string[], producer = 0): void {
    const left = [...writes]
    incident.topics.step = (request, isDone) => {
      if (request === 'produce' && !isDone && left.length > 0) incident.write(left.shift()!, producer)
    }
  }

  it.each([[['a=9']], [['a']], [['a=9 c=9', 'a=10', 'a']], [['b=9', 'c=9', 'b=10 c=10']]])(
    'keeps its newest values although it writes %j during the replay',
    async (writes) => {
      const { incident, saved, found } = await twoFolders()
      racing(incident, writes)
      const report = await incident.produce([saved, found])
      expect([failuresOf(report), findingsOf(report), report.records]).toEqual([[null], [], 5])
      expect(tableOf(incident.consumed)).toEqual(tableOf(incident.truth))
      expect((await planProduce(incident.topics, 'made-cluster', [saved, found], CHOICE)).routes).toEqual([])
    },
  )

  it('has the values named that stay overwritten, until a later run writes them again', async () => {
    const { incident, saved } = await twoFolders()
    racing(
      incident,
      Array.from({ length: 1000 }, (_, round) => `a=${round + 10}`),
    )
    const report = await incident.produce(saved)
    expect(failuresOf(report)).toEqual([expect.stringContaining('after 20 attempts')])
    incident.topics.step = () => {}
    expect(findingsOf(report)).toEqual([expect.stringMatching(/^overwritten /)])
    expect((await planProduce(incident.topics, 'made-cluster', [saved], CHOICE)).records).toBe(1)
    const again = await incident.produce(saved)
    expect([failuresOf(again), findingsOf(again)]).toEqual([[null], []])
    expect(tableOf(incident.consumed).a).toBe(tableOf(incident.truth).a)
  })

  it.each([true, false])('has a transaction under a copy awaited (it commits: %s)', async (commits) => {
    const { incident, saved, found } = await twoFolders()
    racing(incident, ['a=9'], 7)
    expect(failuresOf(await incident.produce([saved, found]))).toEqual([expect.stringContaining('open transaction')])
    incident.end(7, commits)
    expect(failuresOf(await incident.produce([saved, found]))).toEqual([null])
    expect(tableOf(incident.consumed)).toEqual(tableOf(incident.truth))
  })
})

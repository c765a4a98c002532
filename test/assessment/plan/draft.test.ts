import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { chooseLeader, type Draft, emptyDraft, takeOut } from '../../../src/assessment/plan/draft.js'
import type { PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { nodeDraftStorage } from '../../../src/recovery/draft-store.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'

const CONTEXT = planningContext(
  new Map([
    [1, 'up'],
    [2, 'up'],
    [3, 'down'],
  ]),
)

function partition(number: number, one: number, two: number, leaderEpoch = 9): PartitionEvidence {
  const log = (broker: number, end: number, epoch: number) =>
    replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs: end === 0 ? [] : [[epoch, 0]] })
  return {
    state: {
      topic: 'orders',
      topicId: 'id',
      partition: number,
      leader: null,
      leaderEpoch,
      replicas: [1, 2, 3],
      isr: [],
      elr: [],
      lastKnownElr: [],
      offlineReplicas: [3],
    },
    replicas: [log(1, one, 5), log(2, two, 4), notRead(3, 'down')],
    readAt: new Date('2026-01-01T03:00:00Z'),
  }
}
/** 0 and 1: the log of broker 1 began again, and it would lose everything: contested. 2: planned. */
const EVIDENCES = [partition(0, 10, 100), partition(1, 10, 90), { ...partition(2, 100, 0) }]
const NOW = new Date('2026-01-01T03:10:00Z')
const at = (number: number) => ({ topic: 'orders', partition: number })

function chosen(draft: Draft, evidence: PartitionEvidence, broker: number): Draft {
  const result = chooseLeader(draft, evidence, broker, CONTEXT)
  if (result.kind === 'refused') throw new Error(result.reason)
  return result.draft
}

describe('a draft on disk', () => {
  let folder: string
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'draft-'))
  })
  afterEach(() => rm(folder, { recursive: true, force: true }))

  const everything = (): Draft => {
    const draft = takeOut(chosen(emptyDraft('here'), EVIDENCES[0]!, 2), [at(7)])
    // Earlier releases also stored a risk that was accepted without choosing a leader.
    const planned = planPartition(EVIDENCES[1]!, { ...CONTEXT, accepted: new Set(['contested']) }) as PlannedPartition
    const accepted = { ...at(1), choice: { kind: 'accepted', codes: ['contested'], planned } } as const
    return { ...draft, entries: new Map([...draft.entries, ['orders-1', accepted]]) }
  }

  it('outlives the connection, for its owner alone', async () => {
    const storage = nodeDraftStorage(join(folder, 'state'))
    expect(await storage.load('here')).toEqual({ kind: 'none' })
    const draft = everything()
    await storage.save(draft, NOW)
    const loaded = await storage.load('here')
    expect(loaded).toMatchObject({ kind: 'draft', savedAt: NOW })
    if (loaded.kind !== 'draft') return
    expect(new Map([...loaded.draft.entries].sort())).toEqual(new Map([...draft.entries].sort()))
    const [file] = await readdir(join(folder, 'state'))
    expect((await stat(join(folder, 'state', file!))).mode & 0o777).toBe(0o600)
    expect((await stat(join(folder, 'state'))).mode & 0o777).toBe(0o700)
  })

  it('is one for each cluster, replaced whole, and taken away when nothing is left of it', async () => {
    const storage = nodeDraftStorage(folder)
    const odd = '../SIMULATED night/shift'
    await storage.save(everything(), NOW)
    await storage.save({ ...everything(), clusterId: odd }, NOW)
    await storage.save(takeOut(emptyDraft('here'), [at(1)]), NOW)
    expect(await storage.load('here')).toMatchObject({ draft: { entries: new Map([['orders-1', expect.anything()]]) } })
    expect(await storage.load(odd)).toMatchObject({ kind: 'draft', draft: { clusterId: odd } })
    expect((await readdir(folder)).length).toBe(2)
    await storage.save(emptyDraft('here'), NOW)
    expect(await storage.load('here')).toEqual({ kind: 'none' })
    await storage.save(emptyDraft('here'), NOW)
  })

  it('is said to be damaged, whatever was done to it, and kept out of the way of the next one', async () => {
    const storage = nodeDraftStorage(folder)
    await storage.save(everything(), NOW)
    const [name] = await readdir(folder)
    const whole = await readFile(join(folder, name!), 'utf8')
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: whole.length - 2 }), async (length) => {
        await writeFile(join(folder, name!), whole.slice(0, length))
        const loaded = await storage.load('here')
        expect(loaded.kind).toBe('damaged')
        if (loaded.kind !== 'damaged') return
        expect(loaded.problem.split('\n')).toHaveLength(1)
        expect(await readFile(loaded.path, 'utf8')).toBe(whole.slice(0, length))
        expect(await storage.load('here')).toEqual({ kind: 'none' })
        await rm(loaded.path)
      }),
      { numRuns: 40 },
    )
  })

  it('is damaged, too, if it is of another cluster or a number in it is none', async () => {
    const storage = nodeDraftStorage(folder)
    await storage.save(everything(), NOW)
    const [name] = await readdir(folder)
    const whole = await readFile(join(folder, name!), 'utf8')
    for (const text of [
      whole.replace('"clusterId":"here"', '"clusterId":"there"'),
      whole.replace('"designatedLeader":2', '"designatedLeader":"2"'),
    ]) {
      await writeFile(join(folder, name!), text)
      expect(await storage.load('here')).toMatchObject({
        kind: 'damaged',
        problem: expect.stringMatching(/there|designatedLeader/),
      })
    }
  })

  it('tells what the system says where it cannot be written', async () => {
    if (process.getuid?.() === 0) {
      await writeFile(join(folder, 'file'), '')
      await expect(nodeDraftStorage(join(folder, 'file')).save(everything(), NOW)).rejects.toThrow()
      return
    }
    await chmod(folder, 0o500)
    await expect(nodeDraftStorage(folder).save(everything(), NOW)).rejects.toThrow('EACCES')
    expect(await readdir(folder)).toEqual([])
  })

  it('names partitions as maps do', () => {
    for (const [key, entry] of everything().entries) expect(key).toBe(partitionName(entry))
  })
})

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { runs } from '../../runs.js'
import { Incident, tableOf } from './incident.js'
import { failuresOf } from './producing.js'

// Applications write, elections cut the log into overlapping folders, and the operator produces them in any order.

const write = fc.record({ key: fc.constantFrom('a', 'b', 'c', 'd'), deletes: fc.nat(3).map((n) => n === 0) })
const operation = fc.record({
  producer: fc.nat(2),
  writes: fc.array(write, { minLength: 1, maxLength: 2 }),
  ends: fc.constantFrom(null, 'commit', 'commit', 'abort'),
})
const index = fc.noBias(fc.nat(99))
const round = fc.record({
  before: fc.array(operation, { minLength: 3, maxLength: 6 }),
  kept: index,
  saved: index,
  overlap: fc.nat(2),
  after: fc.array(operation, { maxLength: 2 }),
  produced: fc.array(index, { maxLength: 2 }),
  compacts: fc.boolean(),
})
const story = fc.record({
  rounds: fc.array(round, { minLength: 1, maxLength: 3 }),
  bumpsEpoch: fc.boolean(),
  order: fc.array(index, { minLength: 6, maxLength: 6 }),
  together: fc.integer({ min: 1, max: 2 }),
})
type Story = typeof story extends fc.Arbitrary<infer T> ? T : never

async function play({ rounds, bumpsEpoch, order, together }: Story, { isCompacted = false, tombstones = false }) {
  const incident = new Incident({ isCompacted, bumpsEpoch })
  let value = 0
  const findings: string[] = []
  const apply = (operations: Story['rounds'][number]['before']) => {
    for (const { producer, writes, ends } of operations) {
      incident.write(writes.map(({ key, deletes }) => (deletes ? key : `${key}=${value++}`)).join(' '), producer)
      if (producer !== 0 && ends !== null) incident.end(producer, ends === 'commit')
    }
  }
  const produce = async (folders: string[]) => {
    const report = await incident.produce(folders)
    expect(failuresOf(report).filter((failure) => failure !== null)).toEqual([])
    findings.push(...report.partitions.flatMap((partition) => partition.findings.map(({ code }) => code)))
  }
  const folders: string[] = []
  for (const { before, kept, saved, overlap, after, produced, compacts } of rounds) {
    apply(before)
    const cut = incident.elect(kept % incident.log.length)
    const split = saved % cut.length
    if (split > 0) folders.push(await incident.save(cut.slice(0, split)))
    folders.push(await incident.save(cut.slice(Math.max(0, split - overlap))))
    incident.abortAll()
    apply(after)
    incident.abortAll()
    for (const chosen of produced) await produce([folders[chosen % folders.length]!])
    if (isCompacted && compacts) incident.compact()
  }
  if (tombstones) incident.compact({ tombstones })
  const shuffled = folders.toSorted((a, b) => order[folders.indexOf(a)]! - order[folders.indexOf(b)]!)
  while (shuffled.length > 0) await produce(shuffled.splice(0, together))
  // Such records cannot be brought back. Unless their transaction was named, the state still has to be right.
  fc.pre(!(incident.cleanedCommitted && findings.includes('partialCommit')))
  return { incident, folders }
}

it('a read_committed consumer gets each committed record once, in any order of folders', async () => {
  await fc.assert(
    fc.property(story, async (played) => {
      const { incident, folders } = await play(played, {})
      expect(incident.consumed.sort()).toEqual(incident.truth.sort())
      expect((await incident.produce(folders)).partitions).toEqual([])
    }),
    { numRuns: runs(60), endOnFailure: true },
  )
})

it('a compacted topic ends with the last committed value of each key, in any order of folders', async () => {
  await fc.assert(
    fc.property(story, async (played) => {
      const { incident } = await play(played, { isCompacted: true })
      expect(tableOf(incident.consumed)).toEqual(tableOf(incident.truth))
      const values = incident.consumed.filter((text) => text.includes('='))
      expect(values).toEqual([...new Set(values)])
    }),
    { numRuns: runs(60), endOnFailure: true },
  )
})

it('no deleted key returns after its tombstone is cleaned, and the others come on request', async () => {
  await fc.assert(
    fc.property(story, async (played) => {
      const { incident, folders } = await play(played, { isCompacted: true, tombstones: true })
      expect(tableOf(incident.truth)).toMatchObject(tableOf(incident.consumed))
      await incident.produce(folders, { includeDeleted: true })
      expect(tableOf(incident.consumed)).toMatchObject(tableOf(incident.truth))
    }),
    { numRuns: runs(60), endOnFailure: true },
  )
})

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { partingOf } from '../../../src/assessment/comparison/ruler.js'
import { compareRecords, type SeenReplica } from '../../../src/salvage/compare/diverging-records.js'
import { divergingRecordsView } from '../../../src/views/records-text.js'
import { documentText } from '../../../src/views/render.js'
import { histories } from '../../recovery/histories.js'
import { logEnd, type SimulatedLog, simulate } from '../../recovery/record-by-record.js'
import { hurriedClock } from '../produce/played-topic.js'
import { contentOf, PlayedCluster } from '../take/played-cluster.js'

const look = async (cluster: PlayedCluster, records: number) => {
  const [planned] = cluster.plan([0]).partitions
  const [seen] = await compareRecords(cluster, [planned!.evidence!], {
    records,
    clock: hurriedClock(),
    timeoutMs: 1000,
  })
  return seen!
}
const valuesOf = (replica: SeenReplica) =>
  replica.kind === 'notRead'
    ? replica.reason
    : [...replica.first, `${replica.between} between`, ...replica.last].map((entry) =>
        typeof entry === 'string' ? entry : entry.kind === 'record' ? String(entry.value) : entry.kind,
      )

/** Broker 0 led last, alone; 1 and 2 went on without its last records. */
const parted = () =>
  simulate(3, [
    { kind: 'elect', broker: 0 },
    { kind: 'append', records: 10 },
    { kind: 'follow', broker: 1, fetch: 10 },
    { kind: 'follow', broker: 2, fetch: 10 },
    { kind: 'append', records: 9 },
    { kind: 'elect', broker: 1 },
    { kind: 'append', records: 2 },
    { kind: 'follow', broker: 2, fetch: 1 },
  ])

it('shows the first and the last records of each replica where the logs diverge', async () => {
  const cluster = new PlayedCluster([parted()])
  const seen = await look(cluster, 2)
  expect(seen.from).toBe(10)
  expect(seen.replicas.map(valuesOf)).toEqual([
    ['0@10', '0@11', '5 between', '0@17', '0@18'],
    ['1@10', '1@11', '0 between'],
    ['1@10', '0 between'],
  ])
})

it('says of equal logs that they do not differ', async () => {
  const history = simulate(3, [
    { kind: 'elect', broker: 0 },
    { kind: 'append', records: 10 },
    { kind: 'follow', broker: 1, fetch: 10 },
    { kind: 'follow', broker: 2, fetch: 10 },
  ])
  const seen = await look(new PlayedCluster([history]), 2)
  expect(documentText(divergingRecordsView(seen), { width: null, all: true }).join('\n')).toMatch(
    /^\n\S+: no difference between the logs that can be compared, up to their end at offset 10$/,
  )
  expect(
    documentText(divergingRecordsView(await look(new PlayedCluster([parted()]), 2)), { width: null, all: true })[1],
  ).toMatch(/from offset 10 on, where the logs diverge/)
})

it('shows what a log lacks that is empty', async () => {
  const history = simulate(2, [
    { kind: 'elect', broker: 0 },
    { kind: 'append', records: 3 },
  ])
  const seen = await look(new PlayedCluster([history]), 5)
  expect(seen.parts).toBe(true)
  expect(seen.replicas.map(valuesOf)).toEqual([['0@0', '0@1', '0@2', '0 between'], ['0 between']])
})

it('reads no broker that has a failed log directory', async () => {
  const cluster = new PlayedCluster([parted()])
  cluster.failedDirectories.add(0)
  const asked: number[] = []
  cluster.fault = (broker, _, answer) => {
    asked.push(broker)
    return answer()
  }
  const { replicas } = await look(cluster, 2)
  expect(valuesOf(replicas[0]!)).toMatch(/^broker 0 has a failed log directory/)
  expect(asked).not.toContain(0)
  expect(asked).toContain(1)
})

it('shows each record at most once, and all that are said to be shown', async () => {
  const expected = (log: SimulatedLog, from: number, most: number) => {
    const values = log.records.filter(({ offset }) => offset >= from).map(contentOf)
    const last = values.slice(most).slice(-most)
    return [...values.slice(0, most), `${Math.max(0, values.length - most - last.length)} between`, ...last]
  }
  await fc.assert(
    fc.property(histories(), fc.integer({ min: 1, max: 6 }), async (logs, most) => {
      const cluster = new PlayedCluster([logs])
      const { from, replicas } = await look(cluster, most)
      const told = cluster.plan([0]).partitions[0]!.evidence!.replicas
      expect(from).toBe(partingOf(told.filter((one) => one.kind === 'read'))?.at ?? null)
      if (from === null) return
      expect(replicas.map(valuesOf)).toEqual(
        logs.map((log) => (logEnd(log) <= from ? ['0 between'] : expected(log, from, most))),
      )
    }),
  )
})

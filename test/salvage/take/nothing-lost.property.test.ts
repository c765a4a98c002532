import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { histories, REPLICAS } from '../../recovery/histories.js'
import { lostUnder, type SimulatedLog } from '../../recovery/record-by-record.js'
import { runs } from '../../runs.js'
import { contentOf, PlayedCluster } from './played-cluster.js'
import { salvageFolder, savedValues, take } from './salvage-bench.js'

/** `npm run test:long` plays 10,000 partitions. */
const PARTITIONS = runs(1_000)

/** What a replica held before, and what is left of it where it follows the new leader. */
const lostBy = (logs: readonly SimulatedLog[], leader: number) =>
  new Set(logs.flatMap((log) => lostUnder(logs[leader]!, log).map(contentOf)))

it('every record of a replica is in the elected log or in the salvage, once, and nothing else is saved', async () => {
  const played = await fc.sample(fc.tuple(histories(), fc.nat(REPLICAS - 1)), { numRuns: PARTITIONS, seed: 7 })
  const cluster = new PlayedCluster(played.map(([logs]) => logs))
  const folder = salvageFolder()
  const { report } = await take(cluster, cluster.plan(played.map(([, leader]) => leader)), folder)
  const saved = await savedValues(folder)
  let records = 0
  for (const [partition, [logs, leader]] of played.entries()) {
    const lost = lostBy(logs, leader)
    const own = saved.get(partition) ?? []
    expect([...own].sort()).toEqual([...lost].sort())
    expect(report.partitions[partition]).toMatchObject({
      lost: lost.size,
      saved: lost.size,
      records: lost.size,
      incomplete: null,
    })
    records += lost.size
  }
  expect(records).toBeGreaterThan(PARTITIONS)
})

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import type { KeptRun } from '../../../src/recovery/history/kept-run.js'
import type { SalvageReport } from '../../../src/salvage/events.js'
import { FakeCluster } from '../../election/apply/fake-cluster.js'
import { offlinePartition, planOf, run } from '../../election/apply/recovery-bench.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'

export const SAVED: SalvageReport = {
  folder: '/saved',
  failingBrokers: [],
  partitions: [
    {
      topic: 't',
      partition: 0,
      lost: 20,
      saved: 20,
      records: 18,
      bytes: 900,
      firstTimestamp: 1_000,
      lastTimestamp: 2_000,
      notRead: [1],
      incomplete: null,
    },
  ],
  durationMs: 12,
}

/** A real run: broker 3 is elected for t-0; for t-1 no replica can be. `meanwhile`: what happens after the plan. */
export async function elected(
  meanwhile: (cluster: FakeCluster) => void = () => {},
): Promise<Omit<KeptRun, 'by' | 'endedAt'>> {
  const without = offlinePartition(1, { replicas: [1] })
  const cluster = new FakeCluster(new VirtualClock(), new Set([2, 3]), [offlinePartition(0), without], new Map(), 0)
  const plan = await planOf(cluster, ['t-0', 't-1'])
  meanwhile(cluster)
  const { report } = await run(cluster, plan)
  return { clusterName: 'prod', report, plan, salvage: SAVED }
}

/** A folder for the reports of a test file; removed after it. */
export function reportsFolder(): { readonly path: (name: string) => string } {
  const folder = mkdtempSync(join(tmpdir(), 'reports-test-'))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  return { path: (name) => join(folder, name) }
}

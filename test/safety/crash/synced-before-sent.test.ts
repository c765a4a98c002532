import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { journalsIn } from '../../../src/cli/tasks/journals.js'
import { startJournal } from '../../../src/election/journal/journal.js'
import { epochTimers } from '../../../src/lib/clock.js'
import { writeDisk } from '../../../src/simulator/write-disk.js'
import { ownFolder, WRITES } from '../../cli/harness.js'
import { runMain } from '../../cli/run-main.js'
import { played } from '../../robot/incident.js'
import { serve } from '../../robot/served-world.js'
import { World } from '../../robot/world.js'
import { type Case, incidentOfCase, LAGGING, start } from '../../robot/written-incident.js'
import { watchSyncs } from './synced-files.js'

const folder = ownFolder()

/** The name of each kind of file, and the pattern of its entries. */
const FILES = [
  [/^incident-.*\.json$/, /"result":\s*"(\w+)"/g],
  [/\.journal\.jsonl$/, /"type":"([\w-]+)"/g],
  [/^produced\.jsonl$/, /"type":"(\w+)"/g],
] as const

/** Serves a case. `writes` gets each request that writes, with the last entry of each file that is synced by then. */
async function watchedCluster(name: string, written: Case) {
  const incident = incidentOfCase(written)
  const world = await played(incident, new World(incident.scenario, epochTimers))
  const home = folder.path(name)
  mkdirSync(home)
  const filesNamed = await watchSyncs(home)
  const writes: string[] = []
  const served = await serve(world, async (api) => {
    if (!WRITES.includes(api)) return
    const entries = FILES.flatMap(([file, entry]) =>
      filesNamed(file).flatMap(({ written, synced }) =>
        written === synced ? ([...synced.matchAll(entry)].at(-1)?.[1] ?? []) : `${file} is not synced`,
      ),
    )
    writes.push(`${api}: ${entries.sort().join(', ')}`)
  })
  onTestFinished(served.close)
  const run = async (...args: readonly string[]): Promise<void> => {
    const all = [...args, '--bootstrap-server', served.servers.join()]
    const { exit, stdout, stderr } = await runMain('kafka-recovery', all, { env: { KAFKA_RECOVERY_HOME: home } })
    expect(exit, stdout + stderr).toBe(0)
  }
  return { world, home, writes, run }
}

test('each write of a recovery is on the disk before the cluster receives it', async () => {
  const history = [...LAGGING, start(2), start(3)]
  const { world, writes, run } = await watchedCluster('recover', { partitions: [[1, 3, 2]], history })
  world.cluster.topics.get('t')!.config.set('unclean.leader.election.enable', 'true')
  await writeDisk(world.cluster, 1, '/a', folder.path('disk'))
  await run('declare', '--broker', '1', '--disks', 'readable', '--log-dir', folder.path('disk'))
  await run('recover', '--step', 'disableUnclean', '--yes')
  await run('recover', '--step', 'inspect-1', '--yes')
  await run('recover', '--step', 'copyTarget', '--skip')
  await run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
  expect(writes).toEqual([
    'IncrementalAlterConfigs: begun',
    'AlterPartitionReassignments: about-to-reorder, begun',
    'ElectLeaders: about-to-elect, begun',
    'AlterPartitionReassignments: about-to-put-back, begun',
    'Produce: begun, sending',
    'IncrementalAlterConfigs: begun, done',
  ])
})

test("restore's write is on the disk before the cluster receives it", async () => {
  const { world, home, writes, run } = await watchedCluster('restore', { partitions: [[2, 1, 3]], history: [] })
  const { clusterId, topics } = world.cluster
  const place = { ...journalsIn(join(home, 'journal')), now: () => new Date() }
  const journal = await startJournal(place, { purpose: 'apply', planId: null, clusterId, bytes: 1 })
  const order = { topic: 't', partition: 0, topicId: topics.get('t')!.id, original: [1, 2, 3], election: [2, 1, 3] }
  await journal.append({ type: 'about-to-reorder', clusterId, batch: 1, orders: [order] })
  await journal.append({ type: 'reordered', batch: 1, partitions: [{ topic: 't', partition: 0 }] })
  await journal.suspend('the connection was lost')
  await run('restore', '--yes')
  expect(writes).toEqual(['AlterPartitionReassignments: about-to-put-back, opened'])
})

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logOn, OUTAGE, onHosts } from './on-hosts.js'

test("an only node's zeroed meta.properties gets its lines, or a remedy if the deployment has the id", async () => {
  const partitions = ['/b', '/a'].map((dir, partition) => ({
    partition,
    assignment: [1],
    leader: -1,
    leaderEpoch: 1,
    isr: [1],
    logs: { 1: logOn(dir, 90) },
  }))
  const { night, disk, host, run } = await onHosts({
    ...OUTAGE,
    brokers: OUTAGE.brokers.slice(0, 1),
    topics: [{ name: 'orders', partitions }],
  })
  const [settings, meta] = [join(host, 'server.properties'), join(disk.a, 'meta.properties')]
  await night.simulator.writeMetadataLog(disk.a)
  appendFileSync(settings, 'node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@127.0.0.1:1\n')
  for (const dir of [disk.a, disk.b]) writeFileSync(join(dir, 'meta.properties'), Buffer.alloc(120))
  await expect(run('recover', '--yes')).rejects.toThrow(`write ${meta} with the lines version=1, node.id=1`)
  appendFileSync(settings, `cluster.id=${OUTAGE.clusterId}\n`)
  await run('recover', '--yes')
  expect(readFileSync(meta, 'utf8')).toContain(`cluster.id=${OUTAGE.clusterId}\nnode.id=1\n`)
})

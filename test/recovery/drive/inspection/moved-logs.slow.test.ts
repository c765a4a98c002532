import { cpSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../../cli/played.js'
import { logOn, OUTAGE, onHosts } from '../../../hosts/on-hosts.js'

const deleted = (folder: string) => `${folder}.${'a'.repeat(32)}-delete`

/** Broker 1 is down. Broker 2 leads orders-0 and orders-1, and has all their records. */
async function afterMove(assignment: number[]) {
  const partitions = [[1, 2], assignment].map((replicas, partition) => ({
    partition,
    assignment: replicas,
    leader: 2,
    leaderEpoch: 1,
    isr: [2],
    logs: Object.fromEntries(replicas.map((id) => [id, logOn('/a', 60)])),
  }))
  const staged = await onHosts({ ...OUTAGE, topics: [{ name: 'orders', partitions }] })
  const look = async () => {
    const { stdout, stderr } = await staged.run('recover', '--step', 'inspect-1', '--yes')
    return unwrapped(stdout + stderr)
  }
  return { ...staged, look }
}

test.each([
  ['another broker', [2]],
  ['another directory', [1, 2]],
])('the -delete folder of a partition that has moved to %s leaves no doubt', async (_, assignment) => {
  const { disk, look, json } = await afterMove(assignment)
  cpSync(join(disk.a, 'orders-0'), join(disk.b, deleted('orders-1')), { recursive: true })
  expect(await look()).not.toContain('-delete')
  expect(JSON.stringify((await json('status')).steps)).not.toContain('orders-1')
})

test('a -delete folder that is all that a replica has left is still named', async () => {
  const { disk, look } = await afterMove([1, 2])
  renameSync(join(disk.a, 'orders-1'), join(disk.a, deleted('orders-1')))
  expect(await look()).toContain('it has a -delete folder')
})

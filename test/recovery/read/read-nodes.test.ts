import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HostError } from '../../../src/hosts/files.js'
import { Hosts } from '../../../src/hosts/hosts.js'
import type { NodeProcess } from '../../../src/kafka/cluster/nodes.js'
import { NodeReader } from '../../../src/recovery/read/read-nodes.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { played } from '../../cli/played.js'

/** Reads a blackout in which nodes 1 and 3 run as controllers. Node 2 is stopped when it is first checked. */
async function processesIf(later: () => NodeProcess) {
  const { folder } = await played(loadNamedScenario('blackout'))
  const hosts = new Hosts({ hostPrefix: ['env'], serverProperties: join(folder, 'server-{broker}.properties') })
  onTestFinished(() => hosts.close())
  const ofNode2 = vi.fn(later).mockReturnValueOnce('stopped')
  const disks = hosts.disks.bind(hosts)
  hosts.disks = (...args) => ({ ...disks(...args), processOf: async (id) => (id === 2 ? ofNode2() : 'controller') })
  const read = await new NodeReader(hosts).read([{ id: 1, host: '127.0.0.1' }])
  return typeof read === 'string' ? read : read.nodes.map(({ process }) => process)
}

test('a node that starts while the metadata logs are read does not count as stopped', async () => {
  expect(await processesIf(() => 'starting')).toEqual(['controller', 'starting', 'controller'])
})

test('a host that is lost after its first answer does not end the reading', async () => {
  const lose = () => {
    throw new HostError('The connection was lost.')
  }
  expect(await processesIf(lose)).toEqual(['controller', 'stopped', 'controller'])
})

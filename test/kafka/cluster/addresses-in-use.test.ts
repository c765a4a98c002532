import { expect, test } from 'vitest'
import { withAddressesInUse } from '../../../src/kafka/cluster/addresses-in-use.js'
import type { BrokerConfigRead } from '../../../src/kafka/cluster/answers.js'
import { isStranded, type NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
import { staticVotersIn } from '../../../src/kafka/cluster/voter-set.js'

const at = (host: string) => ({ name: 'CONTROLLER', host, port: 9093 })

/** Broker 1 serves. Each controller is bound to an IP address, and its own settings list it by its name. */
function nodesOf(directoryId: string | null): NodeOnHost[] {
  const controllers = [101, 102].map((id) => ({
    id,
    process: 'stopped',
    entry: { id, directoryId, listeners: [] },
    controller: { listener: at(`10.0.0.${id}`), listedAs: at(`new-${id}`) },
  }))
  return [{ id: 1, process: 'serving' }, ...controllers] as unknown as NodeOnHost[]
}

test.each([
  ['only former addresses', '101@old-101:9093 102@old-102:9093', null, true],
  ['former ports', '101@new-101:9000 102@new-102:9000', null, true],
  ['the names in the settings', '101@new-101:9093 102@new-102:9093', null, false],
  ['the addresses of the listeners', '101@10.0.0.101:9093 102@10.0.0.102:9093', null, false],
  ['one present address', '101@old-101:9093 102@new-102:9093', null, false],
  ['voters that a dynamic quorum ignores', '101@old-101:9093 102@old-102:9093', 'dir', false],
  ['settings that it does not tell', null, null, false],
])('a broker that runs with %s', async (_, voters, directoryId, expected) => {
  const read = voters === null ? { kind: 'notRead' } : { kind: 'read', voters: staticVotersIn(voters.split(' ')) }
  const nodes = await withAddressesInUse(nodesOf(directoryId), async () => read as BrokerConfigRead)
  expect(nodes.map(isStranded)).toEqual([expected, false, false])
})

test.each([
  ['are still in its settings, and may be aliases', undefined, false],
  ['have been replaced in its settings', true, true],
])('an unfenced broker runs with other addresses, which %s', async (_, isBootstrap, expected) => {
  const nodes = nodesOf(null).map((node) =>
    node.controller ? { ...node, controller: { ...node.controller, isBootstrap } } : { ...node, isUnfenced: true },
  ) as NodeOnHost[]
  const read = { kind: 'read', voters: staticVotersIn(['101@other-101:9093', '102@other-102:9093']) }
  const [broker] = await withAddressesInUse(nodes, async () => read as unknown as BrokerConfigRead)
  expect(isStranded(broker!)).toBe(expected)
})

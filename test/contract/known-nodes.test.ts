import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { knownNodes, knownNodesFile } from '../../src/hosts/known-nodes.js'

// No story has a running Kafka process, so the release's own `rememberNodes` wrote this folder.
const FOLDER = fileURLToPath(new URL('releases/457d897e-known-nodes', import.meta.url))

test('the known nodes of release 457d897e are found by their host prefix, and open whole', async () => {
  const file = knownNodesFile(FOLDER, ['ssh', 'kafka-1'])
  const { nodes } = JSON.parse(readFileSync(file, 'utf8'))
  expect(nodes).toHaveLength(2)
  expect(await knownNodes(file)).toMatchObject(nodes)
})

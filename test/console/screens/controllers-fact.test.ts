import { expect, test } from 'vitest'
import { controllersFact } from '../../../src/console/screens/listing/counts.js'
import { type ReadOnDisks, readOnDisks } from '../../../src/kafka/cluster/with-controllers/from-hosts.js'

test.each([
  [['controller'], 'unknown'],
  [['controller', 'controller', 'stopped'], 'unknown'],
  [['controller', 'stopped', 'stopped'], 'danger'],
])('voters that only their hosts show (%s) are shown as %s', (processes, token) => {
  const nodes = processes.map((process, id) => ({ id, process, isVoter: true, problem: null }))
  const { quorum } = readOnDisks({ nodes, image: { partitions: [], brokers: [] } } as never) as ReadOnDisks
  const [, text, shown] = controllersFact({ quorum, controller: null })
  expect([text.includes('NONE ACTIVE'), shown]).toEqual([token === 'danger', token])
})

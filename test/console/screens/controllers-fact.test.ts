import { expect, test } from 'vitest'
import { controllersFact } from '../../../src/console/screens/listing/counts.js'

test.each([
  [['controller'], 'unknown'],
  [['controller', 'controller', 'stopped'], 'unknown'],
  [['controller', 'stopped', 'stopped'], 'danger'],
])('voters that only their hosts show (%s) are shown as %s', (processes, token) => {
  const nodes = processes.map((process, id) => ({ id, process, isVoter: true, problem: null }))
  const [, text, shown] = controllersFact({ quorum: { leader: null, voters: nodes }, controller: null, nodes } as never)
  expect([text.includes('NONE ACTIVE'), shown]).toEqual([token === 'danger', token])
})

import { expect, it } from 'vitest'
import type { SupervisedNode } from '../../../../src/kafka/cluster/supervised-node.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

const data = await dataOf(loadNamedScenario('longest-is-not-best'))
const HELD: SupervisedNode = {
  name: 'kafka.service',
  phase: 'stopped',
  restarts: null,
  marks: [{ kind: 'held', undo: 'Remove the drop-in.' }],
}

function shown(screen: string, columns: number, id: number): string {
  const read = data.steps.assessment!
  const assessment = { ...read, reading: { ...read.reading, supervised: new Map([[id, HELD]]) } }
  const drawn = new DrawnConsole({ ...data, steps: { ...data.steps, assessment } }, { columns, rows: 24 }, screen)
  return drawn.frame().text.replace(/\s+/g, ' ')
}

it.each([80, 100])('Recovery shows the hold of a stopped or a running broker in %i columns', (columns) => {
  for (const id of [3, 1]) expect(shown('recovery', columns, id)).toMatch(new RegExp(`${id}\\D{1,8}held`))
})

it('Brokers says how to undo the hold of a broker, and of a controller that has no row', () => {
  for (const id of [3, 3000]) expect(shown('brokers', 80, id)).toMatch(/has a hold.*Remove the drop-in/)
})

import { expect, it } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { byCommandLine, byConsole } from './front-ends.js'

const codes = [['betterMissing', 'internalTopic'], []]
it.each(codes.map((accept) => [accept.join(',') || 'nothing', accept] as const))(
  'with %s accepted: both front ends elect the same, and refuse the same',
  async (_, accept) => {
    // Broker 3 has a failed directory. Unless it may be read, the save of orders-0 is incomplete, and `elect` skips it.
    const given = { scenario: loadNamedScenario('night-shift'), accept, options: { readFailingBroker: [3] } }
    const { exit, ...line } = await byCommandLine(given)
    const shown = await byConsole(given)
    expect(line.elected).toEqual(shown.elected)
    expect(line.refused).toEqual(shown.refused)
    expect(line.refused.length).toBeGreaterThan(0)
    expect(exit).toBe(1)
  },
)

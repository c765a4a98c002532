import { describe, expect, it } from 'vitest'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { uncleanNight } from '../../incident/detectors/unclean-night.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

const SIZE = { columns: 120, rows: 40 }
const joined = (lines: readonly string[]) => lines.join(' ').replace(/ +/g, ' ')

describe('unclean elections on, the last leader down', () => {
  it('stand above the overview, start nothing, and are switched off by the first step', async () => {
    const data = await dataOf(checkScenario(uncleanNight(), 'test'))
    const drawn = new DrawnConsole(data, SIZE)
    const { header, body } = drawn.frame()
    expect(joined(header)).toMatch(/unclean\.leader\.election\.enable is on for 2 topics with 4 partitions/)
    expect(joined(body)).toMatch(
      /DO NOW: Switch unclean leader election off for 2 topics\. Do NOT start brokers 1 and 3 yet/,
    )
    const steps = joined(drawn.show('recovery').body)
    expect(steps).toMatch(/DANGER: .*With unclean election on.*> 1 Switch unclean leader election off for 2 topics now/)
    expect(steps).not.toMatch(/Start broker [^│]* now/)
  })

  it('in the comparison: what happens if the last leader starts', async () => {
    const data = await dataOf(checkScenario(uncleanNight(), 'test'))
    const drawn = new DrawnConsole(data, SIZE)
    expect(drawn.show('compare', { partition: 'orders-0' }).text).toMatch(
      /Do NOT start broker 1 yet, with its old or a new disk: unclean leader election is on/,
    )
    expect(new DrawnConsole(data, SIZE).show('compare', { partition: 'kept-0' }).text).toMatch(
      /lets broker 3 start [^.]*its old [^.]*disk, but the steps do not start it\s+yet/,
    )
  })

  it('that are not known are said before what to start first', async () => {
    const refuse = [{ resource: 'TOPIC', operation: 'DESCRIBE_CONFIGS' }]
    const data = await dataOf(checkScenario(uncleanNight({ more: { refuse } }), 'test'))
    expect(joined(new DrawnConsole(data, SIZE).frame().body)).toMatch(
      /DO NOW: Switch unclean leader election off for 3 topics\. Do NOT start/,
    )
    expect(joined(new DrawnConsole(data, SIZE).show('recovery').body)).toContain('The setting cannot be read')
  })
})

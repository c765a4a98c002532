import { expect, it } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { DrawnConsole, dataOf } from '../screens/shown-scenario.js'

const night = await dataOf(loadNamedScenario('night-shift'))

it("a short list of partitions leaves its rows to the selected one's bars", async () => {
  const drawn = new DrawnConsole(await dataOf(loadNamedScenario('save-first')), { columns: 100, rows: 30 })
  expect(drawn.frame().text).toMatch(/▇+x+ +4,301.*decides this partition/s)
  expect(drawn.changeList((list) => ({ ...list, cursor: 'orders-0' })).text).toMatch(/▇+x+ +4,300/)
  expect(drawn.drawn()).not.toContain('N + ?')
})

it('the smallest screen shows the counts whole below an alarm', () => {
  expect(new DrawnConsole(night, { columns: 60, rows: 20 }).frame().body.join(' ')).toContain(
    '15 waiting for a broker to start.',
  )
})

it.each(['partitions', 'compare'])('%s explains a lower bound once', (screen) => {
  const drawn = new DrawnConsole(night, { columns: 80, rows: 24 })
  drawn.show(screen, screen === 'compare' ? { partition: 'orders-0' } : {})
  expect(drawn.drawn().split('N + ? means at least N')).toHaveLength(2)
})

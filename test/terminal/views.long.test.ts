import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { calmNight } from './harness/calm-night.js'
import { readyToElect } from './harness/ready-to-elect.js'
import { moveTo, type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// In a real pty against a simulated cluster: an alarm on every screen that it concerns, and the tabs about the cluster.

const nights: SimulatedConsoles[] = []
afterEach(async () => {
  for (const night of nights.splice(0)) {
    expect(night.writes()).toEqual([])
    await night.stop()
  }
})

async function night(scenario = calmNight()): Promise<SimulatedConsoles> {
  const started = await simulatedConsoles(scenario)
  nights.push(started)
  return started
}

/** Without what happens by itself. */
function still(name: string) {
  const { events: _, ...scenario } = loadNamedScenario(name)
  return scenario
}

/** Everything in one line, as a reader takes it. */
const flat = (lines: readonly string[]) => lines.join(' ').replace(/\s+/g, ' ')

describe('an alarm', () => {
  it('leads through its steps, each ticked by what the cluster shows', async () => {
    const started = await night(still('emptied-leader'))
    const screen = await started.open({ columns: 100, rows: 40 })
    await screen.waitFor('Press ! for the steps')
    screen.send('!')
    await screen.waitFor('DANGER')
    await screen.waitFor(/> +1 +Stop broker 1 +now/)
    await started.simulator.apply({ brokerDown: 1 })
    await screen.waitFor(/Stop broker 1 +✓ done/)
    await screen.waitFor(/\d +Start broker 1/)
    screen.send('p')
    await screen.waitFor('the 2 of the alarm about broker 1')
    await screen.waitFor('2 to elect')
    // They are to be elected now: nothing waits for a broker whose log of them is lost.
    screen.send('1')
    await screen.waitFor(readyToElect(2))
  })
})

describe('a broker that was seen emptied', () => {
  it('carries its warning into a console that is opened after it was stopped: advice, comparison and plan', async () => {
    const started = await night(still('emptied-leader'))
    const first = await started.open({ columns: 100, rows: 40 })
    await first.waitFor('Press ! for the steps')
    first.send('q')
    await first.exited
    await started.simulator.apply({ brokerDown: 1 })

    const screen = await started.open({ columns: 100, rows: 40 })
    await screen.waitFor((lines) => /DO NOW: .*Do NOT start brokers? 1\b.* yet/.test(flat(lines)))
    screen.send('!')
    await screen.waitFor(/Elect .*\d +Start broker 1/s)
    screen.send('h')
    await screen.waitFor(readyToElect(2))
    expect(screen.text()).not.toMatch(/DO NOW: Start broker 1/)
    screen.send('o\r')
    await screen.waitFor(/1 +down, not read/)
    await screen.waitFor('Broker 1 was up with an EMPTY log of this partition')
    screen.send('hh3')
    await screen.waitFor((lines) => flat(lines).includes('Broker 1 is down. Do NOT start broker 1'))
    screen.send('1a')
    await screen.waitFor('2 to elect')
    screen.send('i')
    await screen.waitFor((lines) => flat(lines).includes('seen with an EMPTY log before'))
    expect(started.writes()).toEqual([])
  })
})

describe('the other views', () => {
  it('log directories: the failed first, with what is offline because of it', async () => {
    const screen = await (await night(still('night-shift'))).open()
    await screen.waitFor('1 disk FAILED')
    screen.send('2')
    await screen.waitFor(/^> +3 {2}\/data\/b +FAILED/m)
    await screen.waitFor((lines) => flat(lines).includes('Broker 3 reports /data/b offline'))
    screen.send('o')
    await screen.waitFor('PARTITION ')
    await moveTo(screen, /^> +payments-0 /)
    screen.send('\r')
    await screen.waitFor(/IF ELECTED.*Verdict/s)
  })

  it('brokers: the missing first, in the order to start them', async () => {
    const screen = await (await night(still('nobody-can-serve'))).open()
    screen.send('3')
    await screen.waitFor(/3 {2}DOWN .* step 3\n.*4 {2}FENCED .* step 4\n.*2 {2}DOWN .* step 6/)
    screen.send('gjj')
    await screen.waitFor((lines) => flat(lines).includes('Step 1, now: Declare the state of the disks of broker 2.'))
    screen.send('\r')
    await screen.waitFor('a replica on broker 2')
  })

  it('activity: saved for its owner alone', async () => {
    const started = await night(still('night-shift'))
    const screen = await started.open()
    await screen.waitFor('Press ! for the steps')
    screen.send('5')
    await screen.waitFor('ALARM: Broker 6')
    screen.send('x')
    await screen.waitFor('Path of the new file')
    screen.send('noticed.txt\r')
    await screen.waitFor('Saved: noticed.txt')
    const path = join(started.home, 'noticed.txt')
    expect(statSync(path).mode & 0o777).toBe(0o600)
    expect(readFileSync(path, 'utf8')).toMatch(/SIMULATED-night-shift\n\d{4}-.*ALARM: Broker 6/)
  })
})

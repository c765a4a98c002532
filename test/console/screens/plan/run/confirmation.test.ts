import { describe, expect, it } from 'vitest'
import { planToElect } from '../../../../../src/console/model/opened-plan.js'
import { partitionName } from '../../../../../src/kafka/cluster/snapshot.js'
import { count } from '../../../../../src/lib/text/wording.js'
import { riskText } from '../../../../../src/views/risks.js'
import { consoleWithPlan } from '../../../../assessment/plan/front-ends.js'
import { settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'
import { DrawnConsole } from '../../shown-scenario.js'

// The last words before the text is typed: what cannot be undone stands there, however long the plan above is.

/** The one question, as a terminal of this size shows it. */
function drawn(console: NightConsole, columns = 80, rows = 24): string {
  const screen = new DrawnConsole(console.data, { columns, rows })
  screen.ui = console.ui
  return screen.drawn()
}

async function confirmation(console: NightConsole): Promise<string> {
  await console.press('a')
  expect(console.wanted).toMatch(/^elect \d+ partitions?$/)
  return drawn(console).replace(/[\s│]+/g, ' ')
}

describe('the confirmation of an election', () => {
  it('says that a replica may hold more, and which was not read', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' }).add(
      'orders',
      0,
      { 1: 100, 2: 90, 3: 120 },
      { elr: [3], lastKnownElr: [3] },
    )
    const console = new NightConsole(night)
    await console.read()
    await console.press('b')
    await console.press(`${console.wanted}\r`)
    await settled()
    const text = await confirmation(console)
    expect(text).toContain(riskText('betterMissing', Array(1).fill({ topic: 'orders', partition: 0 })))
    expect(text).toContain('broker 3 was not read')
    expect(text).not.toContain('Chosen by hand')
    await console.close()
  })

  it('says what was chosen by hand, and that committed data is lost with it', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('orders', 0, { 1: 100, 2: 80 })
    const console = new NightConsole(night)
    await console.read()
    await console.press('o')
    await console.press('\r')
    await console.press('j')
    await console.press('c')
    await console.press('p')
    await settled()
    const text = await confirmation(console)
    const planned = planToElect(console.data.plan!.now!).partitions[0]
    expect(planned).toMatchObject({ byHand: true, designatedLeader: 2 })
    expect(text).toContain('Chosen by hand: 1 leader.')
    const committed = planned?.committedAtLeast ?? 0
    expect(committed).toBeGreaterThan(0)
    expect(text).toContain(` ${committed} committed`)
    await console.close()
  })
})

describe('an election of many partitions', () => {
  const scenario = {
    clusterId: 'SIMULATED-large',
    brokers: [1, 2, 3, 4].map((id) => ({ id, logDirs: ['/d'], state: id === 1 ? 'down' : 'up' })),
    topics: [{ name: 't', partitionCount: 300, replicationFactor: 3, offlineShare: 0.6, seed: 1 }],
  }

  it('has one question, whose totals and risks stay on a screen of 80x24 while its table scrolls', async () => {
    const console = await consoleWithPlan({ scenario, accept: [] })
    const { partitions } = planToElect(console.data.plan!.now!)
    expect(partitions.length).toBeGreaterThan(150)
    const truncated = count(partitions.reduce((sum, { loss }) => sum + loss.atLeast, 0))
    const committed = partitions.filter(({ committedAtLeast }) => committedAtLeast > 0)
    await console.press('a')
    const firstRow = () => /t-\d+/.exec(drawn(console))?.[0]
    const top = firstRow()
    await console.press('\u001b[6~')
    expect(firstRow()).not.toBe(top)
    const text = drawn(console).replace(/[\s│]+/g, ' ')
    for (const shown of [
      `Elect ${partitions.length} partitions on SIMULATED-large, and accept these 2 risks`,
      `Truncates at least ${truncated} offsets`,
      ` ${count(committed.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0))} committed`,
      'Saves ',
      'broker 1 was not read',
      riskText('committedLoss', committed),
      `Type: elect ${partitions.length} partitions`,
    ]) {
      expect(text).toContain(shown)
    }
    await console.press(`${console.wanted}\r`)
    expect(console.orders.map(({ plan }) => plan.partitions.length)).toEqual([partitions.length])
  })

  it('leaves out the partitions of a risk on X, and nothing on a number that names none', async () => {
    const console = await consoleWithPlan({ scenario, accept: [] })
    const planned = () => planToElect(console.data.plan!.now!).partitions
    const before = planned()
    for (const keys of ['X', '9\r']) await console.press(keys)
    expect(console.ui.notice?.text).toContain('Nothing was taken out')
    for (const keys of ['X', '1\r']) await console.press(keys)
    expect(planned().map(partitionName)).toEqual(
      before.filter(({ committedAtLeast }) => committedAtLeast === 0).map(partitionName),
    )
    expect(planned().length).toBeLessThan(before.length)
  })
})

describe('a plan with nothing to elect', () => {
  it('does not offer to apply it, and says why to whoever presses the key', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('orders', 0, { 1: 100, 2: 90 })
    const console = new NightConsole(night)
    await console.read()
    await console.press('p')
    await settled()
    expect(planToElect(console.data.plan!.now!).partitions).toHaveLength(1)
    expect(console.hints).toContain('apply')
    await console.press('-')
    expect(planToElect(console.data.plan!.now!).partitions).toHaveLength(0)
    expect(console.hints).not.toContain('apply')
    await console.press('a')
    expect(console.ui.overlay).toBeNull()
    expect(console.ui.notice?.text).toMatch(/^There is nothing to elect: /)
    await console.close()
  })
})

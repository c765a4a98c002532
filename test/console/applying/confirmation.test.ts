import { describe, expect, it } from 'vitest'
import { planToElect } from '../../../src/console/model/opened-plan.js'
import { type Contents, documentOf } from '../../../src/views/document.js'
import { glyphsFor } from '../../../src/views/layout/glyphs.js'
import { plainText } from '../../../src/views/layout/line.js'
import { documentLines } from '../../../src/views/render.js'
import { settled, WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from '../app/night-console.js'

// The last words before the text is typed: what cannot be undone stands there, however long the plan above is.

const blockLines = (body: Contents, width: number) =>
  documentLines(documentOf(body), { width, all: true, glyphs: glyphsFor({ unicode: true }) }).map((make) => make())

async function confirmation(console: NightConsole): Promise<string> {
  await console.press('a')
  while (console.wanted?.startsWith('accept ')) await console.press(`${console.wanted}\r`)
  const { overlay } = console.ui
  if (overlay?.kind !== 'question') throw new Error('nothing is asked')
  return blockLines(overlay.question.body, 80).map(plainText).join(' ').replace(/ +/g, ' ')
}

describe('the confirmation of an election', () => {
  it('says who may hold more, and counts one request as one', async () => {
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
    expect(text).toContain('For 1 partition an unread replica probably holds more')
    expect(text).toContain('by 1 request to')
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
    expect(text).toContain('Chosen by hand: 1.')
    const committed = planned?.committedAtLeast ?? 0
    expect(committed).toBeGreaterThan(0)
    expect(text).toContain(`COMMITTED data is lost: at least ${committed} offsets.`)
    await console.close()
  })
})

describe('a question on a wide screen', () => {
  it('uses its width: running text is wrapped where it is drawn, whatever is asked', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
      .add('orders', 0, { 1: 100, 2: 90, 3: 120 }, { elr: [3], lastKnownElr: [3] })
      .add('__consumer_offsets', 0, { 1: 100, 2: 90, 3: 120 }, { elr: [3], lastKnownElr: [3] })
    const console = new NightConsole(night)
    await console.read()
    await console.press('b')
    await console.press(`${console.wanted}\r`)
    await settled()
    await console.press('a')
    const seen: string[] = []
    for (;;) {
      const { overlay } = console.ui
      if (overlay?.kind !== 'question') throw new Error('nothing is asked')
      const lines = (width: number) => blockLines(overlay.question.body, width).map(plainText)
      // Text that was wrapped before it is drawn has as many lines however wide the screen is.
      if (lines(60).join(' ').length > 120) expect(lines(110).length).toBeLessThan(lines(60).length)
      for (const line of lines(60)) expect(line.length).toBeLessThanOrEqual(60)
      seen.push(lines(110).join(' '))
      if (console.wanted?.startsWith('accept ') !== true) break
      await console.press(`${console.wanted}\r`)
    }
    expect(seen.length).toBeGreaterThan(1)
    expect(seen.at(-1)).toMatch(/This elects leaders for \d partitions?/)
    await console.close()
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

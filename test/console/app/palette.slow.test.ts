import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { settled, WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from './night-console.js'

// The palette goes to what was named; a few letters never plan, choose or write anything.

const opened = async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
    .add('orders', 0, { 1: 100, 2: 90 })
    .add('orders', 1, { 1: 100, 2: 90 })
    .add('payments', 0, { 1: 100, 2: 90, 3: 120 })
  const console = new NightConsole(night)
  await console.read()
  return console
}
const SCREENS = { partitions: '1', compare: '\r', plan: '4' } as const

describe('the palette', () => {
  it.each([
    ['brokers', 'brokers'],
    ['Brokers', 'brokers'],
    ['view brok', 'brokers'],
    ['brok', 'brokers'],
    ['pl', 'plan'],
    ['plan', 'plan'],
    ['log dirs', 'log-dirs'],
    ['activity', 'activity'],
    ['partitions', 'partitions'],
  ])(':%s goes to the view %s, from any other', async (text, screen) => {
    const console = await opened()
    for (const keys of ['1', '5', '\r', '3']) {
      await console.press(keys)
      await console.press(`:${text}\r`)
      expect(console.screen).toBe(screen)
      expect(console.data.plan).toBeNull()
    }
    await console.close()
  })

  it('starts nothing that plans or chooses by a part of its name, on any screen', async () => {
    const text = fc.constantFrom(
      'p',
      'pl',
      'plan g',
      'plan the',
      'group',
      'a',
      'ap',
      'gone',
      'b',
      'choose',
      'c',
      'rank',
    )
    await fc.assert(
      fc.asyncProperty(text, fc.constantFrom(...Object.keys(SCREENS)), async (typed, on) => {
        const console = await opened()
        if (on === 'compare') await console.press('\r')
        if (on === 'plan') await console.press('4')
        await console.press(`:${typed}\r`)
        await settled()
        expect(console.data.plan).toBeNull()
        expect(console.wanted).toBeNull()
        expect(console.data.draft?.entries.size).toBe(0)
        await console.close()
      }),
      { numRuns: 40 },
    )
  })

  it('starts what plans by its whole name, or after it was chosen with the arrow keys', async () => {
    const byName = await opened()
    await byName.press(':plan the ready partitions\r')
    expect(byName.data.plan?.scope.title).toBe('the ready partitions')
    await byName.close()
    const chosen = await opened()
    await chosen.press(':plan the ready p')
    await chosen.press('\r')
    expect(chosen.data.plan).toBeNull()
    await chosen.press('\x1b[B')
    await chosen.press('\r')
    expect(chosen.data.plan?.scope.title).toBe('the ready partitions')
    await chosen.close()
  })

  it(':compare without a partition asks for one', async () => {
    const console = await opened()
    await console.press(':compare\r')
    expect(console.ui.overlay?.kind).toBe('question')
    await console.press('\x15orders-1\r')
    expect(console.screen).toBe('compare')
    expect(console.view.view.params.partition).toBe('orders-1')
    await console.close()
  })
})

describe('a filter that nothing passes', () => {
  it.each([
    ['first screen', [], 'partitions'],
    ['list of topics', ['t'], 'topics'],
    ['brokers', ['3'], 'brokers'],
  ])('says so and stays in its view: %s', async (_, keys, screen) => {
    const console = await opened()
    for (const key of keys) await console.press(key)
    await console.press('/nosuch\r')
    expect(console.ui.notice?.text).toContain('matches "nosuch"')
    await console.press('\r')
    expect(console.screen).toBe(screen)
    // Not one step back: the first esc is for the filter.
    await console.press('\x1b')
    expect([console.screen, console.list.filter]).toEqual([screen, ''])
    await console.close()
  })

  it('is taken back by backspace, and no further: the view stays', async () => {
    const console = await opened()
    await console.press('t')
    await console.press('/xy')
    for (let count = 0; count < 5; count += 1) await console.press('\x7f')
    expect(console.screen).toBe('topics')
    await console.close()
  })
})

describe('G', () => {
  it('goes to the end of help, and one line up from there moves', async () => {
    const console = await opened()
    await console.press('?')
    await console.press('G')
    const end = console.ui.overlay
    if (end?.kind !== 'help') throw new Error('no help')
    expect(end.top).toBeGreaterThan(0)
    await console.press('G')
    expect(console.ui.overlay).toEqual(end)
    await console.press('k')
    expect(console.ui.overlay).toEqual({ kind: 'help', top: end.top - 1 })
    await console.close()
  })
})

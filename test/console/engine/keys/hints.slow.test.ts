import { describe, expect, it } from 'vitest'
import { WatchedNight } from '../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../app/night-console.js'

// What the bottom line offers works: each key, on each view, changes what is shown, asks something or says why not.

/** 9 is down; a-0 can be elected, a-1 waits for 9, b-0 is contested, c-0 has a leader; broker 4 is alarmed, and a directory of 2 has failed. */
function night(): WatchedNight {
  const made = new WatchedNight({ 1: 'up', 2: 'up', 4: 'up', 9: 'down' })
    .add('a', 0, { 1: 100, 2: 90 })
    .add('a', 1, { 1: 100, 9: 120 }, { elr: [9], lastKnownElr: [9] })
    .add('b', 0, { 2: 50, 4: 0 }, { isr: [4] })
    .add('c', 0, { 1: 10, 2: 10 }, { leader: 2, isr: [1, 2] })
    .add('__consumer_offsets', 0, { 1: 30, 2: 20 })
  made.logDirs.push({
    broker: 2,
    path: '/data/b',
    state: 'offline',
    cordoned: false,
    error: 'KAFKA_STORAGE_ERROR',
    totalBytes: null,
    usableBytes: null,
    replicaCount: null,
    replicas: null,
  })
  return made
}

const VIEWS: readonly (readonly [string, readonly string[]])[] = [
  ['partitions', []],
  ['all offline partitions', ['o']],
  ['a group', ['j', '\r']],
  ['marked rows', ['o', ' ', ' ']],
  ['a comparison', ['o', '\r']],
  ['topics', ['t']],
  ['log dirs', ['2']],
  ['brokers', ['3']],
  ['a plan', ['o', 'p']],
  ['activity', ['5']],
  ['an alarm', ['!']],
]

async function at(keys: readonly string[]): Promise<NightConsole> {
  const console = new NightConsole(night())
  await console.read()
  for (const key of keys) await console.press(key)
  return console
}

/** Of what the console itself remembers: what the cluster shows may change at any moment, and counts for nothing. */
function remembered({ ui, data: { plan, draft, restore, stepRun } }: NightConsole) {
  // The table of a question holds functions, which cannot be cloned.
  return structuredClone([{ ...ui, overlay: ui.overlay?.kind }, plan, draft, restore, stepRun])
}

const BYTES: Readonly<Record<string, string>> = { enter: '\r', space: ' ', esc: '\x1b' }

describe.each(VIEWS)('on %s', (_, keys) => {
  it('every key of the bottom line does something', async () => {
    const first = await at(keys)
    const offered = first.hinted.map(({ keys: [key = ''], hint }) => ({ key, hint }))
    await first.close()
    for (const { key, hint } of offered) {
      const console = await at(keys)
      try {
        const before = remembered(console)
        await console.press(BYTES[key] ?? key)
        expect(remembered(console), `${key} ${hint}`).not.toEqual(before)
      } finally {
        await console.close()
      }
    }
    expect.hasAssertions()
  })
})

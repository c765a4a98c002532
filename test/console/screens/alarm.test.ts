import { describe, expect, it } from 'vitest'
import { headerOf } from '../../../src/console/console-header.js'
import { plainText } from '../../../src/console/layout/line.js'
import { alarmLines } from '../../../src/console/screens/alarm/alarm-screen.js'
import { alarmProgress, alarmSteps, stageText } from '../../../src/console/screens/alarm/alarm-steps.js'
import { cameTrueLines } from '../../../src/console/screens/alarm/came-true.js'
import type { Alarm } from '../../../src/recovery/missing-brokers/alarm.js'
import { settled, WatchedNight } from '../../recovery/live/watched-night.js'
import { NightConsole } from '../app/night-console.js'

// What the steps of an alarm say at each stage: nothing that is over is asked for any more, and what went wrong is said as it is.

function emptied() {
  return new WatchedNight({ 1: 'up', 2: 'up', 3: 'up' })
    .add('a', 0, { 1: 0, 2: 50 }, { elr: [1], lastKnownElr: [1] })
    .add('a', 1, { 1: 0, 3: 50 }, { elr: [1], lastKnownElr: [1] })
}

async function withAlarm(night: WatchedNight) {
  const console = new NightConsole(night)
  await console.read()
  const alarm = console.data.diagnosis!.alarms[0]!
  await console.press('!')
  const now = async (change: () => void) => {
    change()
    await console.read()
    await settled()
    return told(console, alarm)
  }
  return { console, now, alarm }
}

function told({ data }: NightConsole, alarm: Alarm) {
  const steps = alarmSteps(alarm, data)
  return {
    stage: stageText(alarmProgress(alarm, data)!),
    states: steps.map(({ state }) => state),
    next: steps.filter(({ state }) => state === 'now').map(({ text }) => text),
    done: steps.filter(({ state }) => state === 'done').map(({ text }) => text),
  }
}

const stop = (night: WatchedNight) => night.brokers.set(1, 'down')
const elect = (night: WatchedNight) =>
  night.alter('a-0', { leader: 2, leaderEpoch: 5 }).alter('a-1', { leader: 3, leaderEpoch: 5 })

describe('the steps of an alarm', () => {
  it('go from the stop to the start, each told as done once it is', async () => {
    const night = emptied()
    const { console, now } = await withAlarm(night)
    expect(await now(() => {})).toMatchObject({
      stage: 'The alarm about broker 1 is ACTIVE.',
      states: ['now', 'later', 'later', 'later', 'later'],
      next: [expect.stringContaining('Stop broker 1')],
    })
    const stopped = await now(() => stop(night))
    expect(stopped).toMatchObject({
      states: ['done', 'done', 'now', 'now', 'later'],
      stage: expect.stringMatching(/^Broker 1 is down: .* 0 of 2 have a leader: elect the others before\.$/),
      done: [
        'Broker 1 (kafka-1.eu) is stopped. Start no other broker.',
        expect.stringContaining('out of the metadata'),
      ],
    })
    const elected = await now(() => elect(night))
    expect(elected.states).toEqual(['done', 'done', 'done', 'done', 'now'])
    expect(elected.next).toEqual([expect.stringMatching(/^Start 1 again, now that all of these have a leader/)])
    const over = await now(() => night.brokers.set(1, 'up'))
    expect(over).toMatchObject({
      stage:
        'The alarm about broker 1 has cleared: all 2 of its partitions are led by others, and 1 is up as a follower. Nothing more to do.',
      states: ['done', 'done', 'done', 'done', 'done'],
      next: [],
    })
    expect(JSON.stringify([stopped.done, elected.done, over.done])).not.toMatch(/\bNOW\b|Wait until|Plan exactly/)
    await console.close()
  })

  it('say so when what the alarm warned of has happened, and ask for nothing that would not help any more', async () => {
    const night = emptied()
    const { console, now } = await withAlarm(night)
    const after = await now(() => night.alter('a-0', { leader: 1, leaderEpoch: 5 }))
    expect(after.stage).toMatch(/TOO LATE: broker 1 leads a-0\. Others cut their logs/)
    expect(after.stage).toMatch(/No broker needs to stop\. Whether any exist is unknown/)
    expect(after.states).toEqual([])
    await console.close()
  })

  it('and it stays above every view while the broker leads, though nothing is offline and no alarm is active', async () => {
    const night = emptied()
    const { console, now } = await withAlarm(night)
    expect(cameTrueLines(console.data)).toEqual([])
    await now(() => night.alter('a-0', { leader: 1, leaderEpoch: 5 }).alter('a-1', { leader: 3, leaderEpoch: 5 }))
    expect(console.data.diagnosis?.alarms).toEqual([])
    const header = () => headerOf(console.view, 80).map(plainText).join(' ').replace(/ +/g, ' ')
    expect(header()).toMatch(/TOO LATE: broker 1 leads a-0 with its empty log/)
    await console.press('3')
    expect(header()).toMatch(/TOO LATE: broker 1 leads a-0/)
    await now(() => night.alter('a-0', { leader: 2, leaderEpoch: 6 }))
    expect(header()).not.toContain('HAPPENED')
    await console.close()
  })

  it('say so when the alarm is gone though nothing was elected', async () => {
    const night = emptied()
    const { console, now } = await withAlarm(night)
    const after = await now(() =>
      night.alter('a-0', { elr: [], lastKnownElr: [] }).alter('a-1', { elr: [], lastKnownElr: [] }),
    )
    expect(after.stage).toMatch(/is not active any more, though 2 of 2 have no leader/)
    await console.close()
  })

  it.each([20, 12, 6])('show the step under the cursor in a body of %i rows', async (rows) => {
    const night = emptied()
    const { console, alarm } = await withAlarm(night)
    const steps = alarmSteps(alarm, console.data)
    for (let index = 0; index < steps.length; index += 1) {
      const body = { columns: 60, rows }
      const lines = alarmLines({ ...console.view, body }, alarm, steps).map(plainText)
      expect(lines.length).toBeLessThanOrEqual(rows)
      expect(lines.join('\n')).toContain(`> ${index + 1} `)
      await console.press('j')
    }
    await console.close()
  })
})

describe('an alarm in the list', () => {
  it('cannot be marked, by space or by a range; the groups can', async () => {
    const night = emptied().add('b', 0, { 2: 5, 3: 5 })
    const console = new NightConsole(night)
    await console.read()
    expect(console.list.cursor).toMatch(/^alarm /)
    await console.press(' ')
    expect(console.list.marks.size).toBe(0)
    await console.press('V')
    await console.press('j')
    // Shift and down, from the alarm to group A.
    await console.press('g\x1b[1;2B')
    expect([...console.list.marks]).toEqual(['A'])
    await console.close()
  })

  it('offers no filter among steps, where there is nothing to look through', async () => {
    const { console } = await withAlarm(emptied())
    await console.press('/')
    expect(console.ui.overlay).toBeNull()
    await console.close()
  })
})

describe('the steps of an emptied leader', () => {
  /** 1 leads a-0 alone with an empty log; 2 and 3 are down. */
  function leading() {
    return new WatchedNight({ 1: 'up', 2: 'down', 3: 'down' }).add(
      'a',
      0,
      { 1: 0, 2: 13, 3: 10 },
      { leader: 1, leaderEpoch: 6, isr: [1], elr: [], lastKnownElr: [] },
    )
  }

  it('stop it, start the others, elect, start it last; no start is advised before', async () => {
    const night = leading()
    const console = new NightConsole(night)
    await console.read()
    await settled(() => console.data.diagnosis?.alarms.length === 1)
    const { diagnosis } = console.data
    expect(diagnosis?.alarms).toMatchObject([{ code: 'emptyLogLeads', broker: 1 }])
    expect(diagnosis?.overview.advice).toMatchObject({ kind: 'startNothing', becauseOf: [1] })
    const alarm = diagnosis!.alarms[0]!
    await console.press('!')
    const leads = told(console, alarm)
    expect(leads.stage).toMatch(/^Broker 1 LEADS a-0 .*brokers 2 and 3 are unavailable and may still be whole/)
    expect(leads.next).toEqual([expect.stringContaining('Stop broker 1')])

    night.brokers.set(1, 'down')
    night.alter('a-0', { leader: null, leaderEpoch: 7, isr: [], lastKnownElr: [1], offlineReplicas: [1, 2, 3] })
    await console.read()
    await settled()
    expect(told(console, alarm).next[0]).toMatch(/^Start brokers 2 and 3 with their original disks/)
    expect(console.data.diagnosis?.overview.seenEmpty).toMatchObject([
      { broker: 1, text: expect.stringMatching(/First start brokers 2 and 3/) },
    ])
    for (const broker of [2, 3]) night.brokers.set(broker, 'up')
    night.alter('a-0', { offlineReplicas: [1] })
    await console.read()
    await settled()
    expect(told(console, alarm).next[0]).toMatch(/^Plan exactly this one/)
    await console.close()
  })

  it('say that it is too late where the others follow; that is an alarm until it is acknowledged', async () => {
    const night = emptied()
    const console = new NightConsole(night)
    await console.read()
    await settled()
    night
      .alter('a-0', { leader: 1, leaderEpoch: 6, isr: [1, 2], elr: [], lastKnownElr: [] }, { 1: 0, 2: 0 })
      .alter('a-1', { leader: 3, leaderEpoch: 6, isr: [3, 1], elr: [], lastKnownElr: [] }, { 1: 50, 3: 50 })
    await console.read()
    await settled(() => console.data.diagnosis?.alarms.some(({ code }) => code === 'wiped') === true)
    const [alarm] = console.data.diagnosis!.alarms
    expect(alarm).toMatchObject({ code: 'wiped', broker: null, partitions: [{ topic: 'a', partition: 0 }] })
    expect(alarm?.text).toMatch(/broker 2 up to 50/)
    await console.press('!')
    expect(alarmLines(console.view, alarm!, alarmSteps(alarm!, console.data)).map(plainText).join('\n')).toMatch(
      /Records are LOST/,
    )
    // One key alone gives nothing up.
    await console.press('a')
    await console.press('\x1b')
    expect(console.data.diagnosis?.alarms).toHaveLength(1)
    await console.press('a')
    await console.press('y\r')
    await settled(() => console.data.diagnosis?.alarms.length === 0)
    expect(console.data.diagnosis?.alarms).toEqual([])
    await console.read()
    await settled()
    expect(console.data.diagnosis?.alarms).toEqual([])
    await console.close()
  })

  it('an answer gives up nothing that was lost after the question', async () => {
    const night = emptied()
    const console = new NightConsole(night)
    await console.read()
    await settled()
    const wipe = async (name: string, other: number) => {
      const state = { leader: 1, leaderEpoch: 6, isr: [1, other], elr: [], lastKnownElr: [] }
      night.alter(name, state, { 1: 0, [other]: 0 })
      await console.read()
      await settled()
    }
    const wiped = () => console.data.diagnosis?.alarms.find(({ code }) => code === 'wiped')?.partitions.length ?? 0
    await wipe('a-0', 2)
    expect(wiped()).toBe(1)
    await console.press('!')
    if (console.view.view.params.code !== 'wiped') {
      await console.press('1')
      await console.press('gj\r')
    }
    expect(console.view.view.params.code).toBe('wiped')
    await console.press('a')
    await wipe('a-1', 3)
    await console.press('y\r')
    expect(console.ui.notice?.text).toMatch(/^Not acknowledged: a-1 lost records, too/)
    expect(wiped()).toBe(2)
    await console.close()
  })
})

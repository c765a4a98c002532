import { describe, expect, it, onTestFinished } from 'vitest'
import { inShift, type Shift } from '../../../../../src/console/drive/shift.js'
import { createRuns } from '../../../../../src/console/screens/plan/run/runs.js'
import { held, settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'

// With its result on the screen a run is over, so that `q` leaves without a question, also while journals and the cluster are read again.

function idleConsole() {
  const runs = createRuns()
  const notices: string[] = []
  const control = { data: { restore: null, run: null }, notice: (text: string) => notices.push(text) }
  const begin = (work: (shift: Shift) => Promise<void>) => inShift(control as never, { runs } as never, work)
  return { runs, notices, begin }
}

describe('what is under way in the console', () => {
  it('work is over when it says so, and other work that begins then stays under way', async () => {
    const { runs, notices, begin } = idleConsole()
    const reading = held()
    const first = begin(async (shift) => {
      shift.hold()
      expect(runs.underWay).not.toBeNull()
      shift.release()
      await reading.promise
    })
    expect(runs.underWay).toBeNull()
    void begin((shift) => new Promise(() => shift.hold()))
    reading.release()
    await first
    await settled()
    expect(runs.underWay).not.toBeNull()
    expect(notices).toEqual([])
  })

  it('nothing else begins meanwhile, also where its question was asked before, and a notice says why', async () => {
    const { notices, begin } = idleConsole()
    const question = held()
    const asking = begin(async (shift) => {
      await question.promise
      shift.hold()
      expect([shift.isHeld, shift.stop.aborted]).toEqual([false, true])
    })
    void begin((shift) => new Promise(() => shift.hold()))
    await begin(() => Promise.reject(new Error('begun')))
    question.release()
    await asking
    expect(notices).toEqual(['Not now: a recovery is running.', 'Not now: a recovery is running.'])
  })

  it('an election stops while the cluster does not answer, with nothing sent', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('orders', 0, { 1: 100, 2: 100 })
    const console = new NightConsole(night)
    onTestFinished(() => console.close())
    await console.read()
    await console.press('P')
    await settled()
    await console.press('a')
    night.hold = held().promise
    await console.press(`${console.wanted}\r`)
    expect(console.orders).toHaveLength(1)
    expect([console.data.stepRun?.text, console.data.run]).toEqual(['Nothing was elected: stopped.', null])
  })
})

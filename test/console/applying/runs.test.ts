import { describe, expect, it } from 'vitest'
import type { Runs } from '../../../src/console/model/services.js'
import { createRuns, type RunServices } from '../../../src/console/screens/plan/run/runs.js'
import { nodeSeenEmptyStorage } from '../../../src/incident/detectors/seen-empty-file.js'
import { ownFolder } from '../../cli/harness.js'
import { FakeProcesses, MemoryStorage } from '../../recovery/journal/memory-storage.js'
import { EMPTY_PLAN } from './empty-plan.js'

// Proves: with its result on the screen a run is over, so that `q` leaves without a question, also while journals and the cluster are read again.

const folder = ownFolder()

interface Shown {
  readonly run: unknown
  readonly finished: unknown
}

/** The data of a console, and whether something was in progress whenever it changed. */
function watchedConsole(runs: () => Runs) {
  let data = { run: null, finished: null, sent: [] } as unknown as Shown
  const shown: { readonly finished: boolean; readonly underWay: boolean }[] = []
  const notices: string[] = []
  const control = {
    get data() {
      return { command: null, restore: null, ...data }
    },
    ui: { stack: [], overlay: null },
    update(change: (now: Shown) => Shown) {
      data = change(data)
      shown.push({ finished: data.finished !== null, underWay: runs().underWay !== null })
    },
    changeList() {},
    notice: (text: string) => void notices.push(text),
  }
  return { control: control as never, shown, notices }
}

class StorageThatHangs extends MemoryStorage {
  override list = () => new Promise<never>(() => {})
}

const services = (storage: MemoryStorage): RunServices =>
  ({
    cluster: {},
    live: { electing: () => () => {}, readNow: async () => {} },
    journals: { storage, processes: new FakeProcesses() },
    readOnly: false,
    requestTimeoutMs: 1_000,
    recoveryDurationMs: 1_000,
    reportsFolder: folder.path('reports'),
    memory: nodeSeenEmptyStorage(folder.path('seen')),
  }) as never

describe('what is under way in the console', () => {
  it('a run is over when its report is shown, whatever is read after it', async () => {
    const runs = createRuns(services(new StorageThatHangs()))
    const { control, shown } = watchedConsole(() => runs)
    runs.start(control, {
      plan: EMPTY_PLAN,
      title: 'all',
      context: { strategy: 'rank', topicConfigs: new Map() } as never,
      salvageFolder: null,
      lookAgain: async () => ({ mode: 'kraft' }),
    })
    await expect.poll(() => shown.at(-1)?.finished).toBe(true)
    expect(shown[0]).toEqual({ finished: false, underWay: true })
    expect(shown.filter(({ finished }) => finished)).toEqual([{ finished: true, underWay: false }])
  })

  it('other work is over when it says so, and another run that begins then stays under way', async () => {
    const runs = createRuns(services(new MemoryStorage()))
    const { control, notices } = watchedConsole(() => runs)
    let release = () => {}
    const first = runs.hold(control, async (over) => {
      over()
      await new Promise<void>((resolve) => {
        release = resolve
      })
    })
    expect(runs.underWay).toBeNull()
    runs.hold(control, () => new Promise(() => {}))
    release()
    await first
    expect(runs.underWay).not.toBeNull()
    expect(notices).toEqual([])
  })

  it('nothing else begins meanwhile, also where its question was asked before, and a notice says why', async () => {
    const runs = createRuns(services(new MemoryStorage()))
    const { control, shown, notices } = watchedConsole(() => runs)
    let looks = 0
    const order = {
      plan: EMPTY_PLAN,
      title: 'all',
      context: { strategy: 'rank', topicConfigs: new Map() } as never,
      salvageFolder: null,
      lookAgain: async () => {
        looks += 1
        return { refusal: 'an alarm began' }
      },
    }
    // From the moment at which it was confirmed, while the cluster is asked once more.
    runs.start(control, order)
    expect(shown).toEqual([{ finished: false, underWay: true }])
    runs.start(control, order)
    await runs.hold(control, () => Promise.reject(new Error('begun')))
    expect(notices).toEqual(['Not now: a recovery is running.', 'Not now: a recovery is running.'])
    await runs.underWay
    expect(runs.underWay).toBeNull()
    expect(notices.at(-1)).toBe('Nothing was elected: an alarm began')
    expect(looks).toBe(1)
  })

  it('stops while the cluster does not answer, with nothing sent', async () => {
    const runs = createRuns(services(new MemoryStorage()))
    const { control, notices } = watchedConsole(() => runs)
    runs.start(control, {
      plan: EMPTY_PLAN,
      title: 'all',
      context: { strategy: 'rank', topicConfigs: new Map() } as never,
      salvageFolder: null,
      lookAgain: () => new Promise(() => {}),
    })
    const ended = runs.underWay
    runs.stop()
    await ended
    expect(notices).toEqual(['Nothing was elected: stopped'])
  })
})

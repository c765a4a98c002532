import { describe, expect, it, onTestFinished } from 'vitest'
import { SAVE_FIRST, type SavingState, salvageFolderFor } from '../../../../../src/console/model/saving-state.js'
import { electWords } from '../../../../../src/console/screens/plan/draft/export-plan.js'
import { planOperator } from '../../../../../src/console/screens/plan/run/apply-plan.js'
import { systemClock } from '../../../../../src/lib/clock.js'
import { systemProcesses } from '../../../../../src/lib/files/process-table.js'
import { runElection } from '../../../../../src/recovery/drive/perform/election.js'
import type { DriveEvent } from '../../../../../src/recovery/drive/ports/operator.js'
import type { SalvageReport } from '../../../../../src/salvage/events.js'
import { openSalvage } from '../../../../../src/salvage/reading/open-salvage.js'
import { ownFolder } from '../../../../cli/harness.js'
import { MemoryStorage } from '../../../../election/journal/memory-storage.js'
import { simulate } from '../../../../recovery/record-by-record.js'
import { settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { PlayedCluster } from '../../../../salvage/take/played-cluster.js'
import { NightConsole } from '../../../app/night-console.js'
import { memoryPorts } from '../../../steps-on.js'

// What an election cuts is saved before it, and nothing is elected that the operator did not mean to elect without that.

const folder = ownFolder()

/** Broker `first` led last, alone; the two others went on without its last records. */
const parted = (first: number) => {
  const [a, b] = [0, 1, 2].filter((broker) => broker !== first)
  return simulate(3, [
    { kind: 'elect', broker: first },
    { kind: 'append', records: 10 },
    { kind: 'follow', broker: a!, fetch: 10 },
    { kind: 'follow', broker: b!, fetch: 10 },
    { kind: 'append', records: 9 },
    { kind: 'elect', broker: a! },
    { kind: 'append', records: 2 },
    { kind: 'follow', broker: b!, fetch: 2 },
  ])
}

/** Partition 0 cuts records of broker 0, partition 1 those of broker 2. */
function started({ answers = [] as (string | null)[], isAlarmed = false }) {
  const cluster = new PlayedCluster([parted(0), parted(2)])
  const plan = cluster.plan([1, 0])
  const path = folder.path(`salvage-${Math.random()}`)
  const asked: string[] = []
  const control = {
    data: {
      run: { plan, salvage: { folder: path } },
      saving: SAVE_FIRST,
      watched: { snapshot: { clusterId: 'played' } },
      place: { savedAs: null, name: 'x' },
    },
    update(change: (data: unknown) => never) {
      this.data = change(this.data)
    },
    async ask({ expected }: { readonly expected: string }) {
      asked.push(expected)
      const answer = answers.shift()
      if (answer === undefined) throw new Error(`not expected: ${expected}`)
      return answer === expected ? answer : null
    },
  }
  const stores = memoryPorts()
  const abort = new AbortController()
  const snapshot = { clusterId: plan.clusterId, partitions: [], problems: [], brokers: [] }
  const capabilities = { mode: 'kraft', method: 'reorder', mayElect: true }
  const alarms = isAlarmed ? [{ code: 'emptyLeader', text: '', broker: 1, partitions: plan.partitions }] : []
  const ports = {
    ...stores,
    cluster: Object.assign(cluster, { capabilities: async () => capabilities, refuseMixedClusters: async () => {} }),
    journals: { storage: new MemoryStorage(), processes: systemProcesses },
    clock: systemClock,
    readOnly: false,
    requestTimeoutMs: 1000,
    maxBytesPerSecond: null,
  }
  const election = {
    plan,
    snapshot,
    capabilities,
    method: 'auto',
    terms: { refused: [], wanted: [], isAccepted: () => false },
    saving: { folder: path },
    read: async () => ({ reading: { isLive: true, snapshot, alarms } }),
  }
  /** Resolves to the run as its election would begin: the played cluster serves records, and elects nothing. */
  const run = async () => {
    const seen = { plan, salvage: null as SalvageReport | null }
    const progress = (event: DriveEvent): void => {
      if (event.type === 'saved') seen.salvage = event.report
      if (event.type !== 'electing') return
      seen.plan = event.plan
      throw BEGINS
    }
    const base = { takesTimeToAnswer: true, stop: abort.signal, confirm: async () => 'no' as const, progress }
    const operator = planOperator(control as never, base, plan)
    const confirm: typeof operator.confirm = async (request) =>
      request.kind === 'election' ? 'yes' : operator.confirm(request)
    await runElection(ports as never, election as never, { ...operator, confirm }).then(
      () => expect.unreachable('elected'),
      (error: unknown) => (error === BEGINS ? undefined : Promise.reject(error)),
    )
    return seen
  }
  return { cluster, plan, path, asked, control, run, abort, stores }
}

const BEGINS = new Error('the election begins')

describe('a run that saves first', () => {
  it('elects the whole plan once all of it is saved, and asks nothing', async () => {
    const { run, plan, path, stores } = started({})
    const { plan: elected, salvage } = await run()
    expect(elected.partitions).toHaveLength(plan.partitions.length)
    expect(salvage?.partitions.map((one) => [one.lost, one.saved])).toEqual([
      [9, 9],
      [9, 9],
    ])
    expect((await openSalvage(path)).manifest.missing).toEqual([])
    const { partitions } = await stores.progress.load(plan.clusterId)
    expect(partitions.map(({ saved }) => saved.map(({ folder }) => folder))).toEqual([[path], [path]])
  })

  it('reads a broker with a failed log directory only after that was typed', async () => {
    const { cluster, run, asked } = started({ answers: ['read 0'] })
    cluster.failedDirectories.add(0)
    const { salvage } = await run()
    expect(asked).toEqual(['read 0'])
    expect(salvage?.partitions.every(({ incomplete }) => incomplete === null)).toBe(true)
  })

  it('elects what could not be saved only where that is accepted', async () => {
    const { cluster, run, asked } = started({ answers: [null, 'accept salvageIncomplete 1'] })
    cluster.failedDirectories.add(0)
    expect((await run()).plan.partitions.map(({ partition }) => partition)).toEqual([0, 1])
    expect(asked).toEqual(['read 0', 'accept salvageIncomplete 1'])
  })

  it('leaves it out where only the others are confirmed', async () => {
    const { cluster, run } = started({ answers: [null, null, 'elect 1 partition'] })
    cluster.failedDirectories.add(0)
    const { plan } = await run()
    expect(plan.partitions.map(({ partition }) => partition)).toEqual([1])
    expect(plan.skipped).toMatchObject([{ partition: 0, code: 'salvageIncomplete' }])
  })

  it('elects nothing where neither is typed, and the next run goes on in the same folder', async () => {
    const { cluster, run, path, control, plan } = started({ answers: [null, null, null] })
    cluster.failedDirectories.add(0)
    await expect(run()).rejects.toThrow('the salvage of 1 partition is incomplete')
    const facts = { saving: (control.data as { saving: SavingState }).saving, steps: { assessment: null } }
    expect(salvageFolderFor(facts, plan, '/own', new Date(0))).toBe(path)
    // With fewer partitions its manifest would lose some of what it holds.
    const less = { ...plan, partitions: plan.partitions.slice(1) }
    expect(salvageFolderFor(facts, less, '/own', new Date(0))).toBe('/own/19700101T000000-plan-1')
  })

  it('elects nothing where it was stopped, or where an election is refused by then', async () => {
    const stopped = started({})
    stopped.cluster.fault = (_broker, _wanted, answer) => {
      stopped.abort.abort()
      return answer()
    }
    await expect(stopped.run()).rejects.toThrow('aborted')
    // The question is open when a signal comes: no one answers it any more.
    const waiting = started({})
    waiting.cluster.failedDirectories.add(0)
    waiting.control.ask = () => {
      waiting.abort.abort()
      return new Promise(() => {})
    }
    await expect(waiting.run()).rejects.toThrow('aborted')
    await expect(started({ isAlarmed: true }).run()).rejects.toThrow('an ALARM is active for broker 1')
  })
})

describe('a plan in the console', () => {
  /** Broker 2 is chosen by hand: what 1 holds beyond it is cut. */
  async function cutting(): Promise<NightConsole> {
    const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('orders', 0, { 1: 100, 2: 80 })
    const console = new NightConsole(night)
    onTestFinished(() => console.close())
    await console.read()
    for (const key of ['o', '\r', 'j', 'c', 'p']) await console.press(key)
    await settled()
    return console
  }
  async function confirm(console: NightConsole): Promise<string> {
    await console.press('a')
    const { overlay } = console.ui
    const body = overlay?.kind === 'question' ? JSON.stringify(overlay.question.body) : ''
    await console.press(`${console.wanted}\r`)
    await settled(() => console.orders.length > 0)
    return body
  }

  it('saves first by default, and the confirmation says how much of which broker, and where', async () => {
    const console = await cutting()
    const text = await confirm(console)
    const path = console.orders[0]?.salvageFolder
    expect(path).toMatch(/^\/nowhere\/salvages\/\d{8}T\d{6}-/)
    expect(text).toContain('"Saves","20 offsets on broker 1')
    expect(text).toContain(`The records will be saved in ${path}`)
  })

  it('saves nothing once S has switched it off, also not for the next plan, and says so', async () => {
    const console = await cutting()
    await console.press('S')
    await console.press('h')
    await console.press('p')
    await settled()
    expect(await confirm(console)).toContain('"NOT saved","20 offsets on broker 1: S on the Plan screen')
    expect(console.orders[0]?.salvageFolder).toBeNull()
  })

  it('hands over a command that saves first, too, unless S has switched it off', async () => {
    const console = await cutting()
    const words = () => electWords(console.data, 'a.json')
    expect(words()).not.toContain('--no-salvage')
    await console.press('S')
    expect(words()).toContain('--no-salvage')
  })

  it('has no salvage where nothing is cut', async () => {
    const console = new NightConsole(new WatchedNight({ 1: 'up', 2: 'up' }).add('orders', 0, { 1: 100, 2: 100 }))
    onTestFinished(() => console.close())
    await console.read()
    await console.press('P')
    await settled()
    expect(await confirm(console)).not.toMatch(/save/i)
    expect(console.orders[0]?.salvageFolder).toBeNull()
  })
})

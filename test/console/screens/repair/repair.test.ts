import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData, RepairState } from '../../../../src/console/model/console-data.js'
import { alarmedDirectory } from '../../../../src/console/screens/repair/alarm-repair.js'
import { dirNotices } from '../../../../src/console/screens/repair/dir-notices.js'
import {
  REPAIR_COMMAND_SCREEN,
  REPAIR_GATE_SCREEN,
  REPAIR_RETURN_SCREEN,
  REPAIR_SCREEN,
  REPAIR_TEXT_SCREEN,
  repairKey,
  repairParams,
} from '../../../../src/console/screens/repair/repair-state.js'
import { type ConnectedCluster, connectCluster } from '../../../../src/kafka/cluster/connect.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../../../src/simulator/simulator.js'
import { lineWidth } from '../../../../src/views/layout/line.js'
import { memoryPorts, readRepair } from '../../../assessment/repair/memory-ports.js'
import { emptiedLeaderNight } from '../../../terminal/harness/emptied-leader-night.js'
import { DrawnConsole, dataOf, type Frame } from '../shown-scenario.js'

// Proves what the screens of a repair show in each of its phases, at three sizes: nothing is wider than the screen, and what stands there is what was read.

const target = { broker: 1, path: '/data/b' }
const SIZES = [
  [80, 24],
  [120, 40],
  [60, 20],
] as const
const PHASES = ['healthy', 'failed', 'stopped', 'gate open', 'coming back', 'emptied', 'wiped', 'moved'] as const
type Phase = (typeof PHASES)[number]

const repairs = new Map<Phase, RepairState>()
let base: ConsoleData

/** A cluster whose directory fails when it is reported to, and how its repair is read at each moment. */
async function readPhases(): Promise<void> {
  const { events: _, ...scenario } = loadNamedScenario('failing-directory')
  const read = async (
    phases: readonly (readonly [Phase, (simulator: RunningSimulator) => Promise<void>])[],
    method: RepairState['method'] = null,
  ) => {
    // So slow that it never gets there by itself.
    const simulator = await startSimulator({ ...scenario, catchUpOffsetsPerSecond: 1_000 })
    let cluster: ConnectedCluster | null = null
    const ports = memoryPorts()
    try {
      for (const [phase, happen] of phases) {
        await happen(simulator)
        await cluster?.close()
        const [host = '', port] = simulator.bootstrapServers.split(',')[2]?.split(':') ?? []
        cluster = await connectCluster({
          bootstrapServers: [{ host, port: Number(port) }],
          endpoints: new Map(),
          transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
          requestTimeoutMs: 10_000,
          replicaLogInfoApiKey: 93,
        })
        repairs.set(phase, {
          ...target,
          method,
          oldDiskBack: false,
          writtenOff: new Set(),
          repair: await readRepair(cluster, { ...target, method }, ports),
          failure: null,
        })
      }
    } finally {
      await cluster?.close()
      await simulator.stop()
    }
  }
  const fail = (simulator: RunningSimulator) => simulator.apply({ failLogDir: target })
  const stop = (simulator: RunningSimulator) => simulator.apply({ brokerDown: 1 })
  // What comes again below is taken from there.
  await read(
    [
      ['failed', fail],
      ['moved', (simulator) => simulator.apply({ removeLogDir: target })],
    ],
    'remove',
  )
  await read([
    ['failed', fail],
    ['emptied', (simulator) => simulator.apply({ replaceLogDir: target })],
    ['wiped', (simulator) => simulator.apply({ replaceLogDir: { ...target, electedAtOnce: true } })],
  ])
  await read(
    [
      ['healthy', async () => {}],
      ['failed', fail],
      ['stopped', stop],
      // Elected as the plan of the gate does it, by hand here: unclean, exactly that one.
      [
        'gate open',
        async (simulator) => {
          const [host = '', port] = simulator.bootstrapServers.split(',')[1]?.split(':') ?? []
          const writing = await connectCluster({
            bootstrapServers: [{ host, port: Number(port) }],
            endpoints: new Map(),
            transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
            requestTimeoutMs: 2_000,
            replicaLogInfoApiKey: 93,
          })
          await writing.elect({ kind: 'unclean', partitions: [{ topic: 'clicks', partition: 0 }] }, 2_000)
          await writing.close()
        },
      ],
      [
        'coming back',
        async (simulator) => {
          await simulator.apply({ replaceLogDir: target })
          await simulator.apply({ brokerUp: 1 })
        },
      ],
    ],
    'replace',
  )
}

beforeAll(async () => {
  base = await dataOf(loadNamedScenario('failing-directory'))
  await readPhases()
}, 60_000)
afterAll(() => repairs.clear())

function dataIn(phase: Phase, more: Partial<ConsoleData> = {}): ConsoleData {
  const state = repairs.get(phase)!
  const steps = { ...base.steps, assessment: state.repair!.assessment }
  return { ...base, steps, repairs: new Map([[repairKey(target), state]]), ...more }
}
const draw = (data: ConsoleData, screen: string, [columns, rows]: readonly [number, number] = [80, 24]): Frame =>
  new DrawnConsole(data, { columns, rows }).show(screen, repairParams(target))
const flat = (frame: Frame) => frame.body.join(' ').replace(/\s+/g, ' ')

describe.each(PHASES)('%s', (phase) => {
  it.each(SIZES)('every screen fits into %ix%i', (...size) => {
    const state = { ...repairs.get(phase)!, output: ['\x1b[31m'.repeat(90), 'x'.repeat(600)] }
    const data = dataIn(phase, { repairs: new Map([[repairKey(target), state]]) })
    for (const screen of [
      REPAIR_SCREEN,
      REPAIR_GATE_SCREEN,
      REPAIR_RETURN_SCREEN,
      REPAIR_COMMAND_SCREEN,
      REPAIR_TEXT_SCREEN,
    ]) {
      const { lines } = draw(data, screen, size)
      expect(lines.filter((line) => lineWidth(line) > size[0])).toEqual([])
      expect(lines.length).toBeLessThanOrEqual(size[1])
    }
  })

  it('has the steps of Recovery under their numbers, and calls only the ready ones due', () => {
    const { steps, done } = repairs.get(phase)!.repair!.assessment
    const rows = draw(dataIn(phase), REPAIR_SCREEN, [132, 60]).body.flatMap((line) => {
      const [, number, title, badge = 'done'] = /^[> ]* (\d+) {2}(.*\S) +(\w+) *$/.exec(line) ?? []
      return badge === 'done' ? [] : `${number} ${['now', 'waiting'].includes(badge)} ${title}.`
    })
    const all = steps.map(({ state, title }, at) => `${done.length + at + 1} ${state === 'ready'} ${title}`)
    expect(rows).toEqual(all.slice(0, rows.length))
    expect(steps.slice(rows.length).filter(({ broker }) => broker === 1)).toEqual([])
  })
})

describe('the Repair screen', () => {
  it('says at 80x24 what is known and what comes next, in every phase', () => {
    const says: Readonly<Record<Phase, readonly RegExp[]>> = {
      healthy: [/nothing to repair/],
      failed: [
        /: FAILED/,
        /would ERASE clicks-0/,
        /3 partitions, 1 without a leader, 2 led by other brokers/,
        /Step 1: Save .* now .* Stop broker 1/,
      ],
      stopped: [/the broker is down/, /Steps for broker 1/],
      'gate open': [/the broker is down/, /keep its data until you declare this method: replace the disk/],
      'coming back': [/back, catching up/, /In sync 0 of 3/],
      emptied: [/BACK AND EMPTY/, /Stop broker 1/],
      wiped: [/MAYBE WIPED/, /PROBABLY WIPED: clicks-0|MAYBE WIPED: clicks-0/],
      moved: [/\/data\/b on broker 1/],
    }
    for (const phase of PHASES) {
      for (const text of says[phase]) expect(flat(draw(dataIn(phase), REPAIR_SCREEN)), phase).toMatch(text)
    }
  })

  it('calls no step due while the steps are outdated', () => {
    const { steps } = dataIn('failed')
    expect(draw(dataIn('failed'), REPAIR_SCREEN).text).toMatch(/ now *$/m)
    expect(draw(dataIn('failed', { steps: { ...steps, isCurrent: false } }), REPAIR_SCREEN).text).not.toMatch(
      / now *$/m,
    )
  })

  it("leads on to Recovery when only other brokers' steps are left", () => {
    const { steps } = dataIn('failed')
    const others = steps.assessment!.steps.slice(0, 1).map((step) => ({ ...step, broker: null }))
    const data = dataIn('failed', { steps: { ...steps, assessment: { ...steps.assessment!, steps: others } } })
    expect(flat(draw(data, REPAIR_SCREEN))).toContain('for broker 1. Press ! for the others.')
  })

  it("has the host's commands to copy", () => {
    expect(flat(draw(dataIn('failed'), REPAIR_TEXT_SCREEN, [120, 80]))).toContain('df -h /data/b')
  })

  it('names every partition in the details, with its best copy and the cost of a restart', () => {
    const told = flat(draw(dataIn('failed'), REPAIR_TEXT_SCREEN, [120, 80]))
    expect(told).toMatch(/clicks-0 (ISR|ELR)[\w ,]* 59,000 on broker 2/)
    expect(told).toContain('Led by other brokers: clicks-1 pages-0')
    expect(told).toContain('Go offline audit-0')
    expect(told).toContain('clicks-0 ALL records: 59,000 offsets')
    expect(told).toMatch(/NOT YET safe to start broker 1 with this method: clicks-0 .*kafka-storage.sh format/)
  })

  it('says when what is known comes from memory, and from when', () => {
    expect(flat(draw(dataIn('stopped'), REPAIR_TEXT_SCREEN, [120, 60]))).toMatch(
      /The directory held 3 partitions, as noted at [\d-]+ [\d:]+ UTC/,
    )
  })

  it('shows a command that runs, and how it ended', () => {
    const stepRun = {
      title: 'Stop broker 1.',
      state: 'running',
      text: '',
      step: null,
      isAuto: false,
      share: null,
      lines: ['stopping'],
    } as const
    expect(flat(draw(dataIn('failed', { stepRun }), REPAIR_SCREEN))).toMatch(
      /RUNNING +Stop broker 1.* stopping.* ctrl-c stop/,
    )
    const failed = { ...stepRun, state: 'failed', text: 'exit 3 after 2.0 s.' } as const
    const ended = (screen: string) => flat(draw(dataIn('failed', { stepRun: failed }), screen))
    expect(ended(REPAIR_SCREEN)).toContain('NOT DONE: Stop broker 1. exit 3 after 2.0 s.')
    expect(ended(REPAIR_COMMAND_SCREEN)).toContain('FAILED: exit 3 after 2.0 s.')
  })
})

describe('the lists of a repair', () => {
  it('what blocks the start, and whether another broker has it', () => {
    const shut = draw(dataIn('stopped'), REPAIR_GATE_SCREEN)
    expect(flat(shut)).toContain(
      'NOT safe to start broker 1 with an empty disk: clicks-0 would get a leader with fewer records than broker 2',
    )
    expect(shut.text).toMatch(/clicks-0 +in (ISR|ELR).* others have a copy: elect/)
    const open = draw(dataIn('gate open'), REPAIR_GATE_SCREEN)
    expect(flat(open)).toContain('Safe to start broker 1 with an empty disk: nothing forbids the start of broker 1')
    expect(open.text).toContain('No partition blocks the start')
  })

  it('the return: a bar for each replica, its log end against that of its leader, and whether it is in sync', () => {
    const frame = draw(dataIn('coming back'), REPAIR_RETURN_SCREEN, [120, 30])
    expect(flat(frame)).toContain('0 of 3 replicas in sync: the broker is up, the directory is online')
    for (const [name, end] of [
      ['clicks-0', '59,000'],
      ['clicks-1', '41,000'],
      ['pages-0', '30,000'],
    ] as const) {
      expect(frame.text).toMatch(new RegExp(`${name} +▇*▁+ +\\d+% +[\\d,]+ +${end} .* no$`, 'm'))
    }
    expect(flat(draw(dataIn('stopped'), REPAIR_RETURN_SCREEN))).toContain(
      'the broker is down, the directory is not reported',
    )
  })
})

describe('what leads to a repair', () => {
  it('the header: a directory that failed lately, until it is there again', () => {
    const at = (seconds: number) => new Date(base.now.getTime() - seconds * 1_000)
    const failed = { kind: 'logDir', broker: 1, path: '/data/b', now: 'failed', at: at(100) } as const
    const back = { ...failed, now: 'returned', at: at(5) } as const
    const { now } = base
    expect(dirNotices({ notices: [failed], now })).toMatchObject([
      expect.stringMatching(/\/data\/b on broker 1 FAILED/),
    ])
    expect(dirNotices({ notices: [failed, back], now })).toMatchObject([expect.stringMatching(/is online again/)])
    expect(dirNotices({ notices: [failed, back], now })[0]?.length).toBeLessThan(79)
    expect(dirNotices({ notices: [failed, { ...back, at: at(15) }], now })).toEqual([])
    expect(dirNotices({ notices: [{ ...failed, at: at(700) }], now })).toEqual([])
  })

  it('an alarm: the directory in which the emptied replicas lie', async () => {
    const data = await dataOf(emptiedLeaderNight())
    const [alarm] = data.outage!.alarms
    expect(alarmedDirectory(alarm!, data)).toEqual({ broker: 4, path: '/a' })
    expect(alarmedDirectory({ ...alarm!, broker: null }, data)).toBeNull()
  })
})

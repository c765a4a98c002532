import { expect, test, vi } from 'vitest'
import { demoHosts } from '../../../src/cli/tasks/demo-operator.js'
import { driveSession, ownFolders } from '../../../src/cli/tasks/driving.js'
import { withOperator } from '../../../src/cli/tasks/operator.js'
import { withSession } from '../../../src/cli/tasks/session.js'
import { HostError } from '../../../src/hosts/files.js'
import { Driver } from '../../../src/recovery/drive/driver.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { contextOf } from '../../cli/in-process.js'
import { attemptOnce, played, unwrapped } from '../../cli/played.js'
import { shownConsole } from '../../console/shown-console.js'
import { OUTAGE } from '../../hosts/on-hosts.js'
import { confirm, press, readConfirmation } from '../../terminal/harness/operate.js'
import { HELD, heldNodes, STOPPED } from './held-nodes.js'

const limits = () => ({ pollMs: 10, maxBytesPerSecond: 0, folders: ownFolders() })

interface Stuck {
  /** Without it, the start command fails. */
  readonly throws?: boolean
  readonly isUnattended?: boolean
  /** Set if each step is taken by its name, as with --step. */
  readonly isSingle?: boolean
  readonly refused?: number
  /** Answers the offer. */
  answer(marks: ReturnType<typeof heldNodes>['marks']): string
}

/** Runs the steps on a terminal until the start of broker 1 goes wrong. */
async function stuckRun({ throws, isUnattended = false, isSingle = false, refused, answer }: Stuck) {
  const night = await played(OUTAGE)
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  const { hosts, marks } = heldNodes(refused)
  const lines: string[] = []
  const base = contextOf('kafka-recovery', false, lines, lines)
  const ask = async (question: string) =>
    (/^Type "(.*?)"/.exec(question)?.[1] ?? '').replace('release', () => answer(marks))
  const context = { ...base, output: { ...base.output, canAsk: true, ask } }
  const end = await withSession(context, { bootstrapServer: night.server[1]! }, (session) =>
    withOperator(context, { yes: isUnattended }, async (operator) => {
      const own = driveSession(session, limits())
      const progress: typeof operator.progress = (event) => {
        if (throws && event.type === 'running') throw new Error('The disk is full.')
        operator.progress(event)
      }
      const driven: typeof own = {
        ...own,
        supervisor: hosts.supervisor,
        repairCommands: { start: ['false'] },
        portsAt: (read) => ({ ...own.portsAt(read), hosts }),
      }
      const driver = new Driver(driven, { ...operator, progress })
      if (!isSingle) return driver.runStepByStep(await session.read())
      for (;;) {
        const reading = await session.read()
        const result = await attemptOnce(driver, reading.assessment.steps[0]!, reading)
        if (result.turn !== 'next') return result
      }
    }),
  ).then(({ turn }) => turn, String)
  const timeline = unwrapped((await night.run('incident', 'show')).stdout)
  return { end, held: [...marks.keys()], printed: unwrapped(lines.join(' ')), timeline }
}

test.each([
  [false, 'release', 'failed', []],
  [false, '', 'failed', [7, 8]],
  [true, 'release', 'Error: The disk is full.', []],
  [true, '', 'Error: The disk is full.', [7, 8]],
])(
  'a run that fails (by an error: %s) offers to release its holds, and takes "%s"',
  async (throws, typed, end, held) => {
    const run = await stuckRun({ throws, answer: () => typed })
    expect(run, run.printed).toMatchObject({ end, held })
    expect(run.printed).toMatch(/cannot go on: The (start command|disk is full).*truncate their records.*unhold node-8/)
    expect(run.timeline.includes('Released node 8.')).toBe(held.length === 0)
  },
)

test.each([false, true])('a single step that fails (by an error: %s) makes the same offer', async (throws) => {
  const run = await stuckRun({ throws, isSingle: true, answer: () => 'release' })
  expect(run, run.printed).toMatchObject({ end: throws ? 'Error: The disk is full.' : 'failed', held: [] })
})

test('an unattended run keeps its holds', async () => {
  expect(await stuckRun({ isUnattended: true, answer: () => 'release' })).toMatchObject({ end: 'failed', held: [7, 8] })
})

test('a release that fails is recorded, and does not keep the other nodes held', async () => {
  const { held, timeline } = await stuckRun({ refused: 7, answer: () => 'release' })
  expect([held, timeline]).toEqual([[7], expect.stringContaining('node 7 was not released: Access denied.')])
})

test('a node that another run changes during the offer stays held', async () => {
  const answer: Stuck['answer'] = (marks) => marks.set(7, [{ kind: 'controllerOnly', undo: '' }, HELD]) && 'release'
  expect((await stuckRun({ answer })).held).toEqual([7])
})

test.each([
  ['release\r', []],
  ['\x1b', [7, 8]],
])("the console's Auto makes the same offer, and shows its failure after %j", async (keys, held) => {
  const night = await played(OUTAGE)
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  const { hosts, marks } = heldNodes()
  const screen = await shownConsole(night, {
    columns: 140,
    rows: 50,
    place: { repairCommands: { start: ['false'] }, supervisor: hosts.supervisor },
    services: (own) => ({ ...own, recordPorts: { ...own.recordPorts, hosts } }),
  })
  screen.send('r')
  while ((await readConfirmation(screen)).phrase !== 'release') await confirm(screen)
  expect(screen.text()).toMatch(/truncate their\s+records.*node-8/s)
  await press(screen, keys, /FAILED .*Not done: The start command/s)
  expect([...marks.keys()]).toEqual(held)
})

test.each(['hold', 'startController'])(
  'in a blackout, no node is held if the %s of the last would fail',
  async (refused) => {
    const scenario = checkScenario(loadNamedScenario('blackout'), 'test')
    const { simulator, folder, server } = await played(scenario)
    const options = { bootstrapServer: server[1]!, ...(await demoHosts({ simulator, scenario, folder })) }
    const context = contextOf('kafka-recovery', false, [], [])
    const perform = vi.fn(() => Promise.reject(new HostError('A node was changed.')))
    const run = withSession(context, options, (session) =>
      withOperator(context, { yes: true }, async (operator) => {
        const { supervisor } = session.target.hosts
        supervisor.stateOf = async () => ({ ...STOPPED, phase: 'restarting', restarts: 5 })
        supervisor.plan = (kind, { broker }) => ({
          argv: [kind],
          notes: [],
          perform,
          async verify() {
            if (kind === refused && broker === 3) throw new HostError('The policy forbids it.')
          },
        })
        return new Driver(driveSession(session, limits()), operator).runStepByStep(await session.read())
      }),
    )
    await expect(run).rejects.toThrow('The policy forbids it; nothing was sent')
    expect(perform).not.toHaveBeenCalled()
  },
)

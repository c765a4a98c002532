import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { emptiedNight } from '../emptied-night.js'
import { contentsOf } from '../harness.js'
import { runInProcess } from '../in-process.js'
import { type Played, played, unwrapped } from '../played.js'

const DIVERGED = loadNamedScenario('longest-is-not-best')
const GONE = ['declare', '--broker', '3', '--disks', 'gone']

async function stepsOf({ run }: Played): Promise<StepJson[]> {
  return JSON.parse((await run('status', '--json')).stdout).steps
}

async function nextOf(night: Played): Promise<StepJson | undefined> {
  return (await stepsOf(night)).find(({ state }) => state === 'ready')
}

describe('without a terminal', () => {
  test('--dry-run prints the whole path, and does no step', async () => {
    const night = await played(DIVERGED)
    const { exit, stdout } = await night.run('recover', '--dry-run')
    expect(exit).toBe(0)
    expect(stdout).toMatch(/^1 +Save up to 500 at-risk records[\s\S]*^2 +Declare [\s\S]*Start broker 3/m)
    expect(night.writes).toEqual([])
    expect((await stepsOf(night)).filter(({ state }) => state === 'done')).toEqual([])
  })

  test('--yes stops at a question, then previews, does and records every write', async () => {
    const night = await played(DIVERGED)
    const asked = await night.run('recover', '--yes')
    expect(asked.exit).toBe(1)
    expect(unwrapped(asked.stdout)).toMatch(/Saved 500 records.* needs your answer.* --broker 3 .*--disks STATE/)
    expect(night.writes).toEqual([])

    await night.run(...GONE)
    const { exit, stdout } = await night.run('recover', '--yes')
    expect(exit).toBe(0)
    expect(unwrapped(stdout)).toMatch(
      /Elect broker 2 for orders-0\. Truncated: at least 500 .*500 records .* will be replayed .*Replayed 500 records/,
    )
    const { timeline } = JSON.parse((await night.run('incident', 'show', '--json')).stdout)
    expect(JSON.stringify(timeline)).toMatch(/Saved 500 .*broker 3 are gone.*has a leader.*Replayed 500/)
  })

  test('a write needs --yes, and a read-only run refuses it', async () => {
    const night = await played(DIVERGED)
    await night.run(...GONE)
    const { exit, stdout } = await night.run('recover')
    expect(exit).toBe(1)
    expect(unwrapped(stdout)).toMatch(/not confirmed.* --step .*elect .*--yes/)
    await expect(night.run('recover', '--yes', '--read-only')).rejects.toMatchObject({ reason: 'readOnly' })
    expect(night.writes).toEqual([])
  })

  test("each step's args run as given, with its codes or an empty --accept", async () => {
    const night = await played(loadNamedScenario('save-first'))
    const kinds: string[] = []
    for (let step = await nextOf(night); step !== undefined; step = await nextOf(night)) {
      const args = [...(step.args ?? []), '--yes', '--json']
      if (step.accept.length > 0) {
        const refused = await night.run(...args)
        expect([refused.exit, JSON.parse(refused.stdout).stopped]).toEqual([1, 'decision'])
      }
      const { exit, stdout } = await night.run(...args, '--accept', step.accept.join())
      expect(exit).toBe(0)
      expect(JSON.parse(stdout)).toMatchObject({ performed: [{ id: step.id, done: true }], stopped: null })
      expect(JSON.parse((await night.run(...args)).stdout).performed).toEqual([])
      kinds.push(step.kind)
    }
    expect(kinds).toEqual(['save', 'elect', 'produce'])
  })

  test('a save is skipped only with the code that gives its records up, and the summary counts them as lost', async () => {
    const night = await played(DIVERGED)
    await night.run(...GONE)
    await night.run('recover', '--step', 'save', '--skip', '--accept', 'salvageIncomplete')
    const { stdout } = await night.run('recover', '--yes', '--accept', 'committedLoss,contested', '--json')
    expect(JSON.parse(stdout).totals).toMatchObject({ cut: 500, saved: 0, produced: 0 })
  })

  test('a step is neither done out of turn nor skipped unless it is optional', async () => {
    const night = await played(DIVERGED)
    await night.run(...GONE)
    await expect(night.run('recover', '--step', 'elect', '--yes')).rejects.toThrow(/not ready; the next one is save/)
    await expect(night.run('recover', '--step', 'save', '--skip')).rejects.toThrow(/cannot be skipped/)
    await expect(night.run('recover', '--skip')).rejects.toMatchObject({ exit: 2 })
    for (const id of ['save', 'elect']) await night.run('recover', '--step', id, '--yes')
    expect((await night.run('recover', '--step', 'produce', '--skip')).stdout).toMatch(
      /Skipped: Replay [\s\S]*No step[\s\S]*replicas of broker 3[\s\S]*Not replayed: 500 saved offsets/,
    )
    expect(night.writes).not.toContain('Produce')
  })

  test('while every broker is down the steps come from the record, with exit 3', async () => {
    const night = await played(emptiedNight(true))
    expect(JSON.parse((await night.run('recover', '--yes', '--json')).stdout).stopped).toBe('byHand')
    await night.simulator.apply({ brokerDown: 1 })
    for (const broker of ['2', '3']) {
      expect((await night.run('declare', '--broker', broker, '--disks', 'intact')).exit).toBe(0)
    }
    const { exit, stdout } = await night.run('recover', '--yes')
    expect(exit).toBe(3)
    expect(stdout).toMatch(/^No broker answers[\s\S]*Step: Start broker [23]\./m)
  })
})

describe("a profile's commands", () => {
  /** They only note that they ran; the test changes the cluster. */
  async function withProfile(night: Played, exit: number): Promise<() => Promise<string>> {
    const [script, log] = [join(night.folder, 'host.sh'), join(night.folder, 'host.log')]
    await writeFile(log, '')
    await writeFile(script, `echo "$@" >> ${log}; exit ${exit}`)
    const commands = ['stop', 'start'].flatMap((name) => [`--repair-${name}`, `sh ${script} ${name} {broker}`])
    await night.run('profiles', 'add', 'night', ...commands)
    return () => readFile(log, 'utf8')
  }
  const recover = (...args: readonly string[]): ReturnType<typeof runInProcess> =>
    runInProcess(['kafka-recovery', 'recover', '--profile', 'night', '--json', ...args])

  test('run only once confirmed, never read-only, and a failure stops the walk', async () => {
    const night = await played(loadNamedScenario('emptied-leader'))
    const ran = await withProfile(night, 7)
    expect((await recover()).exit).toBe(1)
    expect(JSON.parse((await recover('--yes', '--read-only')).stdout).stopped).toBe('byHand')
    expect(await ran()).toBe('')
    const { exit, stdout } = await recover('--yes')
    expect(exit).toBe(1)
    expect(JSON.parse(stdout)).toMatchObject({ stopped: 'failed', performed: [{ id: 'stop-1', done: false }] })
    expect(await ran()).toBe('stop 1\n')
    const summary = await night.run('incident', 'show')
    expect(summary.stdout).toContain('exit 7')
    expect(unwrapped(summary.stderr)).toMatch(/from the last reading.* run "status" first/)
  })

  test('--yes does not start a broker that it has just stopped for a repair', async () => {
    const night = await played(loadNamedScenario('failed-directory'))
    const ran = await withProfile(night, 0)
    await night.run('declare', '--broker', '1', '--disks', 'intact')
    const running = recover('--yes', '--accept', 'repairDisk,readFailingBroker')
    await expect.poll(ran).toBe('stop 1\n')
    await night.simulator.apply({ brokerDown: 1 })
    const { stdout, stderr } = await running
    expect(JSON.parse(stdout).stopped).toBe('byHand')
    expect(unwrapped(stderr)).toContain('Repair the failed disk first, and keep its data.')
    expect(await ran()).toBe('stop 1\n')
  })
})

test('a write is not sent if the cluster changes after its preview', async () => {
  const night = await played(DIVERGED)
  const said = await night.walk(async ({ kind }) => kind !== 'produce', {
    async confirm(request) {
      const kind = request.kind === 'step' ? request.step.kind : null
      if (kind === 'elect' && night.simulator.inspect().brokers.get(2) === 'up') {
        await night.simulator.apply({ brokerDown: 2 })
        return 'yes'
      }
      return kind === 'save' ? 'yes' : 'no'
    },
    ask: async ([question]) => (question?.step.broker === 3 ? [{ disks: 'gone', paths: [] }] : null),
  })
  expect(said).toContain('The cluster has changed since the preview, and nothing was sent.')
  expect(night.writes).toEqual([])
})

test('the walk outlasts the stop of the last running broker, and loses nothing', async () => {
  const night = await played(emptiedNight(true))
  expect(await night.walk()).toMatch(/Stop broker 1[\s\S]*Start broker 1/)
  for (const { partition, logs } of contentsOf(night.simulator)) {
    const end = partition % 2 === 1 ? 15 : 13
    expect(logs.map(({ logEndOffset }) => logEndOffset)).toEqual([end, end, end])
  }
})

test.each([
  [['--broker', '99', '--disks', 'gone'], /no broker 99; its brokers: 1, 2, 3/],
  [['--broker', '2', '--disks', 'gone'], /broker 2 is up/],
  [['--broker', '3', '--disks', 'fine'], /intact, emptied, readable, gone/],
  [['--broker', '3', '--disks', 'readable', '--log-dir', '/no/such/disk'], /^\/no\/such\/disk: no such directory/],
  [['--broker', '3', '--disks', 'gone', '--old-disk-back'], /goes with --disks intact/],
])('declare %j is refused in one line, and the question stays', async (args, message) => {
  const night = await played(DIVERGED)
  await expect(night.run('declare', ...args)).rejects.toThrow(message)
  expect(await stepsOf(night)).toContainEqual(expect.objectContaining({ kind: 'declare', state: 'blocked' }))
})

test("the preview of an election counts what was read on a dead broker's disk", async () => {
  const night = await played(loadNamedScenario('failing-directory'))
  await night.simulator.apply({ failLogDir: { broker: 1, path: '/data/b' } })
  const said = unwrapped(await night.walk(async ({ kind }) => kind !== 'start'))
  expect(said).toMatch(/Read 3 logs on the disk of broker 1.* clicks-0 2 1,000 (?!\+)/)
  expect(said).not.toContain('may lose more')
})

describe('how much a step prints', () => {
  const REASON = 'has the best remaining log'
  const LOSS = 'Truncated: at least 500 offsets'

  async function diverged(): Promise<Played> {
    const night = await played(DIVERGED)
    await night.run(...GONE)
    return night
  }

  test('after an approved dry run, each step is one line', async () => {
    const { said } = await (await diverged()).auto()
    const [dryRun, ...done] = said.split(/^Done: /m).map((text) => unwrapped(text).trim())
    expect(dryRun).toContain('Truncated at least 500 offsets')
    expect(done).toEqual([
      expect.stringMatching(/^Saved 500 records to \S+$/),
      'Elect broker 2 for orders-0.',
      'Replayed 500 records.',
    ])
  })

  test.each([
    [[], true],
    [['--yes'], false],
    [['--yes', '--all'], true],
  ])('with %j an election names its loss, and its reason: %s', async (options, hasReason) => {
    const said = unwrapped((await (await diverged()).run('recover', ...options)).stdout)
    expect([said.includes(LOSS), said.includes(REASON)]).toEqual([true, hasReason])
  })
})

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { ConfirmationRequest, Operator } from '../../../src/recovery/drive/ports/operator.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { dryRunView } from '../../../src/views/dry-run.js'
import { documentText } from '../../../src/views/render.js'
import { RISKS } from '../../../src/views/risks.js'
import { type Played, played, unwrapped } from '../../cli/played.js'

const log = (end: number) => ({
  logDir: '/data',
  logStartOffset: 0,
  logEndOffset: end,
  highWatermark: end,
  epochs: [[0, 0]],
})

/** Both brokers of the ELR were stopped cleanly, and the third is far behind. */
const INTACT = {
  clusterId: 'SIMULATED-intact',
  brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data'], ...(id < 3 && { state: 'down', stopped: 'clean' }) })),
  topics: [
    {
      name: 'orders',
      config: { 'min.insync.replicas': '2' },
      partitions: [0, 1].map((partition) => ({
        partition,
        assignment: [1, 2, 3],
        leader: -1,
        leaderEpoch: 1,
        isr: [],
        elr: [1, 2],
        lastKnownElr: [1 + partition],
        logs: { 1: log(5000), 2: log(5000), 3: log(1000) },
      })),
    },
  ],
}

/** A person who confirms everything, after `meanwhile` has happened. */
function person(meanwhile: (request: ConfirmationRequest) => Promise<'yes' | 'no' | 'skip'> = async () => 'yes') {
  const asked: ConfirmationRequest[] = []
  const operator: Partial<Operator> = {
    takesTimeToAnswer: true,
    confirm: (request) => {
      asked.push(request)
      return meanwhile(request)
    },
  }
  const phrases = () => asked.flatMap((request) => ('phrase' in request ? (request.phrase ?? []) : []))
  return { asked, operator, phrases }
}

async function totalsOf(night: Played) {
  const { cut, saved, produced } = JSON.parse((await night.run('incident', 'show', '--json')).stdout).totals
  return { cut, saved, produced }
}

describe('ceremony', () => {
  /** Answers every question with "intact" and no path, and confirms everything. */
  async function withoutPaths(scenario: object, confirmations = ['dryRun']) {
    const night = await played(scenario as typeof INTACT)
    const { asked, operator, phrases } = person()
    const forms: string[][] = []
    const { turn, said } = await night.auto({
      ...operator,
      async ask(questions) {
        forms.push(questions.map(({ subject }) => subject))
        return questions.map(({ choices }) => ({ disks: 'intact' in choices ? 'intact' : null, paths: [] }))
      },
    })
    expect([turn, asked.map((one) => (one.kind === 'step' ? one.step.kind : one.kind))]).toEqual([
      'next',
      confirmations,
    ])
    const views = asked.flatMap((request) => (request.kind === 'dryRun' ? dryRunView(request) : []))
    const shown = views.flatMap(({ summary, details }) =>
      documentText([...summary, ...details], { width: 200, all: true }),
    )
    return { night, forms, phrases, said: unwrapped(said), shown: JSON.stringify(shown) }
  }

  test('the disk of a last leader that is passed over is asked for before any start, and given up only by itself', async () => {
    const { night, forms, said, shown } = await withoutPaths(INTACT, ['dryRun', 'giveUp'])
    expect(forms).toEqual([['Broker 1', 'Broker 2'], ['Disk of broker 2']])
    expect(shown).toContain(RISKS.unsavedDisk)
    expect(said).toMatch(/Start broker 1.*Start broker 2/)
    expect(night.writes).toEqual([])
  })

  test.each([
    ['clean', /^(?!.*Stop).*Start broker 2.*Start broker 1/, 0],
    ['kill', /Start broker 2.*Save.*Stop broker 2 again.*Start broker 1.*Start broker 2.*Replay/, 8],
  ])('one approval covers a last leader whose stop was a %s', async (stopped, steps, moved) => {
    const [topic] = INTACT.topics
    const logs = { 1: log(5000), 2: { ...log(5008), highWatermark: 5000 }, 3: log(1000) }
    const { night, forms, said, shown } = await withoutPaths({
      ...INTACT,
      brokers: INTACT.brokers.map((broker) => (broker.id === 2 ? { ...broker, stopped } : broker)),
      topics: [{ ...topic, partitions: [{ ...topic!.partitions[1], partition: 0, logs }] }],
    })
    expect(forms).toHaveLength(1)
    expect(shown).toMatch(/Steps if broker 2 did not stop cleanly.*Stop broker 2 again/)
    expect(said).toMatch(steps)
    expect(await totalsOf(night)).toEqual({ cut: moved, saved: moved, produced: moved })
  })

  test('a path that is refused is asked for again, with what was typed', async () => {
    const night = await played(INTACT)
    const refused: unknown[] = []
    await night.auto({
      ...person(async () => 'no').operator,
      async ask(questions) {
        refused.push(questions.map((question) => question.refused))
        return questions.map(({ subject, refused }) => ({
          disks: 'intact',
          paths: subject === 'Broker 2' && refused === null ? ['/no/such/disk'] : [],
        }))
      },
    })
    const reply = { disks: 'intact', paths: ['/no/such/disk'] }
    expect(refused.slice(0, 2)).toEqual([
      [null, null],
      [{ reply, problem: expect.stringContaining('no such directory') }],
    ])
  })

  test('nothing is saved or sent before the dry run is confirmed', async () => {
    const night = await played(loadNamedScenario('save-first'))
    const { turn, said } = await night.auto(person(async () => 'no').operator)
    expect(turn).toBe('decision')
    expect(said).not.toContain('Saved')
    expect(night.writes).toEqual([])
  })

  test('the operator can decline the dry run for single steps', async () => {
    const night = await played(loadNamedScenario('save-first'))
    const { operator, phrases } = person(async ({ kind }) => (kind === 'dryRun' ? 'skip' : 'yes'))
    expect((await night.auto(operator)).turn).toBe('next')
    expect(phrases().map((phrase) => phrase.split(' ')[0])).toEqual(['recover', 'elect', 'replay'])
  })
})

describe('an approval', () => {
  test('runs the whole path, and the totals of its dry run come true', async () => {
    const night = await played(loadNamedScenario('save-first'))
    const { asked, operator } = person()
    expect((await night.auto(operator)).turn).toBe('next')
    const [request, ...others] = asked.filter((one) => one.kind === 'dryRun' || one.kind !== 'step' || one.changes)
    expect(others).toEqual([])
    const { truncated, savedBySteps } = request?.kind === 'dryRun' ? request.dryRun.totals : expect.unreachable()
    expect(truncated).toBeGreaterThan(0)
    expect(await totalsOf(night)).toEqual({ cut: truncated, saved: savedBySteps, produced: truncated })
  })

  test('does not reach a leader that it did not show', async () => {
    const night = await played(loadNamedScenario('longest-is-not-best'))
    await night.run('declare', '--broker', '3', '--disks', 'gone')
    const { asked, operator } = person(async (request) => {
      if (request.kind !== 'dryRun') return 'yes'
      if (request.beyond !== null) return 'no'
      await night.simulator.apply({ brokerDown: 2 })
      await night.run('declare', '--broker', '2', '--disks', 'gone')
      return 'yes'
    })
    expect((await night.auto(operator)).turn).toBe('decision')
    expect(asked.at(-1)).toMatchObject({
      beyond: expect.stringMatching(/^Elect broker 1 .*has changed since the dry run/),
    })
    expect(night.writes).toEqual([])
  })

  test('starts a broker once: one that fails again is asked about', async () => {
    const night = await played(INTACT)
    const { asked, operator } = person(async (request) => ('beyond' in request && request.beyond ? 'no' : 'yes'))
    const starts: (number | null)[] = []
    const { turn } = await night.auto({
      ...operator,
      ask: async (questions) => questions.map(() => ({ disks: 'intact', paths: [] })),
      async onHost({ broker }) {
        await night.simulator.apply({ brokerUp: broker! })
        if (starts.push(broker) === 2) await night.simulator.apply({ brokerDown: starts[0]! })
      },
    })
    expect([turn, starts]).toEqual(['decision', [1, 2]])
    expect(asked.at(-1)).toMatchObject({ beyond: expect.stringMatching(/^Start broker 1/) })
  })

  test("shows the profile's commands, and still asks before the start that follows a repair", async () => {
    const night = await played(loadNamedScenario('failed-directory'))
    const [script, ran] = [join(night.folder, 'host.sh'), join(night.folder, 'host.log')]
    await writeFile(script, `echo "$@" >> ${ran}`)
    const commands = ['stop', 'start'].flatMap((name) => [`--repair-${name}`, `sh ${script} ${name} {broker}`])
    await night.run('profiles', 'add', 'night', ...commands)
    const { asked, operator } = person(async (request) =>
      'step' in request && request.step.kind === 'start' ? 'no' : 'yes',
    )
    const running = night.auto({ ...operator, onHost: undefined } as unknown as Operator, 'night')
    await expect.poll(() => readFile(ran, 'utf8').catch(() => '')).toBe('stop 1\n')
    await night.simulator.apply({ brokerDown: 1 })
    expect((await running).turn).toBe('decision')
    const shown = asked.flatMap((request) => (request.kind === 'dryRun' ? [...request.onHosts.values()] : []))
    expect(shown).toContainEqual(expect.objectContaining({ name: 'stop', argv: ['sh', script, 'stop', '1'] }))
    expect(asked.at(-1)).toMatchObject({ kind: 'step', phrase: null, changes: true })
    expect(await readFile(ran, 'utf8')).toBe('stop 1\n')
  })
})

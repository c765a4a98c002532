import { readFile } from 'node:fs/promises'
import { describe, expect, test } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { scenariosWithBrokers } from '../../simulator/named-scenarios.js'
import { ACCEPT_ALL, ownFolder, simulators } from '../harness.js'
import { runInProcess } from '../in-process.js'

const simulated = simulators()
const own = ownFolder()

interface Step {
  readonly kind: string
  readonly state: string
  readonly title: string
  readonly reason: string
}

/** A simulated cluster with an id of its own, so that it has an incident record of its own. */
async function started(name: string, suffix: string) {
  const { events: _, ...scenario } = loadNamedScenario(name)
  const { server } = await simulated({ ...scenario, clusterId: `SIMULATED-${name}-${suffix}` })
  const run = (...words: readonly string[]) => runInProcess(['kafka-recovery', ...words, ...server])
  const steps = async (): Promise<Step[]> =>
    JSON.parse((await run('status', '--json')).stdout).steps.filter(({ state }: Step) => state !== 'done')
  return { server, run, steps }
}

/** The danger and the next step, on one line. */
const closing = (text: string): string => /^(?:DANGER|DO NOW) .*?:$/ms.exec(text)?.[0].replace(/\s+/g, ' ') ?? ''

// Each read of slow-and-silent waits for its timeouts.
const NAMES = scenariosWithBrokers().flatMap(({ name }) => (name === 'slow-and-silent' ? [] : [name]))

test.each(NAMES)('every command gives the first step of status: %s', async (name) => {
  const { server, run, steps } = await started(name, 'same')
  const file = own.path(`${name}.json`)
  const texts = [
    await run('plan', '--all-offline-partitions', '--output', file),
    await run('elect', '--plan', file, '--dry-run'),
    await run('replicas', '--all-offline-partitions'),
    await run('check'),
    await runInProcess([
      'kafka-unclean-recovery',
      '--all-offline-partitions',
      '--automated-recovery',
      '--dry-run',
      ...server,
    ]),
  ].map(({ stdout }) => closing(stdout))
  const expected = closing((await run('status')).stdout)
  expect(expected).toContain((await steps())[0]?.title ?? '')
  expect(texts).toEqual(texts.map(() => expected))

  const elected = await run('elect', '--plan', file, '--yes', ...ACCEPT_ALL)
  const [next] = await steps()
  expect(elected.stdout.replace(/\s+/g, ' ')).toContain(next ? `DO NOW ${next.title}` : 'No recovery step is left.')
})

describe('a salvage outside the steps', () => {
  async function diverged(id: string) {
    const text = await readFile(new URL('../../cases/scenarios/longer-log-older-epoch.json', import.meta.url), 'utf8')
    const { server } = await simulated({ ...JSON.parse(text), clusterId: `SIMULATED-${id}` })
    const run = (...words: readonly string[]) => runInProcess(['kafka-recovery', ...words, ...server])
    const steps = async (): Promise<Step[]> => JSON.parse((await run('status', '--json')).stdout).steps
    const [plan, folder] = [own.path(`${id}.json`), own.path(id)]
    await run('plan', '--all-offline-partitions', '--output', plan, ...ACCEPT_ALL)
    return { run, steps, plan, folder }
  }
  const savesCut = ({ kind, reason }: Step): boolean => kind === 'save' && reason.includes('The logs differ by')

  test('by salvage take is not asked for again', async () => {
    const { run, steps, plan, folder } = await diverged('take')
    const before = (await steps()).filter(savesCut)
    expect(before).toHaveLength(1)
    await run('salvage', 'take', '--plan', plan, '--output', folder)
    expect((await steps()).filter(savesCut)).toEqual([])
  })

  test('by elect is replayed by a step', async () => {
    const { run, steps, plan, folder } = await diverged('elect')
    await run('elect', '--plan', plan, '--salvage', folder, '--yes', ...ACCEPT_ALL)
    expect(await steps()).toContainEqual(
      expect.objectContaining({ kind: 'produce', title: 'Replay the saved records of orders-0.' }),
    )
  })
})

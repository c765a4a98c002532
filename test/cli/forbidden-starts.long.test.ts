import { readFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { reasonWithNextStep } from '../../src/assessment/plan/plan.js'
import { statusToJson } from '../../src/cli/json/status-json.js'
import { NOTHING_REMEMBERED, type RememberedFacts } from '../../src/incident/detectors/remembered.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { shownConsole } from '../console/shown-console.js'
import { memoryStore } from '../memory-store.js'
import { planRecovery, readStatus } from '../read-status.js'
import { electedBeforeStart, openSteps } from '../real-brokers/harness/open-steps.js'
import { OPTIONS } from '../recovery/watch/watched-night.js'
import { press } from '../terminal/harness/operate.js'
import { connectTo, documentOf, ownFolder, recovery, simulators } from './harness.js'
import { played } from './played.js'

// Broker 6 of night-shift has an empty log of ledger-0. Once it is stopped, only the memory knows that its start wipes.

const folder = ownFolder()
const simulated = simulators()
const { events: _, ...night } = loadNamedScenario('night-shift')

/** The brokers that a text says to start. */
function advisedStarts(text: string): number[] {
  const phrases = text
    .replace(/\s+/g, ' ')
    .matchAll(/(?<!not )\b(?:re)?start (?:brokers? )?(\d+(?:(?:, | and )\d+)*)/gi)
  return [...new Set([...phrases].flatMap(([, ids = '']) => ids.split(/\D+/).map(Number)))].sort()
}

test('no command advises the start of a broker that was seen empty, until that is safe', async () => {
  const { simulator, server } = await simulated(night)
  const run = (...args: readonly string[]) => recovery(...args, ...server)
  const electedFirst = async () => electedBeforeStart(await openSteps(server), 6)
  // Also records which partitions each directory holds.
  await run('log-dirs')
  await simulator.apply({ brokerDown: 6 })

  expect(await electedFirst()).toContain('ledger-0')
  const plan = folder.path('plan.json')
  for (const args of [
    ['plan', '--all-offline-partitions', '--all', '--output', plan],
    ['elect', '--plan', plan, '--dry-run'],
  ]) {
    const { stdout, stderr } = await run(...args)
    expect(stdout, args.join(' ')).toMatch(/^DO NOW /m)
    expect(advisedStarts(stdout + stderr), args.join(' ')).not.toContain(6)
  }
  const { stdout: path } = await run('status', '--all')
  expect(path).toMatch(/Start broker 1[. ].*Start broker 6[. ]/s)
  expect(path).toMatch(/Elect broker 4 for ledger-0\..*Start broker 6[. ]/s)
  const { skipped } = documentOf(await run('plan', 'clickstream-5', '--json'))
  expect(skipped).toMatchObject([{ reason: expect.stringMatching(/: follow the steps of kafka-recovery status$/) }])
  expect(advisedStarts(await readFile(plan, 'utf8'))).not.toContain(6)
  for (const path of ['/data/a', '/data/b']) {
    for (const method of ['keep', 'replace']) {
      const { stdout } = await run('repair', '--broker', '6', '--log-dir', path, '--method', method)
      expect.soft(stdout, `${path} ${method}`).toMatch(/Elect broker 4 for ledger-0\..*Start broker 6[. ]/s)
      expect.soft(stdout, `${path} ${method}`).not.toContain('start it with its original disks')
    }
  }

  expect((await run('elect', '--leader', 'ledger-0=4', '--yes')).exit).toBe(0)
  expect(await electedFirst()).not.toContain('ledger-0')
})

test('no screen advises the start of a broker that was seen empty', async () => {
  const cluster = await played(night)
  const screen = await shownConsole(cluster, { columns: 200, rows: 60 })
  await cluster.simulator.apply({ brokerDown: 6 })
  await screen.waitFor(/Do NOT start brokers [\d, ]+ and 6 yet/)
  expect(advisedStarts(screen.text())).not.toContain(6)
  await press(screen, '4jjjjj', 'Not yet: Start broker 6')
  const ids = screen.model.current().steps.assessment?.steps.map(({ id }) => id) ?? []
  expect(ids).toContain('elect')
  expect(ids.indexOf('start-6')).toBeGreaterThan(ids.indexOf('elect'))
})

test('status --json says to save an unread disk before its broker starts, and a plan advises no start', async () => {
  const { simulator } = await simulated(night)
  await simulator.apply({ brokerDown: 6 })
  const cluster = await connectTo([simulator])
  const { snapshot } = await readStatus(cluster, 10_000)
  const partitions = snapshot.partitions
    .filter(({ leader, replicas }) => leader !== null && replicas.includes(2))
    .map((state) => ({ ...state, leaderEpoch: state.leaderEpoch - 1 }))
  const memory = memoryStore<RememberedFacts>({
    ...NOTHING_REMEMBERED,
    unreadDisks: [{ broker: 2, report: null, partitions }],
  })

  const status = await readStatus(cluster, 10_000, memory)
  const { unreadDisks } = statusToJson(status.assessment, null, [])
  expect(unreadDisks).toMatchObject([{ broker: 2 }])
  const { plan } = await planRecovery(cluster, { kind: 'allOffline' }, { ...OPTIONS, memory })
  expect(plan.skipped).not.toEqual([])
  expect(plan.skipped.flatMap((skipped) => advisedStarts(reasonWithNextStep(skipped)))).toEqual([])
})

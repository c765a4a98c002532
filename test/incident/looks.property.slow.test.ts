import { rmSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { withSession } from '../../src/cli/tasks/session.js'
import { watchCluster } from '../../src/kafka/cluster/watcher.js'
import { monotonicTimers } from '../../src/lib/clock.js'
import { contentsOf } from '../cli/harness.js'
import { contextOf } from '../cli/in-process.js'
import { ACCEPT, logTo, type OnePartition, onePartition, RECOVER } from '../cli/one-partition.js'
import { watchedUntil, watchOn } from '../console/steps-on.js'
import { runs } from '../runs.js'

type Act = (night: OnePartition) => Promise<unknown>

const command =
  (...args: string[]): Act =>
  async ({ run }) =>
    (await run(...args)).exit
const gone = command('declare', '--broker', '3', '--disks', 'gone')
const save = command(...RECOVER, '--step', 'save')
const elect = command(...RECOVER, '--step', 'elect')
const removeSalvages: Act = async ({ folder }) => rmSync(join(folder, 'home', 'salvages'), { recursive: true })
const returnOfLeader: Act = async ({ simulator }) => {
  await simulator.apply({ brokerUp: 3 })
  await expect.poll(() => contentsOf(simulator)[0]?.isr.length).toBe(3)
}

/** Each story begins by reading the logs, so that a look brings no fact that the run without it lacks. */
const STORIES: Readonly<Record<string, readonly Act[]>> = {
  'a recovery by steps': [gone, save, elect],
  'a leader that returns before the save': [command('status'), returnOfLeader],
  'a leader that returns after the save': [save, returnOfLeader],
  'a lost salvage': [gone, save, elect, removeSalvages],
  'a skipped replay': [gone, command(...RECOVER, '--skip-replay', 't')],
  'an election by hand': [gone, command('elect', '--leader', 't-0=1', '--yes', ...ACCEPT)],
}
const LOOKS = [
  ['status'],
  ['recover', '--dry-run'],
  ['replicas', 't-0'],
  ['plan', 't-0'],
  ['incident', 'show'],
  ['console'],
]

/** Lets the console's watcher assess the cluster and record what it sees, in the state folder of the commands. */
function openConsole({ server }: OnePartition): Promise<void> {
  return withSession(contextOf('kafka-recovery', false, [], []), { bootstrapServer: server[1]! }, async (session) => {
    const { cluster } = (await session.read()).connected!
    const watcher = watchCluster(cluster, { refreshMs: 200, fullReadMs: 500, clock: monotonicTimers })
    const live = watchOn({ cluster, watcher, ports: session.ports })
    await watchedUntil(live)
    await live.stop()
    watcher.stop()
  })
}

async function resultOf(story: readonly Act[], tail: number, looks: readonly (readonly string[])[][]) {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const night = await onePartition({ 1: logTo(100 + tail), 2: newer, 3: newer })
  const exits = []
  for (const [index, act] of [...story, command(...RECOVER), command(...RECOVER)].entries()) {
    // Before the first reading, `incident show` has nothing to show, and says so.
    const isTooEarly = ({ message }: Error) =>
      expect([index, message]).toEqual([0, expect.stringMatching(/^no incident/)])
    for (const look of looks[index] ?? [])
      await (look[0] === 'console' ? openConsole(night) : night.run(...look).catch(isTooEarly))
    exits.push(await act(night))
  }
  const { outcome, partitions, totals } = await night.json('incident', 'show')
  expect((await night.json('status')).incidents).toMatchObject(outcome === 'recovered' ? [] : [{ outcome, partitions }])
  expect((await night.json('recover', '--dry-run')).totals).toEqual({ ...totals, partitions })
  return { exits, outcome, cut: totals.cut, saved: totals.saved, produced: totals.produced }
}

test.each(Object.entries(STORIES))('looks change no exit code and no figure of %s', (_, story) => {
  const looks = fc.array(fc.shuffledSubarray(LOOKS, { maxLength: 2 }), { minLength: 6, maxLength: 6 })
  const property = fc.property(fc.integer({ min: 1, max: 40 }), looks, async (tail, some) => {
    const alone = await resultOf(story, tail, [])
    expect(alone.cut).toBeGreaterThan(0)
    expect(await resultOf(story, tail, some)).toEqual(alone)
  })
  return fc.assert(property, { numRuns: runs(6), endOnFailure: true })
})

import { expect, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { slowly, startNight } from './night.js'
import { electing, expectAllElected, undisturbed } from './survive.js'

// Proves, with real processes on the simulator: on one machine one of two writes at most, and the other names what holds it; so it is where some start at
// the same instant. Every interleaving: two-instances.property.test.ts. From two machines, what the other has done is found and reported, and every order is as before in the end.

const folder = ownFolder()
const PARTITIONS = 60
const TIMES = 10

/** Each result once. */
function resultsIn(stdout: string): string[] {
  const { outcome }: { readonly outcome: readonly { readonly result: string }[] } = JSON.parse(stdout)
  return [...new Set(outcome.map(({ result }) => result))]
}

test('on one machine, the first one at work: elect and restore are refused and name it, reading goes on; once it was killed, restore is named', async () => {
  const plan = folder.path('one-machine.json')
  await undisturbed(PARTITIONS, plan)
  const elect = [...electing(plan), '--json']
  await using night = await startNight(PARTITIONS)
  const { home } = night
  const before = night.orders()
  // Before its elections: later the others would find nothing to elect.
  slowly(night, 600_000, 'AlterPartitionReassignments')
  const first = home.start(elect)
  await expect.poll(() => night.writes.at(-1)?.api).toBe('AlterPartitionReassignments')
  const sent = night.writes.length

  const holder = new RegExp(
    `another kafka-recovery \\(process ${first.child.pid}\\) is changing this cluster now: .*${home.journals}/.*journal`,
  )
  const second = await home.run(elect)
  expect([second.exit, JSON.parse(second.stdout).error.message]).toEqual([4, expect.stringMatching(holder)])
  const status = await home.run(['status'])
  expect(status.exit).toBe(0)
  expect(status.stderr).not.toContain('unfinished')
  // What a living process has changed is its own to restore.
  expect((await home.run(['restore', '--yes', '--json'])).stdout).toContain('"restored":[]')
  expect(night.writes).toHaveLength(sent)
  expect(night.orders()).not.toEqual(before)

  first.child.kill('SIGKILL')
  await first
  night.simulator.clearFaults()
  const third = await home.run(elect)
  expect([third.exit, third.stderr]).toEqual([4, expect.stringContaining('kafka-recovery restore')])
  expect((await home.run(['restore', '--yes'], { clockAheadMs: 80_000 })).exit).toBe(0)
  expect(night.orders()).toEqual(before)
  expect((await home.run(elect)).exit).toBe(0)
  expectAllElected(night, before)
}, 240_000)

test('three at the same instant, ten times: one at most writes, the others are refused with nothing sent', async () => {
  const plan = folder.path('plan.json')
  await undisturbed(PARTITIONS, plan)
  const elect = [...electing(plan), '--json']
  const wrote: number[] = []
  for (let time = 0; time < TIMES; time += 1) {
    await using night = await startNight(PARTITIONS)
    const before = night.orders()
    // The first one is still at work when the last one comes.
    slowly(night, 3_000)
    const all = await Promise.all([1, 2, 3].map(() => night.home.start(elect)))
    for (const { exit, stdout } of all) {
      if (exit === 4) expect(JSON.parse(stdout).error.message).toMatch(/another kafka-recovery \(process \d+\)/)
    }
    // On a busy machine one may come when the first is done: it finds that all have a leader, and sends nothing. One that reads the states before and the logs
    // after that election could not read the logs: an alarm is active for the replicas until it is read again, and it skips them all.
    const results = all.flatMap(({ exit, stdout }) => (exit === 4 ? [] : [resultsIn(stdout)]))
    for (const one of results) {
      const seen = JSON.stringify(all.map(({ exit, stdout, stderr }) => [exit, stdout.slice(0, 900), stderr]))
      expect([['elected'], ['alreadyHasLeader'], ['skipped']], seen).toContainEqual(one)
    }
    const elected = results.filter(([result]) => result === 'elected').length
    wrote.push(elected)
    expect(elected).toBeLessThanOrEqual(1)
    expect(night.writes.filter(({ api }) => api === 'ElectLeaders')).toHaveLength(elected)
    expect(night.orders()).toEqual(before)
    // Anyone who gave way stands in no one's way.
    night.simulator.clearFaults()
    expect((await night.home.run(elect)).exit).toBe(0)
    expectAllElected(night, before)
  }
  process.stdout.write(`of three at once, so many wrote: ${wrote.join(', ')}\n`)
}, 600_000)

test('from two machines at once: neither overwrites the order of the other, what is not elected is reported, and all orders are as before', async () => {
  const plan = folder.path('two-machines.json')
  await undisturbed(PARTITIONS, plan)
  await using night = await startNight(PARTITIONS)
  const before = night.orders()
  const other = night.otherHome('other')
  slowly(night, 2_000)
  const first = night.home.start([...electing(plan), '--json'])
  await expect.poll(() => night.writes.length).toBeGreaterThan(0)
  const second = other.start([...electing(plan), '--json'])
  for (const { exit, stdout, stderr } of await Promise.all([first, second])) {
    expect([0, 1]).toContain(exit)
    const { outcome } = JSON.parse(stdout)
    expect(outcome).toHaveLength(PARTITIONS)
    for (const { result, error } of outcome) {
      // Elected by either, or left alone because somebody else had re-ordered it: then it says so.
      if (result === 'elected' || result === 'alreadyHasLeader') continue
      expect(`${result}: ${error}`).toMatch(/^stale: .*someone else has re-ordered it/)
      expect(stderr).toContain('someone else')
    }
  }
  expectAllElected(night, before)
  for (const home of [night.home, other]) {
    const status = await home.run(['status'])
    expect([status.exit, status.stderr]).toEqual([0, expect.not.stringContaining('unfinished')])
  }
}, 240_000)

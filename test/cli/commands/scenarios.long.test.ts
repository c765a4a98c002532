import { describe, expect, test } from 'vitest'
import { listNamedScenarios } from '../../../src/simulator/scenarios/named.js'
import { documentOf, ownFolder, recovery } from '../harness.js'
import { unwrapped } from '../played.js'
import { expectOneScreenThroughout } from './status-screen.js'

ownFolder()

/** What each demo has to show, in this order, to teach its lesson. */
const LESSONS: Readonly<Record<string, RegExp>> = {
  'night-shift':
    /Stop broker 6\..* Save .*Elect broker 4 for ledger-0.*Start broker 6.*Elect broker 2 for __consumer_offsets-3(?!.*Not replayed)/,
  'longest-is-not-best': /Done: Save up to 500 .*Elect broker 2 for orders-0.*Replayed 500 records/,
  'save-first': /Save .*Elect .*Replayed 601 records/,
  'keep-offsets':
    /Stop broker 1 for the copy.*Copied 2 logs.*Elect broker 1 .*Truncated 40 offsets in 1 partition Saved all 40/,
  'all-brokers-down':
    /comes from the controllers.*Start broker 2\..*Elect broker 2 .*Start broker 3 with its empty disks/,
  'will-not-start': /^(?!.*(Declare|: Elect)).*The disks of broker 1 .*have faults.*Made 2 changes.*Start broker 1\./,
  blackout: /Start node 1 as a controller only.*Start node 3 as a controller only.*Start broker 1, by restarting/,
  'lost-quorum': /^(?!.*Stop broker).*Saved 3 copies .*rebuilt the quorum on node 101.*Start controller 103/,
  'wait-for-the-return': /^(?!.*: Elect).*Start broker 1\./,
  'emptied-leader': /Stop broker 1\..*Elect .*Start broker 1.*Broker 4 holds no replica/,
  'failing-directory': /fails now.*Elect broker 2 for clicks-0.*Start broker 1 with an empty disk at \/data\/b/,
  'failed-directory': /^(?!.*: Elect).*Start broker 1 with \/data\/b repaired/,
  'nobody-can-serve': /Elect .*Save from the disk of broker 2.*back empty.*Replayed 1,610 records/,
  'slow-and-silent': /^(?=.*! A running replica could not be read).*Wait for broker 3 .*Elect broker 2 /,
  designated: /^(?!.*: Stop).*Elect broker 2 .*ledger-0/,
}

function expectNarrow(printed: string): void {
  expect(printed.split('\n').filter(({ length }) => length > 80)).toEqual([])
}

describe.each(listNamedScenarios().map(({ name }) => name))('%s', (name) => {
  test('the demo teaches its lesson, and ends with every partition led', async () => {
    const ran = await recovery('demo', '--scenario', name, '--json')
    expect(documentOf(ran).statusAfter.offlinePartitions, ran.stderr).toEqual([])
    expect(unwrapped(ran.stderr)).toMatch(LESSONS[name] ?? /a lesson for this scenario/)
    expect(ran.exit).toBe(0)
    expectNarrow(ran.stderr)
  })

  test('status fits one screen at every step', () =>
    expectOneScreenThroughout(name, ...(name === 'slow-and-silent' ? ['--request-timeout-ms', '5000'] : [])))
})

test('the default demo takes one command to a healthy cluster', async () => {
  const { exit, stdout, stderr } = await recovery('demo')
  expect(exit).toBe(0)
  expect(stdout).toMatch(/^SIMULATED-night-shift/)
  expect(stdout).toContain('No step is left. All 74 partitions have a leader.')
  expect(stdout).toMatch(/Truncated +at least ([\d,]+) offsets in 6 partitions\s+Saved +all \1/)
  expect(stdout).not.toContain('never read')
  expect(`${stdout}${stderr}`.trimEnd().split('\n').length).toBeLessThanOrEqual(60)
  expectNarrow(`${stdout}${stderr}`)
})

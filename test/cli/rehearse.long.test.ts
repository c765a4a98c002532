import { existsSync, readdirSync } from 'node:fs'
import { expect, it } from 'vitest'
import { contentsOf, documentOf, ownFolder, recovery, simulators, WRITES } from './harness.js'

const folder = ownFolder()
const simulated = simulators()

const filesBelow = (path: string) => (existsSync(path) ? readdirSync(path, { recursive: true }).map(String).sort() : [])

it('elect --rehearse reports an election, sends nothing that writes, and leaves no file', async () => {
  const { server, requests, simulator } = await simulated('three-lags')
  const before = contentsOf(simulator)
  const file = folder.path('plan.json')
  const planned = await recovery('plan', '--all-offline-partitions', '--output', file, ...server, '--json')
  const files = filesBelow(folder.path('home'))

  const ran = await recovery('elect', '--plan', file, '--rehearse', '--read-only', ...server, '--json')
  expect(ran.exit, ran.stderr).toBe(0)
  const { rehearsal, outcome, after } = documentOf(ran)
  const leaders = documentOf(planned).partitions.map((one: { designatedLeader: number }) => one.designatedLeader)
  expect(rehearsal).toBe(true)
  expect(outcome.map((one: { leader: number }) => one.leader)).toEqual(leaders)
  expect(after.flatMap((one: { differences: unknown[] }) => one.differences)).toEqual([])

  const text = await recovery('elect', '--plan', file, '--rehearse', ...server)
  const lines = text.stdout.trim().split('\n')
  expect([lines[0], lines.at(-1)]).toEqual([expect.stringMatching(/^DRY RUN/), expect.stringMatching(/^DRY RUN/)])

  const then = ['--then', 'stop 2', '--then', 'start 2 empty']
  const further = documentOf(await recovery('elect', '--plan', file, '--rehearse', ...then, ...server, '--json'))
  expect(further.changes.map((one: { change: string }) => one.change)).toEqual(['stop 2', 'start 2 empty'])
  const alone = await recovery('elect', '--plan', file, '--then', 'stop 2', ...server)
  expect([alone.exit, alone.stderr]).toEqual([2, expect.stringContaining('--then goes with --rehearse')])

  expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  expect(contentsOf(simulator)).toEqual(before)
  expect(filesBelow(folder.path('home'))).toEqual(files)
})

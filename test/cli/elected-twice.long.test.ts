import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { batch } from '../salvage/made-salvage.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, simulators } from './harness.js'

const folder = ownFolder()
const simulated = simulators()
const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

test('a disk counts as saved only against the last election of its partition', async () => {
  const clusterId = 'SIMULATED-elected-twice'
  const logs = { 1: log(10), 2: log(8), 3: log(5) }
  const partition = { partition: 0, assignment: [1, 2, 3], leader: -1, leaderEpoch: 1, isr: [], elr: [1], logs }
  const { simulator, server } = await simulated({
    clusterId,
    brokers: [1, 2, 3, 4].map((id) => ({ id, state: id % 2 === 0 ? 'up' : 'down', logDirs: ['/d'] })),
    topics: [{ name: 't', partitions: [partition] }],
  })
  const elect = async (leader: number) => {
    const ran = await recovery('elect', '--leader', `t-0=${leader}`, '--yes', ...ACCEPT_ALL, ...server)
    expect(ran.exit, ran.stderr).toBe(0)
    return /report: (\S+)$/m.exec(ran.stderr)![1]!
  }
  const first = await elect(2)
  await simulator.apply({ brokerDown: 2 })
  await simulator.apply({ brokerUp: 3 })
  const second = await elect(3)

  const disk = folder.path('disk')
  mkdirSync(join(disk, 't-0'), { recursive: true })
  writeFileSync(join(disk, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=1\n`)
  const batches = Array.from({ length: 10 }, (_, offset) => batch([offset], { leaderEpoch: 0 }))
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches))
  const found = folder.path('found')
  const take = (report: string) => recovery('salvage', 'take', '--log-dir', disk, '--report', report, '--output', found)
  const unread = async () => documentOf(await recovery('status', '--json', ...server)).unreadDisks

  const outdated = await take(first)
  expect(await unread()).toMatchObject([{ broker: 1, report: second }, { broker: 2 }])
  expect(outdated).toMatchObject({ exit: 1, stderr: expect.stringContaining(second) })
  // A folder that was produced takes no earlier records afterwards.
  expect(outdated.stdout).not.toContain('produce')

  // What the report says counts, not where it is.
  copyFileSync(second, folder.path('copy.json'))
  const whole = await take(folder.path('copy.json'))
  expect(whole.exit, whole.stderr).toBe(0)
  expect(await unread()).toMatchObject([{ broker: 2 }])
  const { records } = documentOf(await recovery('salvage', 'show', found, '--json'))
  expect(records).toMatchObject([5, 6, 7, 8, 9].map((offset) => ({ offset })))

  // The leader of the first election lost nothing by it, but it does by the second.
  writeFileSync(join(disk, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=2\n`)
  expect(await take(first)).toMatchObject({ exit: 1, stderr: expect.stringContaining('t-0: otherElection') })
  expect(await unread()).toMatchObject([{ broker: 2 }])

  // As a copy that failed leaves it, or the new disk of that broker.
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), '')
  expect(await take(second)).toMatchObject({ exit: 1, stderr: expect.stringContaining('t-0: emptyLog') })
  expect(await unread()).toMatchObject([{ broker: 2 }])
})

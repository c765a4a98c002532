import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo } from '../../cli/one-partition.js'
import { played, unwrapped } from '../../cli/played.js'
import { temporaryFolder } from '../../kafka/config/command-configs.js'

test.each([
  ['is repeated with access to the host', true, 40],
  ['has an unknown end without it', false, 0],
])('a deletion within epoch 0 that a kill has undone %s', async (_, hasHost, start) => {
  const host = temporaryFolder()
  const [logDir, settings] = [join(host, 'data'), join(host, 'server.properties')]
  const logs = { 1: logTo(50, { 0: 0 }, { logDir }), 2: logTo(20, { 0: 0 }, { logDir }) }
  const brokers = [{ id: 1 }, { id: 2, state: 'down' }].map((broker) => ({ ...broker, logDirs: [logDir] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: 1, leaderEpoch: 0, isr: [1], logs }]
  const { simulator, run } = await played({ clusterId: 'SIMULATED-x', brokers, topics: [{ name: 't', partitions }] })
  await simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset: 40 } })
  await simulator.apply({ brokerDown: { broker: 1, kill: true } })
  await simulator.apply({ brokerUp: 1 })
  await simulator.writeDisk(1, logDir, logDir)
  writeFileSync(settings, `process.roles=broker\nnode.id=1\nlog.dirs=${logDir}\n`)
  const access = hasHost ? ['--host-prefix', 'env', '--server-properties', settings] : []
  const { stdout } = await run(
    'recover',
    '--disks',
    '2=gone',
    '--yes',
    '--accept',
    'unprovenDeletion,betterMissing',
    ...access,
  )
  expect(simulator.inspect().partition('t', 0)?.logs.get(1)?.logStartOffset, stdout).toBe(start)
  expect(unwrapped(stdout).includes('below an unknown offset'), stdout).toBe(!hasHost)
})

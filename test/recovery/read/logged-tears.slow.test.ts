import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { onHosts } from '../../hosts/on-hosts.js'

const TODAY = new Date().toISOString().slice(0, 10)
const line = (offset: number, day = TODAY) =>
  `\0\0\n[${day} 03:12:00,000] WARN [LogLoader partition=orders-0, dir=/b] Corruption found in segment 0, truncating to offset ${offset} (kafka.log.LogLoader)\n`

const DOUBT = /orders-0 may have lost records: the log on broker \d is torn/

/** Broker 1 has stopped cleanly as the last leader, with all records. Epoch 2 began at offset 45. */
function outage() {
  const log = (logDir: string) => ({
    logDir,
    logStartOffset: 0,
    logEndOffset: 90,
    epochs: [
      [0, 0],
      [2, 45],
    ],
  })
  const partition = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 3, isr: [1] }
  return onHosts({
    clusterId: 'SIMULATED-hosts',
    brokers: [
      { id: 1, state: 'down', logDirs: ['/a', '/b'] },
      { id: 2, logDirs: ['/a'] },
    ],
    topics: [{ name: 'orders', partitions: [{ ...partition, logs: { 1: log('/b'), 2: log('/a') } }] }],
  })
}

test.each([
  ['led from there', 1, 'server.log', line(45), true],
  ['has taken no record since', 1, 'server.log', line(90), true],
  ['has rotated its server log since', 1, `server.log.${TODAY}-03`, line(45), true],
  ['runs, so that no step looks at it', 2, 'server.log', line(45), true],
  ['has fetched the records again', 1, 'server.log', line(30), false],
  ['did so years ago', 1, 'server.log', line(45, '2019-03-14'), false],
])('a broker that truncated its log at an earlier start, and %s', async (_, broker, file, text, isDoubted) => {
  const { night, run } = await outage()
  const host = join(night.folder, `host-${broker}`)
  mkdirSync(host, { recursive: true })
  if (broker === 2) writeFileSync(join(host, 'server.properties'), 'process.roles=broker\nlog.dirs=/a\n')
  writeFileSync(join(host, file), text)
  await run('recover', '--yes')
  // A start may overwrite the server log, so the look at a stopped broker has to see the line.
  if (broker === 1) writeFileSync(join(host, file), '')
  await night.simulator.apply({ brokerUp: 1 })
  const said = unwrapped((await run('recover', '--yes')).stdout)
  expect(said).toMatch(isDoubted ? DOUBT : /Lost nothing since [\d-]+ [\d:]+ UTC; unknown before that/)
})

import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { lastStartInServerLog } from '../../../src/disks/inspection/server-log.js'
import { HOLDING_META } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { viewAt } from './consumer.js'
import { inMemory } from './environment.js'
import { capture, differences, filtered } from './image.js'
import { BROKER_OWNER, IS_ROOT } from './jvm.js'
import { Operator } from './program.js'
import { SETUPS } from './setups.js'
import { Stand } from './stand.js'
import { format, start, Workload } from './written.js'

const AS_BROKER = `setpriv --reuid=${BROKER_OWNER.uid} --regid=${BROKER_OWNER.gid} --clear-groups`

test.runIf(IS_ROOT).each([
  ['4.4.0-only-two', AS_BROKER],
  ['2.8.2-zookeeper-two', 'env'],
  ['3.6.2-only-one', AS_BROKER],
  ['3.9.2-only-two-separate-link', AS_BROKER],
])("%s keeps what a remedy moves at a volume's root, and its exit on a hold is recognized", async (name, prefix) => {
  const setup = SETUPS.find((one) => one.name === name)!
  const stand = await inMemory(() => Stand.open(setup, false))
  onTestFinished(() => stand.close())
  const [work, dirs] = [new Workload(stand), setup.logDirs.map((dir) => join(stand.root, dir))]
  const filesLike = (pattern: RegExp) => filtered(capture(stand.root, 'node'), (path) => pattern.test(path))
  appendFileSync(stand.properties(1), 'log.segment.delete.delay.ms=50\nbroker.session.timeout.ms=5000\n')
  await format(stand)
  for (const dir of dirs) {
    execFileSync('mount', ['--bind', dir, dir])
    onTestFinished(() => void execFileSync('umount', ['--lazy', dir]))
  }
  await stand.startOthers()
  await start(stand)
  await work.create('orders')
  for (let round = 0; round < 3; round += 1) await work.produce('plain', 'orders', 18)
  await stand.jvm.ask('stop', 'node')
  if (setup.role !== 'only') await stand.untilAlone()

  // Without the remedy, Kafka would recover the first segment, and delete all later ones.
  appendFileSync(join(stand.root, [...filesLike(/orders-0\/0{20}\.log$/).keys()][0]!), Buffer.alloc(4_096))
  for (const dir of dirs) {
    execFileSync('rm', [join(dir, '.kafka_cleanshutdown')])
    writeFileSync(join(dir, 'recovery-point-offset-checkpoint'), Buffer.alloc(30))
    mkdirSync(join(dir, 'lost+found'), { mode: 0o700 })
    writeFileSync(join(dir, 'lost+found', '#12'), 'found by fsck')
  }
  const { isHeld, steps } = await new Operator(stand, null, prefix).recover([])
  expect(isHeld, steps.join('\n')).toBe(false)
  const moved = () => filesLike(/__cluster_metadata-\d{6}\/(#12|remedy-.*(#12|\.log|checkpoint))$/)
  const kept = moved()
  expect(kept.size).toBe(2 * dirs.length + 1)
  for (const stop of ['unclean', 'clean']) {
    await start(stand)
    const { offlineDirs, partitions } = await viewAt(stand.ports.broker)
    expect([offlineDirs, partitions['orders-0']?.names], stop).toEqual([[], [...work.ledger.keys()]])
    await stand.jvm.ask('stop', 'node')
  }
  expect(differences(kept, moved())).toEqual([])

  for (const path of filesLike(/meta\.properties$/).keys()) writeFileSync(join(stand.root, path), HOLDING_META)
  expect(await stand.start()).toBe('exits')
  expect(lastStartInServerLog(stand.serverLog())?.cause).toContain('held it down')
})

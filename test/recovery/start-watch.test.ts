import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type Disks, localDisks } from '../../src/hosts/hosts.js'
import { BrokerStartWatch } from '../../src/recovery/drive/start-watch.js'

const FAILED_START = readFileSync(new URL('../disks/inspection/logs/4.4.0/folder.txt', import.meta.url), 'utf8')
const OLD_ENTRY =
  '[2026-01-01 09:00:00,000] INFO [BrokerServer id=1] Endpoint is now READY (kafka.server.BrokerServer)\n'
const SHUTDOWN = '[2026-01-01 10:00:00,000] INFO App info kafka.server for 1 unregistered (o.a.k.AppInfoParser)\n'

/** A watch that began while the broker's old process still ran. `look` sets the lock, adds to the log, and reads. */
async function restart(hasServerLog: boolean, isFound = () => true) {
  const folder = mkdtempSync(join(tmpdir(), 'start-watch-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const log = join(folder, 'server.log')
  writeFileSync(log, OLD_ENTRY)
  let holder: string | null = 'process 1 (java)'
  const disks = {
    ...localDisks,
    lockHolder: async () => holder,
    processOf: async () => 'broker',
    layoutOf: async () => ({ logDirs: [folder], serverLog: hasServerLog && isFound() ? log : null }),
  } as unknown as Disks
  const watch = new BrokerStartWatch(1, () => disks)
  await watch.begin()
  return async (lock: 'locked' | 'free', logged = '') => {
    holder = lock === 'locked' ? 'process 2 (java)' : null
    appendFileSync(log, logged)
    return (await watch.state())?.kind
  }
}

test.each([true, false])('in a restart, only the exit of the new process is a failure (log: %s)', async (hasLog) => {
  const look = await restart(hasLog)
  expect(await look('locked')).toBe('waiting')
  expect(await look('free', SHUTDOWN)).toBe('waiting')
  expect(await look('free')).toBe('waiting')
  expect(await look('locked')).toBe('waiting')
  expect(await look('free')).toBe('failed')
})

test('the log shows a new process that fails before it takes the lock', async () => {
  const look = await restart(true)
  expect(await look('free', SHUTDOWN)).toBe('waiting')
  expect(await look('free', FAILED_START)).toBe('failed')
})

test('the log shows a failed restart although no look fell between the two processes', async () => {
  const look = await restart(true)
  expect(await look('free', SHUTDOWN + FAILED_START)).toBe('failed')
})

test.each([
  ['a shutdown', SHUTDOWN],
  ['a failed start', FAILED_START],
])('%s is old news in a log that only the new process has led to', async (_, old) => {
  let isFound = false
  const look = await restart(true, () => isFound)
  expect(await look('free', old)).toBe('waiting')
  isFound = true
  expect([await look('free'), await look('free')]).toEqual(['waiting', 'waiting'])
  expect(await look('free', FAILED_START.replaceAll('[20', '[21'))).toBe('failed')
})

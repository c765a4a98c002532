import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Disks } from '../../../../src/hosts/disks.js'
import { localDisks } from '../../../../src/hosts/hosts.js'
import { BrokerStartWatch } from '../../../../src/recovery/drive/nodes/start-watch.js'
import { recorded, unitShowing } from '../../../hosts/supervisors/systemd/recorded-unit.js'

const FAILED_START = readFileSync(new URL('../../../disks/inspection/logs/4.4.0/folder.txt', import.meta.url), 'utf8')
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

const GOOD_START = readFileSync(new URL('../../../disks/inspection/logs/4.4.0/good-start.txt', import.meta.url), 'utf8')

/** A host whose log ends with a crash. `unit` names a recording, and `command` is a script that prints the log "$0". */
function afterCrash(host: { unit?: string; command?: string; isLocked?: boolean }) {
  const folder = mkdtempSync(join(tmpdir(), 'start-watch-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const log = join(folder, 'server.log')
  writeFileSync(log, OLD_ENTRY.replace('READY', 'OLD') + FAILED_START)
  const disks = {
    ...localDisks,
    lockHolder: async () => (host.isLocked ? 'process 1 (java)' : null),
    processOf: async () => 'stopped',
    stateOf: async () => (host.unit === undefined ? null : (await unitShowing(recorded(host.unit))).state),
    layoutOf: async () => ({
      logDirs: [folder],
      serverLog: log,
      logCommand: host.command && ['sh', '-c', host.command, log],
    }),
  } as unknown as Disks
  return { host, log, watch: new BrokerStartWatch(1, () => disks) }
}

test.each([
  [['restarting'], 'has exited. It exited with status 1.'],
  [['start-limit'], 'has exited. It exited with status 1.'],
  [['out-of-memory'], 'was started again. It ran out of memory'],
  [['running', 'start-timeout'], 'its start timed out'],
])('the supervisor shows a process that died without a lock or a log line (%s)', async (units, text) => {
  const { host, watch } = afterCrash({ unit: 'masked' })
  await watch.begin(false)
  for (const unit of units) {
    expect((await watch.state())?.kind).toBe('waiting')
    host.unit = unit
  }
  expect(await watch.state()).toMatchObject({ kind: 'failed', text: expect.stringContaining(text) })
})

test('a process that has not logged yet is not blamed for the previous crash', async () => {
  expect(await afterCrash({ unit: 'restarted' }).watch.state()).toMatchObject({ kind: 'waiting', isRunning: true })
})

test('the end of a start that was under way already is a failure', async () => {
  const { host, log, watch } = afterCrash({ isLocked: true })
  appendFileSync(log, GOOD_START.slice(0, GOOD_START.indexOf('to STARTING') + 12))
  await watch.begin(false)
  host.isLocked = false
  expect((await watch.state())?.kind).toBe('failed')
})

test('the exit in the log of another container is not that of the start which has led to it', async () => {
  const { host, log, watch } = afterCrash({ unit: 'masked', command: `echo '${SHUTDOWN.trim()}'` })
  await watch.begin(false)
  Object.assign(host, { unit: 'running', command: 'cat "$0"' })
  expect([(await watch.state())?.kind, (await watch.state())?.kind]).toEqual(['waiting', 'waiting'])
  appendFileSync(log, FAILED_START.replaceAll('[20', '[21'))
  expect((await watch.state())?.kind).toBe('failed')
})

test('a start that has failed before its log is first read is told with its cause', async () => {
  const { host, watch } = afterCrash({ unit: 'masked', command: 'true' })
  await watch.begin(false)
  Object.assign(host, { unit: 'restarting', command: 'cat "$0"' })
  expect((await watch.state())?.text).toContain('is not in the form of')
})

const LINES = FAILED_START.split('\n').length

test.each([
  ['drops lines', `tail -n ${LINES} "$0"`],
  ['drops bytes', `tail -c ${FAILED_START.length + 9} "$0"`],
  ['changes its heading', 'echo "-- Logs end at $$ --"; cat "$0"'],
  ['adds to stderr', 'grep Endpoint "$0" >&2; cat "$0"'],
  ['fails at first', 'mkdir "$0.seen" 2>&- && exit 1; cat "$0"'],
])('a log command that %s shows only a new crash', async (_, command) => {
  const { log, watch } = afterCrash({ command })
  await watch.begin(false)
  appendFileSync(log, OLD_ENTRY)
  expect((await watch.state())?.kind).toBe('waiting')
  appendFileSync(log, FAILED_START.replaceAll('[20', '[21'))
  expect((await watch.state())?.kind).toBe('failed')
})

import { readFileSync } from 'node:fs'
import { spawn } from '@lydell/node-pty'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { ACCEPT_LOSS, bin, ownFolder, simulators, WRITES } from './harness.js'

// `-` and the limits that a shell sets: these need real pipes and a real terminal.

const folder = ownFolder()
const simulated = simulators()

/** Arguments of bash for a script in which `k` is the program, connected to the cluster. */
function script(text: string, server: readonly string[]): string[] {
  const k = `k() { "${process.execPath}" "${bin('kafka-recovery')}" "$@" ${server.join(' ')}; }`
  return ['-c', `cd "${folder.path('')}"; ${k}; ${text}`]
}

async function shell(
  text: string,
): Promise<{ exit: number | undefined; stdout: string; stderr: string; writes: string[] }> {
  const { server, requests } = await simulated('three-lags')
  const { exitCode, stdout, stderr } = await execa('bash', script(text, server), { reject: false, stdin: 'ignore' })
  return { exit: exitCode, stdout, stderr, writes: requests.filter((api) => WRITES.includes(api)) }
}

const ELECT = `k plan audit-0 --output - | k elect --plan - ${ACCEPT_LOSS.join(' ')}`

test.each([
  `printf '\\tTopic: audit\\tPartition: 0\\tLeader: none\\n' | k replicas - --json`,
  `echo '{"partitions":[{"topic":"audit","partition":0}]}' | k replicas --path-to-json-file - --json`,
])('%s', async (text) => {
  const { exit, stdout } = await shell(text)
  expect(exit).toBe(0)
  expect(JSON.parse(stdout).partitions).toMatchObject([{ topic: 'audit', partition: 0 }])
})

test.each([
  ['k replicas -', /: stdin: names no partition/],
  ['echo { | k elect --plan -', /: stdin: line 2, column 1: not JSON/],
  ['echo security.protocol=none-such | k status --command-config -', /security\.protocol/],
  ['yes | k status --command-config -', /: stdin: is larger than 1\.0 MiB/],
  ['k status --command-config /dev/zero', /: \/dev\/zero is larger than 1\.0 MiB/],
  ['k replicas - < /dev/zero', /: stdin: is larger than 256 MiB.*save it to a file/],
])('%s is refused in one line', async (text, message) => {
  const { exit, stderr } = await shell(text)
  expect([exit, stderr.split('\n')]).toEqual([2, [expect.stringMatching(message)]])
})

test('a piped plan is elected with --yes, and without a terminal not otherwise', async () => {
  expect(await shell(ELECT)).toMatchObject({ exit: 4, writes: [] })
  expect(await shell(`${ELECT} --yes`)).toMatchObject({ exit: 0, writes: expect.arrayContaining(['ElectLeaders']) })
})

test.each([
  [ELECT, 'elect 1 partition', 0],
  [ELECT, 'no', 4],
  [`k elect --plan - ${ACCEPT_LOSS.join(' ')}`, 'elect 1 partition', 0],
])('on a terminal, %s asks there; the answer "%s" exits %i', async (text, answer, exit) => {
  const { server, requests } = await simulated('three-lags')
  const terminal = spawn('bash', script(text, server), { cols: 120, rows: 40 })
  const replies = new Map([
    ['Ctrl-D', '{"partitions":[{"topic":"audit","partition":0,"designatedLeader":1}]}\r\x04'],
    ['Type "', `${answer}\r`],
  ])
  let screen = ''
  terminal.onData((data) => {
    screen += data
    for (const [cue, reply] of replies) if (screen.includes(cue) && replies.delete(cue)) terminal.write(reply)
  })
  const exitCode = await new Promise((resolve) => terminal.onExit((ended) => resolve(ended.exitCode)))
  expect(screen).toContain('Type "')
  expect(exitCode, screen).toBe(exit)
  expect(requests.includes('ElectLeaders')).toBe(exit === 0)
})

test('status and an election that saves records run in 8 GiB of address space', async () => {
  const { exit, stdout, stderr } = await shell(`ulimit -v 8388608; k status && ${ELECT} --yes --salvage saved`)
  expect(exit, stderr).toBe(0)
  expect(stdout).toContain('SIMULATED-three-lags')
  expect(JSON.parse(readFileSync(folder.path('saved/manifest.json'), 'utf8'))).toHaveProperty('files')
})

test('the console starts in that space too', async () => {
  const { server } = await simulated('three-lags')
  const terminal = spawn('bash', script('ulimit -v 8388608; k', server), { cols: 200, rows: 40 })
  onTestFinished(() => void process.kill(-terminal.pid, 'SIGKILL'))
  let screen = ''
  terminal.onData((data) => {
    screen += data
  })
  await expect.poll(() => screen, { timeout: 120_000 }).toContain('SIMULATED')
})

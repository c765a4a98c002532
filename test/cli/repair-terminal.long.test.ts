import { existsSync, readFileSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { nodeProgressStore } from '../../src/incident/files/store.js'
import { startProgram } from '../terminal/harness/screen-program.js'
import { bin, ownFolder, recovery, simulators } from './harness.js'

// `repair --run STEP` as a person has it: the profile's command is shown whole, asked about, streamed, and can be ended. The "host" is a script
// on this machine, which does what its environment says and leaves a process of its own behind.

const folder = ownFolder()
const simulated = simulators()

const SCRIPT = `
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
const { MODE, RAN, CHILD } = process.env
writeFileSync(RAN, process.argv.slice(2).join(' '))
console.log('on broker', ...process.argv.slice(2))
if (MODE === 'fails') process.exit(7)
if (MODE === 'floods') {
  const line = 'x'.repeat(1023) + '\\n'
  for (let i = 0; i < 4096; i++) process.stdout.write(line)
  console.log('the last line')
}
if (MODE === 'hangs' || MODE === 'resists') {
  const ignores = MODE === 'resists' ? "process.on('SIGTERM', () => {});" : ''
  const child = spawn(process.execPath, ['-e', ignores + 'console.log("begun"); setInterval(() => {}, 1000)'], { stdio: 'inherit' })
  writeFileSync(CHILD, String(child.pid))
  child.on('exit', () => process.exit())
  if (MODE === 'resists') process.on('SIGTERM', () => {})
  setInterval(() => {}, 1000)
}
`

let runs = 0
/** The step in a pty, with the question on the screen. */
async function asked(mode: 'succeeds' | 'fails' | 'floods' | 'hangs' | 'resists', ...args: readonly string[]) {
  const number = ++runs
  const { simulator, server } = await simulated({
    clusterId: `SIMULATED-repair-terminal-${process.pid}-${number}`,
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/data/a', '/data/b'] })),
    topics: [{ name: 'orders', partitionCount: 4, replicationFactor: 2, offlineShare: 0, seed: 3 }],
  })
  await simulator.apply({ failLogDir: { broker: 1, path: '/data/b' } })
  const script = folder.path('host.mjs')
  await writeFile(script, SCRIPT)
  const command = JSON.stringify([process.execPath, script, '{broker}', '{logDir}'])
  const added = await recovery('profiles', 'add', `p${number}`, ...server, '--repair-stop', command)
  expect(added.exit, added.stderr).toBe(0)
  const profile = ['--profile', `p${number}`]
  const ran = folder.path(`ran-${number}`)
  const child = folder.path(`child-${number}`)
  const target = ['repair', '--broker', '1', '--log-dir', '/data/b']
  const program = startProgram(
    process.execPath,
    [bin('kafka-recovery'), ...target, '--method', 'keep', '--run', 'stop', ...args, ...profile],
    {
      columns: 120,
      rows: 40,
      env: { KAFKA_RECOVERY_HOME: folder.path('home'), MODE: mode, RAN: ran, CHILD: child },
    },
  )
  onTestFinished(async () => {
    await program.dispose()
    rmSync(ran, { force: true })
  })
  await program.waitFor('Type "stop broker 1" to go on')
  return {
    program,
    /** What the script was given; null: it was not run. */
    given: () => (existsSync(ran) ? readFileSync(ran, 'utf8') : null),
    childPid: () => Number(readFileSync(child, 'utf8')),
    stopBroker: () => simulator.apply({ brokerDown: 1 }),
    /** What the timeline has of the stop. */
    async record() {
      const { timeline } = await nodeProgressStore(folder.path('home/seen')).load(simulator.clusterId)
      return timeline.flatMap(({ step }) => (step?.kind === 'stop' ? step.result : []))
    },
  }
}

const TYPED = 'stop broker 1\r'

describe('the question', () => {
  test('comes below the whole command; the exact words run it', async () => {
    const { program, given, record, stopBroker } = await asked('succeeds')
    expect(program.text()).toMatch(/This program runs, on this machine[\s\S]*host\.mjs[\s\S]*\/data\/b[\s\S]*Type "/)
    expect(given()).toBeNull()
    program.send(TYPED)
    await program.waitFor('Waiting until the cluster shows it')
    await stopBroker()
    const exited = await program.exited
    expect(exited, program.text()).toMatchObject({ code: 0 })
    expect(given()).toBe('1 /data/b')
    expect(program.text()).toMatch(/^ {2}\| on broker 1 \/data\/b$/m)
    expect(await record()).toEqual(['begun', 'done'])
  })

  test('is asked again after other words', async () => {
    const { program, given } = await asked('succeeds')
    program.send('start broker 1\r')
    await program.waitFor('The text did not match')
    expect(given()).toBeNull()
  })

  test.each([
    ['\r', 4],
    ['no\r', 4],
    // ctrl-c; ctrl-d
    ['\u0003', 130],
    ['\u0004', 4],
  ])('%j cancels: exit %i, nothing is run', async (answer, code) => {
    const { program, given, record } = await asked('succeeds')
    program.send(answer)
    expect(await program.exited).toMatchObject({ code })
    expect(given()).toBeNull()
    expect(await record()).toEqual([])
  })
})

const isAlive = (pid: number) => {
  try {
    process.kill(pid, 0)
    // A zombie has ended, and only waits to be counted.
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
  } catch {
    return false
  }
}

describe('the command', () => {
  test('that fails: its exit code is told and kept, exit 1', async () => {
    const { program, record } = await asked('fails')
    program.send(TYPED)
    expect(await program.exited).toMatchObject({ code: 1 })
    expect(program.text()).toMatch(/exit 7 after/)
    expect(await record()).toEqual(['begun', 'failed'])
  })

  test('that prints megabytes: bounded on the screen, told, and not held up', async () => {
    const { program, given, stopBroker } = await asked('floods')
    program.send(TYPED)
    await program.waitFor('Waiting until the cluster shows it')
    await stopBroker()
    expect(await program.exited).toMatchObject({ code: 0 })
    expect(given()).toBe('1 /data/b')
    expect(program.bytes).toBeLessThan(600_000)
    expect(program.raw).toMatch(/more than 256 KiB: the rest is not shown/)
  })

  test('that hangs: a stop is left running at its time limit, exit 1', async () => {
    const { program, childPid, record } = await asked('hangs', '--time-limit-ms', '1500')
    program.send(TYPED)
    await program.waitFor('| begun')
    expect(await program.exited).toMatchObject({ code: 1 })
    expect(program.text()).toMatch(/left\s+running/)
    expect(isAlive(childPid())).toBe(true)
    process.kill(childPid())
    expect(await record()).toEqual(['begun'])
  })

  test.each(['hangs', 'resists'] as const)(
    'that %s: ctrl-c stops it and what it started, it is recorded, exit 130, the terminal is as before',
    async (mode) => {
      const { program, childPid, record } = await asked(mode)
      program.send(TYPED)
      await program.waitFor('| begun')
      expect(isAlive(childPid())).toBe(true)
      program.send('\u0003')
      await program.waitFor(/ending stop: SIGTERM now/)
      expect(await program.exited).toMatchObject({ code: 130 })
      expect(program.text()).toMatch(/stopped\s+by\s+you/)
      await expect.poll(() => isAlive(childPid())).toBe(false)
      expect(program.state).toMatchObject({ alternateScreen: false, cursorVisible: true })
      expect(await record()).toEqual(['begun', 'failed'])
    },
  )
})

import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rename, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { describe, expect, inject, onTestFinished, test } from 'vitest'
import { simulators } from './harness.js'

const root = fileURLToPath(new URL('../..', import.meta.url))
const PROGRAMS = ['kafka-recovery', 'kafka-unclean-recovery']

/** A folder that every user may read, with parts of the package in it. */
async function copyOf(parts: readonly string[], from: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'kafka-recovery-installed-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  await chmod(folder, 0o755)
  for (const part of parts) await cp(join(from, part), join(folder, part), { recursive: true })
  return folder
}

describe('a package that was never built (npm ci --ignore-scripts, NODE_ENV=production npm ci)', () => {
  test.each(PROGRAMS)('%s says in one line what to run', async (program) => {
    const folder = await copyOf(['bin', 'package.json'], root)
    const { exitCode, stdout, stderr } = await execa(
      process.execPath,
      [join(folder, 'bin', `${program}.js`), 'status'],
      {
        reject: false,
      },
    )
    expect([exitCode, stdout]).toEqual([1, ''])
    expect(stderr).toBe(`${program}: not built yet. Run in ${folder}: npm ci --include=dev && npm run build`)
  })

  test('as a document with --json', async () => {
    const folder = await copyOf(['bin', 'package.json'], root)
    const { stdout, stderr } = await execa(
      process.execPath,
      [join(folder, 'bin/kafka-recovery.js'), 'status', '--json'],
      {
        reject: false,
      },
    )
    expect(JSON.parse(stdout)).toEqual({
      error: { exit: 1, message: expect.stringMatching(/^not built yet\. Run in /) },
    })
    expect(stderr).toBe('')
  })

  test('its preparation without development dependencies says so in one line', async () => {
    const folder = await copyOf(['build', 'package.json'], root)
    const { exitCode, all } = await execa(process.execPath, ['build/prepare.mjs'], {
      cwd: folder,
      reject: false,
      all: true,
    })
    expect(exitCode).toBe(1)
    expect(all).toMatch(/^kafka-recovery: not built: .*development dependencies.* npm ci --include=dev$/)
  })

  test('a Node.js that is too old is named; the limit is that of the package', async () => {
    const { engines } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
    const code = `Object.defineProperty(process.versions, 'node', { value: '25.9.0' }); await import(${JSON.stringify(join(inject('packageRoot'), 'bin/kafka-recovery.js'))})`
    const { exitCode, stderr } = await execa(process.execPath, ['--input-type=module', '-e', code], { reject: false })
    expect([exitCode, stderr]).toEqual([
      1,
      `kafka-recovery: needs Node.js ${engines.node.replace('>=', '')} or newer, this is 25.9.0`,
    ])
  })
})

test('an installation that lacks a file of its core says so in one line, and fails', async () => {
  const folder = await copyOf(['bin', 'package.json', 'dist/bundle'], inject('packageRoot'))
  const bundle = join(folder, 'dist/bundle')
  for (const name of (await readdir(bundle)).filter((name) => /^(core|state-folder)\b/.test(name))) {
    await rename(join(bundle, name), join(folder, name))
    const { exitCode, stderr } = await execa('node', [join(folder, 'bin/kafka-recovery.js'), 'history'], {
      reject: false,
    })
    expect([exitCode, stderr], name).toEqual([1, expect.stringMatching(/^kafka-recovery: [^\n]+$/)])
    await rename(join(folder, name), join(bundle, name))
  }
  expect.hasAssertions()
})

describe('a user without a home directory', () => {
  /** As in a container: no passwd entry for this number, HOME not set. */
  const NOBODY = 54_321

  const start = simulators()
  const asNobody = async (env: Record<string, string>) => {
    const folder = await copyOf(['bin', 'package.json', 'dist/bundle'], inject('packageRoot'))
    const home = join(folder, 'home')
    await mkdir(home)
    await chmod(home, 0o777)
    const options = { uid: NOBODY, gid: NOBODY, extendEnv: false, reject: false, cwd: folder } as const
    const given = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, value.replace('HOME', home)]))
    return (program: string, args: readonly string[]) =>
      execa(process.execPath, [join(folder, 'bin', `${program}.js`), ...args], { ...options, env: given })
  }

  // Only root may start a process as another user.
  test.runIf(process.getuid?.() === 0)('every command works where KAFKA_RECOVERY_HOME is set', async () => {
    const { server } = await start('three-lags')
    const run = await asNobody({ KAFKA_RECOVERY_HOME: 'HOME' })
    for (const args of [
      ['--help'],
      ['status', ...server],
      ['plan', ...server, '--all-offline-partitions'],
      ['restore', ...server],
      ['profiles', 'add', 'p', ...server],
      ['profiles', 'list'],
      ['completion', 'bash'],
      ['check', ...server],
    ]) {
      const { exitCode, stderr } = await run('kafka-recovery', args)
      expect(stderr, args.join(' ')).not.toMatch(/homedir|home directory/)
      expect([0, 1], args.join(' ')).toContain(exitCode)
    }
    const { exitCode, stdout } = await run('kafka-unclean-recovery', [
      ...server,
      '--all-offline-partitions',
      '--automated-recovery',
      '--json',
    ])
    expect([0, 1]).toContain(exitCode)
    expect(JSON.parse(stdout)).toHaveProperty('outcome')
  })

  test.runIf(process.getuid?.() === 0)(
    'where it is not: one line that names the variable; XDG folders do as well',
    async () => {
      const { server } = await start('three-lags')
      const without = await (await asNobody({}))('kafka-recovery', ['profiles', 'list'])
      expect([without.exitCode, without.stderr]).toEqual([
        2,
        'kafka-recovery: no home directory: HOME is not set and this user has no passwd entry: set KAFKA_RECOVERY_HOME to a folder for journals, reports and profiles',
      ])
      const xdg = await asNobody({ XDG_STATE_HOME: 'HOME', XDG_CONFIG_HOME: 'HOME' })
      expect((await xdg('kafka-recovery', ['profiles', 'list'])).exitCode).toBe(0)
      expect((await xdg('kafka-recovery', ['restore', ...server])).exitCode).toBe(0)
    },
  )
})

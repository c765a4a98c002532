import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, inject, test } from 'vitest'
import { ownFolder, simulators } from '../../cli/harness.js'

const folder = ownFolder()

import { manual } from '../../docs/documents.js'
import { versionOf } from '../../version.js'

const simulated = simulators()
const { npm: archive } = inject('packages')

test('the archive holds what users need, and nothing else', async () => {
  const { stdout } = await execa('tar', ['-tzf', archive])
  const rest = stdout.split('\n').filter((name) => !/^package\/dist\/bundle\/[\w-]+\.js$/.test(name))
  expect(rest.sort()).toEqual(
    [
      ...['LICENSE', ...manual],
      ...['bin/kafka-recovery.js', 'bin/kafka-unclean-recovery.js', 'bin/start.js'],
      ...['dist/completions/_kafka-recovery', 'dist/completions/kafka-recovery.bash'],
      ...['dist/completions/kafka-recovery.fish', 'dist/licences.txt'],
      `dist/native/koffi-${process.platform}-${process.arch}.node`,
      ...['dist/man/kafka-recovery.1', 'dist/man/kafka-unclean-recovery.1', 'package.json'],
    ]
      .map((name) => `package/${name}`)
      .sort(),
  )
})

/** pnpm and yarn come from the registry; the newest that run on the oldest Node.js of this package. */
const INSTALLERS: readonly (readonly [name: string, install: readonly string[], programs: string])[] = [
  ['npm', ['npm', 'install', '--no-audit', '--no-fund'], 'node_modules/.bin'],
  ['npm, without scripts', ['npm', 'install', '--no-audit', '--no-fund', '--ignore-scripts'], 'node_modules/.bin'],
  ['npm, for everyone', ['npm', 'install', '--global', '--prefix', '.'], 'bin'],
  ['pnpm', ['npx', '--yes', 'pnpm@10', 'add'], 'node_modules/.bin'],
  ['yarn', ['npx', '--yes', 'yarn@1', 'add', '--silent'], 'node_modules/.bin'],
]

describe('installed in an empty folder, without any other package, both programs run:', () => {
  test.each(INSTALLERS)('%s', async (name, [installer = '', ...args], programs) => {
    const { server } = await simulated('three-lags')
    const cwd = folder.path(name.replaceAll(/\W+/g, '-'))
    await execa('mkdir', [cwd])
    if (!args.includes('--global')) await writeFile(join(cwd, 'package.json'), '{"private":true}')
    // What pnpm and yarn keep for the next time goes with this folder.
    const kept = { XDG_DATA_HOME: cwd, XDG_CACHE_HOME: cwd, XDG_STATE_HOME: cwd, YARN_CACHE_FOLDER: join(cwd, 'yarn') }
    await execa(installer, [...args, archive], { cwd, env: kept })
    const run = (program: string, ...words: readonly string[]) =>
      execa(join(cwd, programs, program), words, { reject: false, stdin: 'ignore' })
    expect(await run('kafka-recovery', 'status', ...server)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('SIMULATED'),
    })
    expect((await run('kafka-unclean-recovery', '--version')).stdout).toBe(await versionOf('.'))
    const modules = args.includes('--global') ? 'lib/node_modules' : 'node_modules'
    expect((await readdir(join(cwd, modules))).filter((one) => !one.startsWith('.'))).toEqual(['kafka-recovery'])
    if (args.includes('--global')) expect(await readdir(join(cwd, 'share/man/man1'))).toHaveLength(2)
  })
})

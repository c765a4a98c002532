import { lstat, mkdir, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { packageVersion } from '../../../src/lib/files/package-version.js'
import { ownFolder, simulators } from '../../cli/harness.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const folder = ownFolder()
const simulated = simulators()

/** A new repository with the files of this checkout as they are now, committed or not. */
async function repository(): Promise<string> {
  const path = folder.path('repository.git')
  await execa('git', ['init', '--quiet', '--bare', path])
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-c', 'commit.gpgsign=false']
  const git = [...author, '--git-dir', path, '--work-tree', root]
  await execa('git', [...git, 'add', '--all'], { cwd: root })
  await execa('git', [...git, 'commit', '--quiet', '--no-verify', '--message', 'Test'], { cwd: root })
  return path
}

test('npm install --global of a git URL builds both programs, and they outlast the clone', async () => {
  const prefix = folder.path('prefix')
  await mkdir(prefix)
  await execa('npm', ['install', '--global', '--prefix', prefix, `git+file://${await repository()}`], {
    cwd: prefix,
    // As on many servers: npm then leaves out development dependencies unless it is asked for them.
    env: { NODE_ENV: 'production' },
  })
  const installed = join(prefix, 'lib/node_modules/kafka-recovery')
  expect((await lstat(installed)).isDirectory()).toBe(true)
  expect(await readdir(installed)).not.toContain('node_modules')
  expect(await readdir(join(installed, 'dist/native'))).toEqual([`koffi-${process.platform}-${process.arch}.node`])
  expect(await readdir(join(installed, 'dist/native'))).toEqual([`koffi-${process.platform}-${process.arch}.node`])
  const { server } = await simulated('three-lags')
  const status = await execa(join(prefix, 'bin/kafka-recovery'), ['status', ...server], { stdin: 'ignore' })
  expect(status.stdout).toContain('SIMULATED-three-lags')
  const { stdout: commit } = await execa('git', ['--git-dir', folder.path('repository.git'), 'rev-parse', 'HEAD'])
  expect((await execa(join(prefix, 'bin/kafka-unclean-recovery'), ['--version'])).stdout).toBe(
    `${packageVersion()}+${commit.slice(0, 8)}`,
  )
}, 600_000)

import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { packageVersion } from '../../../src/lib/files/package-version.js'
import { ownFolder, simulators } from '../../cli/harness.js'
import { installGlobally, repositoryAt } from './install.js'

const folder = ownFolder()
const simulated = simulators()

test('npm install --global of a git URL builds both programs, and they outlast the clone', async () => {
  const prefix = folder.path('prefix')
  await installGlobally(await repositoryAt(folder.path('repository.git')), prefix)
  const installed = join(prefix, 'lib/node_modules/kafka-recovery')
  expect((await lstat(installed)).isDirectory()).toBe(true)
  expect(await readdir(installed)).not.toContain('node_modules')
  expect(await readdir(join(installed, 'dist/native'))).toEqual([`koffi-${process.platform}-${process.arch}.node`])
  const { server } = await simulated('three-lags')
  const status = await execa(join(prefix, 'bin/kafka-recovery'), ['status', ...server], { stdin: 'ignore' })
  expect(status.stdout).toContain('SIMULATED-three-lags')
  const { stdout: commit } = await execa('git', ['--git-dir', folder.path('repository.git'), 'rev-parse', 'HEAD'])
  expect((await execa(join(prefix, 'bin/kafka-unclean-recovery'), ['--version'])).stdout).toBe(
    `${packageVersion()}+${commit.slice(0, 8)}`,
  )
}, 600_000)

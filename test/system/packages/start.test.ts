import { appendFile, cp } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { execa } from 'execa'
import { expect, inject, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { versionOf } from '../../version.js'

const folder = ownFolder()
const packages = inject('packages')
const start = (from: string, version: string) => execa('bash', ['.ci/start-packages', from, version], { reject: false })

test('a release starts both programs of each package', async () => {
  const version = await versionOf('.')
  const { exitCode, stdout } = await start(packages.folder, version)
  expect([exitCode, stdout.split('\n').filter((line) => line.endsWith(` ${version}`)).length]).toEqual([0, 6])
})

test('a release fails for packages of another commit', async () => {
  const [number] = (await versionOf('.')).split('+')
  expect(await start(packages.folder, `${number}+00000000`)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining(`instead of ${number}+00000000`),
  })
})

test('a release fails for a package that does not match its checksum', async () => {
  const copy = folder.path('changed')
  await cp(packages.folder, copy, { recursive: true })
  await appendFile(join(copy, basename(packages.npm)), 'x')
  expect(await start(copy, await versionOf('.'))).toMatchObject({
    exitCode: 1,
    stdout: `${basename(packages.npm)}: FAILED`,
  })
})

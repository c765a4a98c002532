import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { versionOf } from '../../version.js'

const folder = ownFolder()

async function writeSources(root: string): Promise<string> {
  await mkdir(join(root, 'build'), { recursive: true })
  await copyFile('.gitattributes', join(root, '.gitattributes'))
  await writeFile(join(root, 'build/archived-commit.txt'), '$Format:%H$\n')
  await writeFile(join(root, 'package.json'), '{"version":"1.2.3"}')
  return root
}

test('a build has the commit of its clone or archive, and none where that is unknown', async () => {
  const clone = await writeSources(folder.path('clone'))
  const run = execa({ cwd: clone })
  await run`git init`
  await run`git add --all`
  await run`git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit --message Test`
  const version = `1.2.3+${(await run`git rev-parse HEAD`).stdout.slice(0, 8)}`
  const withoutGit = { PATH: folder.path('nothing') }
  expect(await versionOf(clone)).toBe(version)
  expect(await versionOf(clone, withoutGit)).toBe('1.2.3')
  expect(await versionOf(await writeSources(join(clone, 'vendored')))).toBe('1.2.3')

  await run`git archive --prefix archive/ --output archive.tar HEAD`
  await run`tar -xf archive.tar`
  expect(await versionOf(join(clone, 'archive'), withoutGit)).toBe(version)

  await writeFile(join(clone, 'build/new.mjs'), '')
  expect(await versionOf(clone)).toBe(`${version}.modified`)
})

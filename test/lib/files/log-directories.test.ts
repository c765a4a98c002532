import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { noteLogDirs, refuseInLogDir } from '../../../src/lib/files/log-directories.js'
import { makeFolder } from '../../../src/lib/files/make-folder.js'
import { checkNewFile, writeNewFile } from '../../../src/lib/files/new-file.js'

/** A log directory with one partition folder, and links to both. */
function host() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'log-directories-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const dir = join(root, 'logs')
  mkdirSync(join(dir, 't-0'), { recursive: true })
  symlinkSync(dir, join(root, 'link'))
  symlinkSync(join(dir, 't-0'), join(root, 'deep'))
  return { root, dir }
}

type Host = ReturnType<typeof host>
const marked = (name: string): [string, (host: Host) => void] => [
  `its ${name}`,
  ({ dir }) => writeFileSync(join(dir, name), ''),
]

describe.each<[string, (host: Host) => void]>([
  marked('meta.properties'),
  marked('replication-offset-checkpoint'),
  marked('recovery-point-offset-checkpoint'),
  ['its metadata log', ({ dir }) => mkdirSync(join(dir, '__cluster_metadata-0'))],
  ['its reported path', ({ dir }) => noteLogDirs([`${dir}/`])],
  ['a reported link to it', ({ root }) => noteLogDirs([join(root, 'link')])],
])('a log directory that is known by %s', (_name, makeKnown) => {
  test('takes no file and no folder, however the path is written', async () => {
    const { root, dir } = host()
    makeKnown({ root, dir })
    const before = readdirSync(root, { recursive: true })
    const paths = [dir, `${dir}/t-0`, `${dir}/new/deeper`, `${root}/link/new`, `${root}/deep/../new`]
    for (const path of [...paths, relative('.', `${dir}/new`)]) {
      const refusal = `${path}: is inside the Kafka log directory ${dir} (`
      expect(() => makeFolder(path)).toThrow(refusal)
      await expect(writeNewFile(path, '')).rejects.toThrow(refusal)
    }
    await expect(checkNewFile(`${dir}/new`)).rejects.toThrow(/is inside/)
    expect(readdirSync(root, { recursive: true })).toEqual(before)
  })

  test('leaves its neighbours usable', () => {
    const { root, dir } = host()
    makeKnown({ root, dir })
    for (const path of [`${dir}-saved`, `${dir}/../saved`]) makeFolder(path)
    expect(readdirSync(root).sort()).toEqual(['deep', 'link', 'logs', 'logs-saved', 'saved'])
  })
})

test('a reported directory that is not mounted is not made', () => {
  const { root } = host()
  noteLogDirs([join(root, 'missing/a')])
  expect(() => makeFolder(join(root, 'missing/a/saved'))).toThrow(/is inside/)
  expect(readdirSync(root)).not.toContain('missing')
})

test('a report of the root or of a relative path refuses nothing', () => {
  noteLogDirs(['/', '', '.'])
  expect(() => refuseInLogDir('saved')).not.toThrow()
})

import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { METADATA_FOLDER } from '../../src/disks/log-dir/folder-names.js'
import { hostPath } from '../../src/lib/files/host-path.js'
import { madeDisk } from '../disks/log-dir/made-disk.js'
import { hostsBehind } from './prefixes.js'

test('a reading remembers sizes and listings until it ends, except those of the metadata log', async () => {
  const disk = madeDisk({ 't-0/a': '1', [`${METADATA_FOLDER}/a`]: '1' })
  const disks = hostsBehind(['env']).disks()
  const folders = ['t-0', METADATA_FOLDER].map((name) => `${disk}/${name}`)
  const describe = async (path: string) => `${(await disks.stat(`${path}/a`)).size} ${await disks.list(path)}`
  const seen = () => Promise.all(folders.map((folder) => describe(hostPath(1, folder))))
  await disks.inOneReading(async () => {
    expect(await seen()).toEqual(['1 a', '1 a'])
    for (const folder of folders) for (const name of ['a', 'b']) writeFileSync(`${folder}/${name}`, '22')
    expect(await seen()).toEqual(['1 a', '2 a,b'])
  })
  expect(await seen()).toEqual(['2 a,b', '2 a,b'])
  expect(await disks.inOneReading(seen)).toEqual(['2 a,b', '2 a,b'])
})

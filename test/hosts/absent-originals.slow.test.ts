import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Disk, REMEDIED, repeatSegment } from './faults.js'
import { onHosts } from './on-hosts.js'

const faults =
  (...names: string[]) =>
  (disk: Disk) => {
    for (const name of names) REMEDIED[name]!.make(disk)
  }

function strayBesideEmptyLog(disk: Disk): void {
  const topicId = readFileSync(join(disk.b, disk.log, 'partition.metadata'))
  faults('a stray')(disk)
  mkdirSync(join(disk.b, disk.log))
  for (const kind of ['replication', 'recovery-point']) {
    writeFileSync(join(disk.b, `${kind}-offset-checkpoint`), '0\n0\n')
  }
  writeFileSync(join(disk.b, disk.log, 'partition.metadata'), topicId)
}

test.each([
  ['a file that was written again', faults('a zeroed epoch checkpoint')],
  ['meta.properties', faults('another node id')],
  ['a truncated segment', repeatSegment],
  ['a log whose place a stray took', strayBesideEmptyLog],
  ['a folder beside a change that needs no original', faults('lost+found', 'no partition.metadata')],
])('an undo changes nothing until it has the original of %s', async (_, make) => {
  const { disk, run, dirs, remedyFolder } = await onHosts()
  make(disk)
  const damaged = dirs()
  await run('recover', '--yes', '--accept', 'unprovenRemedy')
  const remedied = dirs()
  renameSync(`${disk.b}.aside`, `${disk.b}.elsewhere`)
  await expect(run('undo-remedy', remedyFolder(), '--yes')).rejects.toThrow(/original .* is missing.*b\.aside/)
  expect(dirs()).toEqual(remedied)
  renameSync(`${disk.b}.elsewhere`, `${disk.b}.aside`)
  await run('undo-remedy', remedyFolder(), '--yes')
  expect(dirs()).toEqual(damaged)
})

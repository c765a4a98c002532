import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { findRecordsOnlyOnDisk } from '../../../src/salvage/from-disk/lost-on-disk.js'
import { salvageFolder } from '../../salvage/take/salvage-bench.js'
import { electedAt, fileAt, madeDisk, takeDisks } from './made-disk.js'

const META = 'version=1\ncluster.id=played\nnode.id=1\n'
const leaderLog = { topicId: 'AAAA', logStartOffset: 0, logEndOffset: 5, epochs: [], epochCoverage: 'whole' } as const
const REPORT = { clusterId: 'played', elected: [{ topic: 'old', partition: 0, leader: 2, leaderLog }] }

function directory(files: Readonly<Record<string, string | Buffer>>): string {
  const path = `${salvageFolder()}-disk`
  mkdirSync(path)
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(path, name, '..'), { recursive: true })
    writeFileSync(join(path, name), content)
  }
  return path
}

it.each([
  ['that does not exist', () => '/missing', 'no such directory'],
  ['that is missing from a list', () => `${madeDisk({})},/missing`, '/missing: no such directory'],
  ['without a name', () => ',', 'names no log directory'],
  ['that is a file', () => join(directory({ a: 'text' }), 'a'), 'is no directory'],
  ['without meta.properties', () => directory({ a: 'text' }), 'is no log directory of a Kafka broker'],
])('refuses a log directory %s, in one line', async (_, path, message) => {
  await expect(openLogDirs([path()])).rejects.toMatchObject({
    name: 'InputFileError',
    message: expect.stringMatching(new RegExp(`^[^\\n]*${message}[^\\n]*$`)),
  })
})

it('refuses the disk of another cluster', async () => {
  const dir = await openLogDirs([directory({ 'meta.properties': META.replace('played', 'other') })])
  await expect(findRecordsOnlyOnDisk(dir, REPORT)).rejects.toThrow('is of cluster other, the report is of played')
})

it('opens each directory of a comma list once, also one with a comma in its name', async () => {
  const [plain, comma] = [madeDisk({}), madeDisk({}, 1, '-a,b')]
  for (const lists of [[plain, comma], [`${plain},${comma}`], [`${plain}, ${comma},`, plain]]) {
    expect((await openLogDirs(lists)).map(({ path }) => path)).toEqual([plain, comma])
  }
})

it('names a partition that holds messages before Kafka 0.11', async () => {
  // A message of format 1: offset, size, checksum, magic.
  const message = Buffer.concat([Buffer.alloc(16), Buffer.of(1), Buffer.alloc(60)]).fill(40, 11, 12)
  const result = await takeDisks([madeDisk({ [fileAt(0)]: message })], [electedAt(5)])
  expect(result()).toMatchObject({ saved: [], savedBrokers: [], incomplete: expect.stringContaining('format 1') })
})

it('names a partition that holds another topic of that name', async () => {
  const dirs = await openLogDirs([madeDisk({ 'old-0/partition.metadata': 'version: 0\ntopic_id: BBBB\n' })])
  const { replicas, plan } = await findRecordsOnlyOnDisk(dirs, REPORT)
  expect(replicas).toMatchObject([{ unreadable: [expect.stringContaining('deleted and created again')] }])
  expect(plan.partitions).toEqual([])
})

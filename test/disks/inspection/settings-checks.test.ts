import { expect, test } from 'vitest'
import { metadataBatches } from '../../hosts/metadata-log.js'
import { fileAt } from '../log-dir/made-disk.js'
import { type Case, judged, logFiles, SUFFIX, TOPIC_ID, without } from './judged-disk.js'

const metadataLog = (voters?: number[]) => ({
  [fileAt(0, '.log', '__cluster_metadata-0')]: Buffer.concat(metadataBatches('t', TOPIC_ID, 1, voters)),
})
const VERSION_0 = { 'meta.properties': 'cluster.id=played\nbroker.id=1\nversion=0\n' }
const SWITCHED = { a: VERSION_0, b: VERSION_0 }
const UNLISTED = { isController: true, voters: null }

test.each<[string, Case, string]>([
  [
    'an only voter on a ZooKeeper disk',
    { ...SWITCHED, config: { isController: true }, state: null },
    'zookeeperDisk: destroys',
  ],
  ['a KRaft broker on a ZooKeeper disk', { ...SWITCHED, state: null }, 'zookeeperDisk: unrecognised'],
  ['a ZooKeeper broker on a KRaft disk', { config: { mode: 'zookeeper' } }, 'kraftDisk: unrecognised'],
  ['a static controller without voters', { a: metadataLog(), config: UNLISTED }, 'noVoters: unrecognised'],
])('%s gets advice and no remedy', async (_, given, fault) => {
  expect((await judged(given)).faults).toEqual([`${fault}: no remedy`])
})

test.each<[string, Case]>([
  ['a migrated broker', { ...SWITCHED, a: { ...VERSION_0, ...metadataLog() }, state: null }],
  ['a migrated broker without its metadata log', { ...SWITCHED, expected: { voters: [9] } }],
  [
    'a migrated voter without its metadata log',
    { ...SWITCHED, config: { isController: true, voters: 3 }, expected: { voters: [1, 2, 3] } },
  ],
  ['a migration that is rolled back', { config: { mode: 'zookeeper', isMigrating: true } }],
  ['a controller of a dynamic quorum', { a: metadataLog([1, 2, 3]), config: UNLISTED }],
  ['a controller that joins a dynamic quorum', { config: UNLISTED }],
  ['a broker that finds a static quorum by its addresses', { a: metadataLog(), config: { voters: null } }],
])('%s has no fault', async (_, given) => {
  expect((await judged(given)).faults).toEqual([])
})

test.each([true, false])(
  'strays on a ZooKeeper disk are blamed on the mode only for a voter: %s',
  async (isController) => {
    const a = { ...VERSION_0, ...metadataLog() }
    const b = { ...VERSION_0, ...without(/t-0/), ...logFiles(`old-0${SUFFIX}-stray`) }
    const { findings } = await judged({ a, b, config: { isController }, state: null })
    expect(findings.some(({ code }) => code === 'zookeeperStrays')).toBe(isController)
  },
)

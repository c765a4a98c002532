import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Hosts } from '../../../src/hosts/hosts.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { Reading } from '../../../src/incident/state/reading.js'
import type { ClusterSnapshot } from '../../../src/kafka/cluster/snapshot.js'
import { electionsOnHosts } from '../../../src/recovery/read/elections-on-hosts.js'
import { HostFinder } from '../../../src/recovery/read/host-finder.js'
import { KeptRead } from '../../../src/recovery/read/kept-read.js'
import { temporaryFolder } from '../../kafka/config/command-configs.js'

/** Moves `performance.now()` on by a minute. */
function skipMinute(): void {
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000)
  onTestFinished(() => clock.mockRestore())
}

test('a fact is read once', async () => {
  const [kept, read] = [new KeptRead<number>(), vi.fn(async () => 7)]
  await Promise.all([kept.get(read), kept.get(read)])
  skipMinute()
  expect([await kept.get(read), read.mock.calls.length]).toEqual([7, 1])
})

test('a failed read is repeated after a pause, and no reading waits for that', async () => {
  const [kept, hang] = [new KeptRead<number>(), vi.fn(() => new Promise<number>(() => {}))]
  expect(await kept.get(() => Promise.reject(new Error('no shell')))).toBeNull()
  expect([await kept.get(hang), hang.mock.calls.length]).toEqual([null, 0])
  skipMinute()
  expect([await kept.get(hang), await kept.get(hang), hang.mock.calls.length]).toEqual([null, null, 1])
})

/** Hosts that are this machine. Their settings name a log directory that does not exist yet. */
function localHosts(...hostPrefix: string[]) {
  const folder = temporaryFolder()
  const serverProperties = join(folder, 'server.properties')
  writeFileSync(serverProperties, `process.roles=broker\nlog.dirs=${folder}/data\n`)
  const hosts = new Hosts({ hostPrefix, serverProperties })
  onTestFinished(() => hosts.closeShells())
  return { folder, hosts }
}

test('the unclean elections become known once a host returns its metadata log', async () => {
  const { folder, hosts } = localHosts('env')
  const snapshot = {
    clusterId: 'c',
    brokers: [{ id: 1, host: 'localhost', state: 'up' }],
    partitions: [{ replicas: [1, 2], leaderEpoch: 3 }],
  } as unknown as ClusterSnapshot
  const read = electionsOnHosts(hosts)
  expect(await read(snapshot)).toBeNull()
  mkdirSync(join(folder, 'data', '__cluster_metadata-0'), { recursive: true })
  writeFileSync(join(folder, 'data', '__cluster_metadata-0', `${'0'.repeat(20)}.log`), '')
  skipMinute()
  await vi.waitFor(async () => expect(await read(snapshot)).toEqual([]), 10_000)
})

test("a stopped broker's host is found once its address is known", async () => {
  const { folder, hosts } = localHosts('env', 'HOST={host}')
  const broker = { id: 1, host: null, state: 'down' }
  const reading = { snapshot: { clusterId: 'c', quorum: null, brokers: [broker] } } as unknown as Reading
  const hostWith = async (progress: object) =>
    (await HostFinder.of(hosts, folder).complete(reading, { ...NO_PROGRESS, ...progress })).foundHosts?.get(1)
  expect(await hostWith({})).toBeNull()
  skipMinute()
  const open = { id: new Date().toISOString(), brokers: [{ ...broker, host: 'localhost' }] }
  await vi.waitFor(async () => expect(await hostWith(open)).toBe('localhost'), 10_000)
})

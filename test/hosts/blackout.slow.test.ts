import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { runInProcess } from '../cli/in-process.js'
import { played, unwrapped } from '../cli/played.js'
import { votersBatch } from './metadata-log.js'
import { contentsOf } from './on-hosts.js'

async function blackout() {
  const night = await played(loadNamedScenario('blackout'))
  const dirOf = (node: number) => join(night.folder, String(node), 'a')
  const metadataOf = (node: number) => join(dirOf(node), '__cluster_metadata-0')
  const fileOf = (node: number, suffix: string) =>
    join(metadataOf(node), readdirSync(metadataOf(node)).find((name) => name.endsWith(suffix))!)
  /** Does what needs no command on a host, and returns the step that is next. */
  const next = async () => {
    const { exit, stdout } = await night.run('recover', '--yes', '--json')
    expect(exit).toBe(3)
    return JSON.parse(stdout).steps.find(({ state }: { state: string }) => state === 'ready')
  }
  const loseMetadata = (...nodes: number[]) => {
    for (const node of nodes) rmSync(metadataOf(node), { recursive: true })
  }
  const unreachable = (node: number) => rmSync(join(night.folder, `server-${node}.properties`))
  return { ...night, dirOf, metadataOf, fileOf, next, loseMetadata, unreachable }
}

test('a blackout without incident state is recovered with every record and no replay', async () => {
  const { walk, simulator } = await blackout()
  expect(unwrapped(await walk())).toMatch(/Start node 1 as a controller only.*Remedy 1 fault.*Elect broker 1/)
  const logs = [0, 1].map((partition) => simulator.inspect().partition('orders', partition)!)
  expect(logs.map(({ isr }) => isr.length)).toEqual([3, 3])
  expect(JSON.stringify(logs)).not.toMatch(/"logEndOffset":(4200|4700|3100|3600)/)
})

test('status shows the metadata logs side by side, and exits with 3', async () => {
  const { run, loseMetadata, fileOf } = await blackout()
  loseMetadata(2)
  truncateSync(fileOf(3, '.checkpoint'), 100)
  const { exit, stdout } = await run('status')
  expect([exit, stdout]).toEqual([3, expect.stringMatching(/1 .*best.*\n.*2 .*EMPTY.*\n.*3 .*DAMAGED/)])
  const { nodes, error } = JSON.parse((await run('status', '--json')).stdout)
  expect([error.exit, nodes.map(({ metadataLog }: { metadataLog?: { best: boolean } }) => metadataLog?.best)]).toEqual([
    3,
    [true, undefined, false],
  ])
})

test('one bootstrap address leads to the other nodes, and gives inspect its host', async () => {
  const { server, simulator, folder } = await blackout()
  const one = server.with(1, `127.0.0.1:${simulator.ports.get(2)}`).with(3, `env ON_HOST={host}`)
  const { stdout } = await runInProcess(['kafka-recovery', 'inspect', '--broker', '3', ...one])
  expect(stdout).toContain(join(folder, '3', 'a', 'recovery-point-offset-checkpoint'))
})

test('without host access, the error says what to add or to run', async () => {
  const { server } = await blackout()
  await expect(runInProcess(['kafka-recovery', 'recover', ...server.slice(0, 2)])).rejects.toThrow(
    /no broker could be reached.*--host-prefix.*inspect/,
  )
})

test('a later command without host access does not order the starts from the incident state', async () => {
  const { server, next } = await blackout()
  await next()
  await expect(runInProcess(['kafka-recovery', 'recover', ...server.slice(0, 2)])).rejects.toThrow('--host-prefix')
})

test('the voter with the best log starts first, whatever its id', async () => {
  const { next, loseMetadata } = await blackout()
  loseMetadata(1, 2)
  expect(await next()).toMatchObject({ id: 'restoreQuorum-3', controllerOnly: [3], accept: [] })
})

test('no voter starts while one that cannot be read may have the only whole log', async () => {
  const { next, run, loseMetadata, unreachable } = await blackout()
  loseMetadata(2)
  unreachable(3)
  expect(await next()).toMatchObject({
    kind: 'declare',
    broker: 3,
    reason: expect.stringContaining('cannot be read ('),
  })
  expect((await run('declare', '--broker', '3', '--disks', 'gone')).stdout).toContain('node 1')
  expect(await next()).toMatchObject({ id: 'restoreQuorum-1' })
})

test('an unreachable voter blocks nothing while a majority has whole logs', async () => {
  const { next, unreachable } = await blackout()
  unreachable(1)
  expect(await next()).toMatchObject({ id: 'restoreQuorum-2' })
})

test('a cluster whose processes cannot be seen is not called down while its metadata log grows', async () => {
  const { run, fileOf } = await blackout()
  const segment = fileOf(1, '.log')
  let offset = Number.parseInt(segment.slice(-24), 10)
  const append = () => {
    const records = [{ offset: offset++, timestamp: Date.now(), key: null, value: null, headers: [] }]
    appendFileSync(segment, encodeBatch({ records, leaderEpoch: 1 }))
  }
  append()
  const writer = setInterval(append, 100)
  onTestFinished(() => clearInterval(writer))
  await expect(run('status')).rejects.toThrow('node 1 writes its metadata log')
})

test('a dynamic quorum does not count a replaced disk', async () => {
  const { next, loseMetadata, fileOf, dirOf } = await blackout()
  loseMetadata(2, 3)
  const segment = fileOf(1, '.log')
  appendFileSync(segment, votersBatch(Number.parseInt(segment.slice(-24), 10), [1, 2, 3]))
  const meta = join(dirOf(1), 'meta.properties')
  const id = Buffer.alloc(16, 1).toString('base64url')
  writeFileSync(meta, readFileSync(meta, 'utf8').replace(/directory\.id=.*/, `directory.id=${id}`))
  const { reason, controllerOnly } = await next()
  expect([controllerOnly, reason]).toEqual([[], expect.stringContaining('dynamic quorum')])
})

test('with the metadata lost, nothing starts or changes, and the printed command saves the disks', async () => {
  const { next, run, loseMetadata, dirOf, folder } = await blackout()
  loseMetadata(1, 2, 3)
  const before = [1, 2, 3].map((node) => contentsOf(dirOf(node)))
  const { reason, controllerOnly } = await next()
  expect([controllerOnly, [1, 2, 3].map((node) => contentsOf(dirOf(node)))]).toEqual([[], before])
  const command = /"(salvage take .*?)FOLDER"/.exec(reason)![1]!.trim().split(' ')
  const { exit, stdout } = await run(...command, join(folder, 'all'))
  expect([exit, stdout]).toEqual([0, expect.stringContaining('8,900')])
})

test('metadata that is older than the logs blocks the restoration of the quorum', async () => {
  const running = {
    ...loadNamedScenario('blackout'),
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a'] })),
    topics: [],
  }
  const { next, metadataOf, folder } = await blackout()
  const earlier = await played(running)
  await earlier.simulator.writeMetadataLog(join(folder, 'backup'))
  for (const node of [1, 2, 3]) {
    rmSync(metadataOf(node), { recursive: true })
    cpSync(join(folder, 'backup', '__cluster_metadata-0'), metadataOf(node), { recursive: true })
  }
  expect(await next()).toMatchObject({ kind: 'fix', reason: expect.stringContaining('older than the logs') })
})

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, inject, onTestFinished, test } from 'vitest'
import type { RememberedFacts } from '../../../src/incident/detectors/remembered.js'
import { rememberedFactsFileStore } from '../../../src/incident/detectors/seen-empty-file.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'

let folder = ''
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'store-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

const addDisk = (kept: RememberedFacts): RememberedFacts => ({
  ...kept,
  unreadDisks: [...kept.unreadDisks, { broker: 9, report: null, partitions: [] }],
})

/** A process that waits for a line on its input before it writes. With "hang" it holds the lock meanwhile. */
async function writer(broker: number, updates: number | 'hang'): Promise<ChildProcess> {
  const args = ['test/safety/crash/store-writer.mjs', inject('packageRoot'), folder, String(broker), String(updates)]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  await once(child.stdout, 'data')
  return child
}

test('three processes that write at once lose no update', async () => {
  const writers = await Promise.all([1, 2, 3].map((broker) => writer(broker, 40)))
  const exits = writers.map((child) => once(child, 'exit'))
  for (const child of writers) child.stdin?.write('go\n')
  expect((await Promise.all(exits)).map(([code]) => code)).toEqual([0, 0, 0])
  expect((await rememberedFactsFileStore(folder).load('c')).unreadDisks).toHaveLength(120)
  expect(await readdir(folder)).toEqual(['seen-empty-c.json'])
})

test('updates that overlap in one process lose nothing either', async () => {
  const store = rememberedFactsFileStore(folder)
  await Promise.all(Array.from({ length: 10 }, () => store.update('c', addDisk)))
  expect((await rememberedFactsFileStore(folder).load('c')).unreadDisks).toHaveLength(10)
})

test('a holder that hangs is named and stops no reader; once killed, it stops no writer', async () => {
  const store = rememberedFactsFileStore(folder)
  await store.update('c', addDisk)
  const holder = await writer(1, 'hang')
  await expect(store.update('c', addDisk)).rejects.toThrow(`(process ${holder.pid}) is using it`)
  expect((await store.update('c', (kept) => kept)).unreadDisks).toHaveLength(1)
  await store.update('another cluster', addDisk)
  holder.kill('SIGKILL')
  await once(holder, 'exit')
  expect((await store.update('c', addDisk)).unreadDisks).toHaveLength(2)
  expect((await readdir(folder)).filter((name) => name.includes('.lock-'))).toEqual([])
})

test.runIf(process.platform === 'linux')(
  'a killed holder that its parent never waits for stops no writer',
  async () => {
    const holder = [process.execPath, 'test/safety/crash/store-writer.mjs', inject('packageRoot'), folder, '1', 'hang']
    const parent = spawn('sh', ['-c', 'exec 3<&0; "$@" <&3 & exec sleep 600', 'sh', ...holder])
    onTestFinished(() => void parent.kill('SIGKILL'))
    await once(parent.stdout, 'data')
    const [lock = ''] = await readdir(folder)
    process.kill(JSON.parse(await readFile(join(folder, lock), 'utf8')).pid, 'SIGKILL')
    expect((await rememberedFactsFileStore(folder).update('c', addDisk)).unreadDisks).toHaveLength(1)
  },
)

test('an old lock of a process on another host is removed', async () => {
  const lock = join(folder, '.seen-empty-c.json.lock-0')
  await writeFile(lock, JSON.stringify({ ...systemProcesses.self(), host: 'another-host' }))
  await utimes(lock, new Date(0), new Date(0))
  await rememberedFactsFileStore(folder).update('c', addDisk)
  expect(await readdir(folder)).toEqual(['seen-empty-c.json'])
})

test('an update that changes nothing creates nothing', async () => {
  await rememberedFactsFileStore(join(folder, 'seen'), ['b:1']).update('c', (kept) => kept)
  expect(existsSync(join(folder, 'seen'))).toBe(false)
})

test('a file of a newer format is reported and kept', async () => {
  const path = join(folder, 'seen-empty-c.json')
  await writeFile(path, '{"format":2,"clusterId":"c"}')
  await expect(rememberedFactsFileStore(folder).update('c', addDisk)).rejects.toThrow(
    'has format 2, which needs a newer',
  )
  expect(await readFile(path, 'utf8')).toBe('{"format":2,"clusterId":"c"}')
})

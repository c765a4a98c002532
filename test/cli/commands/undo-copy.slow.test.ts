import { existsSync } from 'node:fs'
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { ownFolder } from '../harness.js'
import { runInProcess } from '../in-process.js'
import { type Played, played, unwrapped } from '../played.js'

const folder = ownFolder()
const SEGMENT = 'orders-0/00000000000000000000.log'
let incidents = 0

interface Night extends Played {
  readonly source: string
  readonly target: string
  next(): Promise<StepJson | undefined>
  /** Goes on to the first step that needs the operator, with every code accepted. */
  recover(): ReturnType<Played['run']>
}

/** The demo's incident at the question about a copy. */
async function asked(): Promise<Night> {
  const night = await played(loadNamedScenario('keep-offsets'))
  const [source, target] = [folder.path(`dead ${++incidents}`), folder.path(`survivor ${incidents}`)]
  await night.simulator.writeDisk(3, '/data/a', source)
  await night.simulator.writeDisk(1, '/data/a', target)
  await night.run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', source)
  const next = async () =>
    JSON.parse((await night.run('status', '--json')).stdout).steps.find(({ state }: StepJson) => state === 'ready')
  const recover = () => night.run('recover', '--yes', '--accept', 'stopForCopy,betterMissing,committedLoss')
  const { stdout } = await recover()
  expect(unwrapped(stdout)).toMatch(/needs your answer.* declare .*--log-dir .*PATH .* copyTarget .*--skip/)
  return { ...night, source, target, next, recover }
}

/** The same once broker 1 is named and stopped. */
async function stopped(): Promise<Night> {
  const night = await asked()
  await night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', night.target)
  const { stdout } = await night.run('recover', '--dry-run', '--all')
  expect(unwrapped(stdout)).toMatch(
    /Stop broker 1 for the copy.* Copy orders-0 and orders-1 .* Start broker 1\. .* Elect broker 1/,
  )
  await night.simulator.apply({ brokerDown: 1 })
  return night
}

async function finish(night: Night): Promise<{ cut: number; saved: number; produced: number }> {
  await night.simulator.loadDisk(1, '/data/a', night.target)
  await night.simulator.apply({ brokerUp: 1 })
  const { exit, stdout } = await night.recover()
  expect(exit, stdout).toBe(0)
  return JSON.parse((await night.run('incident', 'show', '--json')).stdout).totals
}

describe('the steps of a copy', () => {
  test('keep the offsets, and produce only what the copy displaced', async () => {
    const night = await stopped()
    await night.recover()
    expect(await readFile(join(night.target, SEGMENT))).toEqual(await readFile(join(night.source, SEGMENT)))
    expect(await finish(night)).toMatchObject({ cut: 40, saved: 40, produced: 40 })
  })

  test.each(['as it stopped', 'held by a killed copy'])('reach a survivor on its host, %s', async (state) => {
    const night = await asked()
    const host = ['--host-prefix', 'env', '--host-log-dirs', night.target]
    await night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', 'broker-1:', ...host)
    await night.simulator.apply({ brokerDown: 1 })
    expect(unwrapped((await night.run('recover', ...host)).stdout)).toMatch(
      /It takes about \d s if .* at 100 MiB\/s.* The old logs stay on their disk/,
    )
    const meta = join(night.target, 'meta.properties')
    if (state !== 'as it stopped') await rename(meta, `${meta}.held`)
    const { stdout } = await night.run('recover', '--yes', ...host)
    expect(unwrapped(stdout)).toMatch(/Copied .*2 logs to broker 1\. Its old logs are in broker-1:/)
    expect(await readFile(join(night.target, SEGMENT))).toEqual(await readFile(join(night.source, SEGMENT)))
    expect(await readdir(night.target)).toContain('meta.properties')
  })

  test('need a confirmation, and write nothing with --read-only', async () => {
    const night = await stopped()
    const before = await readFile(join(night.target, SEGMENT))
    expect(unwrapped((await night.run('recover')).stdout)).toMatch(/orders-0 4,200 5,000 .*not confirmed/)
    await expect(night.run('recover', '--yes', '--read-only')).rejects.toMatchObject({ reason: 'readOnly' })
    expect(await readFile(join(night.target, SEGMENT))).toEqual(before)
  })

  test("refuse the directories of a broker that is no surviving replica, and take any survivor's", async () => {
    const night = await asked()
    const answer = (path: string) => night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', path)
    await expect(answer(night.source)).rejects.toThrow(/belongs to broker 3 .*surviving replica \(brokers 1 and 2\)/)
    await expect(answer(folder.path('nowhere'))).rejects.toThrow(/nowhere/)
    const other = folder.path(`other ${incidents}`)
    await night.simulator.writeDisk(2, '/data/a', other)
    await answer(other)
    expect(await night.next()).toMatchObject({ id: 'stopForCopy', broker: 2, optional: true })
  })

  test('leave a damaged log to be saved, and copy the others', async () => {
    const night = await stopped()
    const bytes = await readFile(join(night.source, SEGMENT))
    await night.run('recover')
    bytes[100]! ^= 1
    await writeFile(join(night.source, SEGMENT), bytes)
    const { stdout, stderr } = await night.recover()
    expect(unwrapped(stdout)).toContain('Copied 1 of 2 logs')
    expect(stderr).toMatch(/^orders-0: /m)
    expect(await finish(night)).toMatchObject({ cut: 840, saved: 840, produced: 840 })
  })

  test('name the next command when the whole copy is refused', async () => {
    const night = await stopped()
    await night.run('recover')
    await rm(join(night.source, 'meta.properties'))
    await expect(night.recover()).rejects.toThrow(/meta\.properties.* recover --step copy --skip/)
    await night.run('recover', '--step', 'copy', '--skip')
    expect(await night.next()).not.toMatchObject({ kind: 'copy' })
  })
})

describe('a displaced log', () => {
  /** A finished copy. The survivor's orders-0 was only shorter, and its orders-1 had 40 records of its own. */
  async function copied() {
    const night = await stopped()
    const salvages = folder.path(`salvages ${incidents}`)
    await night.run('recover', '--yes', '--salvage', salvages)
    const copy = join(salvages, (await readdir(salvages)).find((name) => name.startsWith('copy-'))!)
    const kept = () => ['orders-0', 'orders-1'].filter((name) => existsSync(join(copy, name, 'displaced')))
    return { night, copy, kept }
  }

  test('stays while an undo is possible, and afterwards only if the in-sync replicas lack some of it', async () => {
    const { night, copy, kept } = await copied()
    await night.recover()
    expect(kept()).toEqual(['orders-0', 'orders-1'])
    await finish(night)
    expect(kept()).toEqual(['orders-1'])
    expect(unwrapped((await night.run('incident', 'show')).stdout)).toMatch(/Deleted 4,200 records .* of orders-0 from/)
    expect(await readdir(join(copy, 'orders-0'))).toEqual(['journal.json'])
  })

  test('stays if it is damaged', async () => {
    const { night, copy, kept } = await copied()
    const segment = join(copy, 'orders-0/displaced/00000000000000000000.log')
    const bytes = await readFile(segment)
    bytes[bytes.length - 1]! ^= 1
    await writeFile(segment, bytes)
    await finish(night)
    expect(kept()).toEqual(['orders-0', 'orders-1'])
  })
})

describe('undo-copy', () => {
  test('restores the logs, and the steps then save and produce what only the disk holds', async () => {
    const night = await stopped()
    const before = await readFile(join(night.target, SEGMENT))
    const salvages = folder.path(`salvages ${incidents}`)
    await night.run('recover', '--yes', '--salvage', salvages)
    const copy = join(salvages, (await readdir(salvages)).find((name) => name.startsWith('copy-'))!)
    const undo = (...words: string[]) => runInProcess(['kafka-recovery', 'undo-copy', copy, ...words])
    await expect(undo()).rejects.toMatchObject({ exit: 4 })
    expect(await readFile(join(night.target, SEGMENT))).not.toEqual(before)
    const { exit, stdout } = await undo('--yes', '--json')
    expect([exit, JSON.parse(stdout).partitions.map(({ outcome }: { outcome: string }) => outcome)]).toEqual([
      0,
      ['restored', 'restored'],
    ])
    expect(await readFile(join(night.target, SEGMENT))).toEqual(before)
    await night.recover()
    expect(await night.next()).toMatchObject({ id: 'start-1' })
    expect(await finish(night)).toMatchObject({ cut: 1_700, saved: 1_700, produced: 1_700 })
  })
})

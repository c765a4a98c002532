import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { demoHands } from '../../src/cli/tasks/demo-operator.js'
import { systemCalls } from '../../src/disks/copy/system-calls.js'
import { readMetadataLog } from '../../src/disks/inspection/metadata-log.js'
import { localDisks } from '../../src/hosts/hosts.js'
import type { Operator } from '../../src/recovery/drive/ports/operator.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played, unwrapped } from '../cli/played.js'
import { batchAt, votersBatch } from './metadata-log.js'
import { contentsOf } from './on-hosts.js'

const NODES = [1, 2, 3]
const METADATA = '__cluster_metadata-0'
const FIRST_SEGMENT = `${'0'.repeat(20)}.log`
const NO_OP = Buffer.from([1, 20, 0, 0])
const RECORDS = Buffer.concat([0, 1, 2].map((offset) => batchAt(offset, NO_OP)))

/** Three combined nodes of a static quorum have lost power. */
async function blackout() {
  const scenario = checkScenario(loadNamedScenario('blackout'), 'test')
  const night = await played(scenario)
  const dirOf = (node: number) => join(night.folder, String(node), 'a')
  const metadataOf = (node: number) => join(dirOf(node), METADATA)
  for (const node of NODES)
    appendFileSync(
      join(night.folder, `server-${node}.properties`),
      `controller.listener.names=CONTROLLER\nlisteners=CONTROLLER://ctl-${node}:9093\n`,
    )
  /** Replaces a node's metadata log by one segment. */
  const setLog = (node: number, bytes: Buffer, name = FIRST_SEGMENT) => {
    for (const file of readdirSync(metadataOf(node))) rmSync(join(metadataOf(node), file))
    writeFileSync(join(metadataOf(node), name), bytes)
  }
  const directoryOf = (node: number) =>
    /directory\.id=(.*)/.exec(readFileSync(join(dirOf(node), 'meta.properties'), 'utf8'))![1]!
  const makeDynamic = async () => {
    for (const node of NODES) {
      const { end, basis } = await readMetadataLog(localDisks, dirOf(node), 'whole')
      appendFileSync(join(metadataOf(node), basis.segments.at(-1)!), votersBatch(end!.offset, NODES, directoryOf))
    }
  }
  const recover = async (...options: string[]) => unwrapped((await night.run('recover', ...options)).stdout)
  return {
    ...night,
    scenario,
    dirOf,
    metadataOf,
    directoryOf,
    setLog,
    makeDynamic,
    recover,
    disks: () => NODES.map((node) => contentsOf(dirOf(node))),
  }
}

describe.each([
  ['a wrong checksum in its first batch', Buffer.from(RECORDS).fill(255, 30, 40), FIRST_SEGMENT],
  ['a wrong length in its first batch', Buffer.from(RECORDS).fill(1, 10, 11), FIRST_SEGMENT],
  ['only zeros', Buffer.alloc(5000), FIRST_SEGMENT],
  ['no first segment', batchAt(500, NO_OP), `${'500'.padStart(20, '0')}.log`],
])('a metadata log with %s', (_, bytes, name) => {
  test('is damaged, is named as a risk of the rebuild, and is saved before it is moved out', async () => {
    const { setLog, run, recover, disks, metadataOf } = await blackout()
    for (const node of [1, 2]) setLog(node, bytes, name)
    const before = disks()
    expect((await run('status')).stdout).toMatch(/1 .*DAMAGED/)
    await recover('--yes')
    expect(await recover('--dry-run')).toContain('The copy of nodes 1 and 2 is damaged, and the newest changes may')
    expect(disks()).toEqual(before)

    const [, folder] = /Saved 3 copies of the metadata log in (\S+),/.exec(
      await recover('--yes', '--accept', 'staleMetadata'),
    )!
    for (const node of [1, 2]) {
      expect(readFileSync(join(folder!, `copy-${node}`, METADATA, name))).toEqual(bytes)
      expect(existsSync(metadataOf(node))).toBe(false)
    }
  })

  test('is not outvoted by a history without topics', async () => {
    const { setLog, recover, disks } = await blackout()
    setLog(1, bytes, name)
    for (const node of [2, 3]) setLog(node, RECORDS)
    const before = disks()
    expect(await recover('--yes', '--accept', 'staleMetadata,unprovenRemedy')).toMatch(
      /Choose which history.+node 1 cannot be compared with it, and may have topics/,
    )
    expect(disks()).toEqual(before)
  })
})

test('the dry run asks for a missing directory, and offers the rebuild only once it exists', async () => {
  const { run, recover, dirOf, setLog, makeDynamic } = await blackout()
  await makeDynamic()
  setLog(1, Buffer.alloc(5000))
  rmSync(dirOf(2), { recursive: true })
  await run('declare', '--broker', '2', '--disks', 'emptied')
  const lacking = await recover('--dry-run', '--all')
  expect(lacking).toContain(`${dirOf(2)} on node 2 does not exist. Mount its volume`)
  expect(lacking).not.toContain('Rebuild the quorum')
  mkdirSync(dirOf(2))
  expect(await recover('--dry-run')).toContain('Rebuild the quorum on node 3')
})

test('one approval covers the stop of a running node with another history, its remedy, and the new quorum', async () => {
  const { auto, setLog, directoryOf, dirOf, simulator, scenario, folder } = await blackout()
  setLog(1, votersBatch(0, [1], directoryOf))
  const lock = await open(join(dirOf(1), '.lock'), 'a')
  onTestFinished(() => lock.close())
  systemCalls().tryLock(lock.fd)
  const dryRuns: string[][] = []
  const confirm: Operator['confirm'] = async (request) => {
    if (request.kind !== 'dryRun') return request.kind === 'step' && request.phrase === null ? 'yes' : 'no'
    dryRuns.push(request.dryRun.steps.flatMap(({ step }) => (step.kind === 'inspect' ? [] : step.kind)))
    return dryRuns.length === 1 ? 'yes' : 'no'
  }
  const hands = demoHands({ simulator, scenario, folder })
  await auto({
    takesTimeToAnswer: true,
    confirm,
    onHost: (step) => (step.kind === 'stop' ? lock.close() : hands.onHost(step)),
  })
  expect(dryRuns[0]).toEqual(['stop', 'remedy', 'restoreQuorum', 'restoreQuorum', 'restoreQuorum', 'wait'])
  expect(simulator.inspect().runningVoters).toEqual(new Set(NODES))
  expect(dryRuns[1]).toContain('start')
})

test.each([
  ['is empty, as after a start that the quorum refused', Buffer.alloc(0), true],
  ['has no topic', RECORDS, true],
  ['is damaged in its first batch', Buffer.from(RECORDS).fill(255, 30, 40), false],
  ['is damaged before any topic', Buffer.from(RECORDS).fill(255, 100, 110), false],
  ['has only zeros', Buffer.alloc(5000), false],
])('the advice to format a disk of another cluster is right if its metadata log %s', async (_, bytes, isAdvised) => {
  const { run, dirOf, metadataOf, setLog } = await blackout()
  const meta = readFileSync(join(dirOf(3), 'meta.properties'), 'utf8').replace('SIMULATED-blackout', 'SIMULATED-other')
  rmSync(dirOf(3), { recursive: true })
  mkdirSync(metadataOf(3), { recursive: true })
  writeFileSync(join(dirOf(3), 'meta.properties'), meta)
  setLog(3, bytes)
  const advice = unwrapped((await run('inspect', '--broker', '3')).stdout)
  expect(advice.includes('kafka-storage format')).toBe(isAdvised)
  expect(advice.includes('Do not edit the id or format')).toBe(!isAdvised)
})

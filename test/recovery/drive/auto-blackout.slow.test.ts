import { readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Operator } from '../../../src/recovery/drive/ports/operator.js'
import { NodeReader } from '../../../src/recovery/read/read-nodes.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { dryRunView } from '../../../src/views/dry-run.js'
import { documentText } from '../../../src/views/render.js'
import { played, unwrapped } from '../../cli/played.js'
import { countLogReads } from '../../hosts/log-reads.js'
import { logOn } from '../../hosts/on-hosts.js'

const VOTERS = 'restoreQuorum-1 restoreQuorum-2 restoreQuorum-3 wait-fenced'

async function blackout(changes: object = {}) {
  const night = await played({ ...loadNamedScenario('blackout'), ...changes })
  /** Runs Auto for a person who confirms everything. `meanwhile` happens during each confirmation, counted from 1. */
  async function recover(meanwhile: (confirmation: number) => void = () => {}) {
    const [asked, shown]: [string[], string[]] = [[], []]
    const confirm: Operator['confirm'] = async (request) => {
      if (request.kind === 'dryRun') {
        const { details, summary } = dryRunView(request)
        asked.push(request.dryRun.steps.map(({ step }) => step.id).join(' '))
        shown.push(unwrapped(documentText([...details, ...summary], { width: 200, all: true }).join('\n')))
      } else if (request.kind === 'step' && request.changes) asked.push(request.step.id)
      else return 'yes'
      meanwhile(asked.length)
      if (asked.length > 4) return 'no'
      return 'yes'
    }
    const { turn, said } = await night.auto({ takesTimeToAnswer: true, confirm })
    expect(turn, said).toBe('next')
    return { asked, shown }
  }
  const pathOf = (node: number, ...names: string[]) => join(night.folder, String(node), 'a', ...names)
  return { ...night, recover, pathOf }
}

test('a blackout takes two approvals, and reads each log once', async () => {
  const logReads = countLogReads()
  const { asked, shown } = await (await blackout()).recover()
  expect(asked).toEqual([VOTERS, expect.stringMatching(/^remedy-2 remedy-3 .*elect/)])
  expect(shown[1]).toMatch(
    /move out \S+2\/a\/recovery-point.*move out \S+3\/a\/recovery-point.*Truncated +nothing\s+Lost +nothing/,
  )
  expect(Object.values(logReads())).toEqual([1, 1, 1, 1, 1, 1])
})

test('remedies of a metadata log and of a hidden log are within the two approvals', async () => {
  const { recover, pathOf } = await blackout()
  writeFileSync(pathOf(2, '__cluster_metadata-0', 'leader-epoch-checkpoint'), Buffer.alloc(80))
  writeFileSync(pathOf(1, 'orders-0', 'partition.metadata'), Buffer.alloc(43))
  const { asked } = await recover()
  expect(asked).toEqual([expect.stringMatching(/remedy-2.* restoreQuorum-2/), expect.stringMatching(/^remedy-1/)])
})

test('what changes on a disk during an approval is read again, and its remedy is confirmed', async () => {
  const logReads = countLogReads()
  const { recover, pathOf } = await blackout()
  const log = pathOf(3, 'orders-0')
  const segment = join(log, readdirSync(log).findLast((name) => name.endsWith('.log'))!)
  const { asked } = await recover((confirmation) => {
    if (confirmation === 1) truncateSync(segment, statSync(segment).size - 10)
    if (confirmation === 2) writeFileSync(pathOf(2, 'cleaner-offset-checkpoint'), Buffer.alloc(80))
  })
  expect(asked.slice(2)).toEqual(['remedy-2'])
  expect(Object.entries(logReads()).flatMap(([path, reads]) => (reads > 1 ? path : []))).toEqual([`broker-3:${log}`])
})

test('leaders that no quorum has fenced yet do not make a reading repeat itself', async () => {
  const { run, pathOf } = await blackout()
  const brokers = [1, 2, 3].map((id) => ({ id, logDirs: ['/a'] }))
  const led = { partition: 0, assignment: [1], leader: 1, leaderEpoch: 0, isr: [1], logs: { 1: logOn('/a', 9) } }
  const topics = [{ name: 'orders', partitions: [led] }]
  const running = await played({ ...loadNamedScenario('blackout'), brokers, topics })
  for (const { id } of brokers) {
    rmSync(pathOf(id, '__cluster_metadata-0'), { recursive: true })
    await running.simulator.writeMetadataLog(pathOf(id))
  }
  const read = vi.spyOn(NodeReader.prototype, 'read')
  onTestFinished(() => read.mockRestore())
  expect((await run('recover', '--dry-run')).stdout).toContain('controller only')
  expect(read).toHaveBeenCalledTimes(1)
})

test.each([
  ['gone', false],
  ['intact', true],
])('the unclean election setting of an unreadable voter that is %s needs a step: %s', async (disks, isNeeded) => {
  const { run, walk, folder } = await blackout()
  rmSync(join(folder, 'server-1.properties'))
  const steps = async (): Promise<string[]> =>
    JSON.parse((await run('status', '--json')).stdout).steps.map(({ kind }: { kind: string }) => kind)
  await walk(async ({ kind, broker }) => kind === 'wait' || (broker !== null && broker !== 1 && kind !== 'start'))
  const before = await steps()
  expect(before.indexOf('disableUnclean')).toBeGreaterThan(before.indexOf('inspect'))
  expect(before.indexOf('disableUnclean')).toBeLessThan(before.indexOf('start'))
  await run('declare', '--broker', '1', '--disks', disks)
  const after = await steps()
  expect([after.includes('start'), after.includes('disableUnclean')]).toEqual([true, isNeeded])
  const said = await walk(async ({ kind }) => kind !== 'start')
  expect(said.includes('Switched unclean leader election off for 1 topic'), said).toBe(isNeeded)
})

test('a topic that is known to allow unclean elections does not wait for the question about an unreadable voter', async () => {
  const config = { 'unclean.leader.election.enable': 'true' }
  const topics = loadNamedScenario('blackout').topics.map((topic) => ({ ...topic, config }))
  const { walk, folder } = await blackout({ topics })
  rmSync(join(folder, 'server-1.properties'))
  const kinds: string[] = []
  await walk(async ({ kind, broker }) => kinds.push(kind) > 0 && kind !== 'disableUnclean' && broker !== 1)
  expect(kinds.at(-1)).toBe('disableUnclean')
})

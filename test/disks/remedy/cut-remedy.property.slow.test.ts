import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { type Disk, REMEDIED, repeatSegment } from '../../hosts/faults.js'
import { OUTAGE, onHosts } from '../../hosts/on-hosts.js'
import { CuttingPrefix } from '../../real-brokers/starts/cutting-prefix.js'
import { runs } from '../../runs.js'
import { salvageFolder } from '../../salvage/take/salvage-bench.js'

const ACCEPT = ['--accept', 'unprovenRemedy']
/** The long tests cut before every command, and the others before a share of them. */
const STRIDE = Math.ceil(24 / runs(20))

describe.each(['HUP', 'KILL'] as const)('a remedy whose shell gets SIG%s before any one of its commands', (signal) => {
  test.each<[string, (disk: Disk) => void]>([
    ['an epoch checkpoint', REMEDIED['a zeroed epoch checkpoint']!.make],
    ['a segment', repeatSegment],
    ['meta.properties', REMEDIED['no meta.properties']!.make],
  ])('to %s is finished by a rerun, or undone', async (_, make) => {
    const prefix = new CuttingPrefix(`${salvageFolder()}-cut`)
    for (let [at, turn] = [signal === 'HUP' ? 0 : STRIDE >> 1, 0]; ; [at, turn] = [at + STRIDE, turn + 1]) {
      const { disk, night, run, open, dirs, remedyFolder } = await onHosts(OUTAGE, [prefix.command])
      const logs = () => dirs().map(({ 'meta.properties': meta, ...others }) => [meta !== undefined, others])
      const healthy = logs()
      make(disk)
      const damaged = dirs()
      prefix.plan(at, signal)
      await run('recover', '--yes', ...ACCEPT).catch(() => {})
      const missed = await prefix.missedCommand()
      if (missed === null) return expect(at).toBeGreaterThan(10)
      prefix.plan()
      const isJournalled = readdirSync(join(night.folder, 'home', 'salvages')).some((name) =>
        name.startsWith('remedy-'),
      )
      if (isJournalled && turn % 2 === 0) {
        await run('undo-remedy', remedyFolder(), '--yes').catch(() => {})
        expect(dirs(), missed).toEqual(damaged)
      } else {
        await run('recover', '--yes', ...ACCEPT)
        expect([logs(), await open()], missed).toEqual([healthy, ['start-1']])
      }
    }
  })
})

test.each([[[]], [['index']], [['index', 'timeindex']]])(
  'the draft of a segment that was moved out takes its place, with the indexes %j',
  async (suffixes) => {
    const { disk, run, open } = await onHosts()
    const base = join(disk.b, disk.log, '0'.repeat(20))
    const records = readFileSync(`${base}.log`)
    renameSync(`${base}.log`, `${base}.log.remedy-20260101T000000Z`)
    for (const suffix of suffixes) writeFileSync(`${base}.${suffix}`, '')
    await run('recover', '--yes')
    expect([existsSync(`${base}.log`) && readFileSync(`${base}.log`), await open()]).toEqual([records, ['start-1']])
  },
)

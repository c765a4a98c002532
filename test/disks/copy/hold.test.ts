import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { hostMachine } from '../../../src/disks/copy/host-machine.js'
import { ASIDE, SCRATCH, stagingName } from '../../../src/disks/copy/machine.js'
import { HELD_META, HOLDING_META, META_PROPERTIES } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { hostsBehind, SHELLS } from '../../hosts/prefixes.js'
import { madeDisk } from '../log-dir/made-disk.js'

describe.runIf(process.platform === 'linux').each(SHELLS)('a shell with %s that ends during a hold', (_, prefix) => {
  async function endedAfter(change: (dir: string) => void) {
    const [dir, disks] = [madeDisk({}), hostsBehind(prefix()).disks()]
    await hostMachine(disks, 1).hold({ broker: 1, dirs: [hostPath(1, dir)] })
    change(dir)
    await expect(disks.shellOf(1).run('exit 0')).rejects.toThrow('was lost')
    const has = (name: string) => existsSync(join(dir, name))
    return { meta: readFileSync(join(dir, META_PROPERTIES), 'utf8'), isHeld: has(HELD_META), hasLog: has('t-0') }
  }
  const halfExchange = (dir: string) =>
    mkdirSync(join(dir, stagingName('1'), SCRATCH, ASIDE, 't-0'), { recursive: true })

  test('rolls an interrupted exchange back, and releases the broker', async () => {
    expect(await endedAfter(halfExchange)).toMatchObject({ isHeld: false, hasLog: true })
  })

  test('keeps the hold if a log cannot return to its place', async () => {
    const left = await endedAfter((dir) => {
      halfExchange(dir)
      symlinkSync('nowhere', join(dir, 't-0'))
    })
    expect(left).toEqual({ meta: HOLDING_META, isHeld: true, hasLog: false })
  })

  test("keeps a start script's meta.properties beside the original", async () => {
    const left = await endedAfter((dir) => writeFileSync(join(dir, META_PROPERTIES), 'formatted'))
    expect(left).toMatchObject({ meta: 'formatted', isHeld: true })
  })
})

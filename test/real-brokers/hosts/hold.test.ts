import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { withHold } from '../../../src/disks/copy/held-dirs.js'
import { Hosts } from '../../../src/hosts/hosts.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { sharedCluster } from '../guided/stage.js'
import { BROKER_USER } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

describe('a broker that is held on its host', () => {
  const current = sharedCluster({ brokers: 1, uid: BROKER_USER })

  test.each([
    ['all of its directories', ['a', 'b'] as const],
    ['one without the metadata log', ['b'] as const],
  ])('in %s neither starts nor is formatted', async (_, held) => {
    const stage = current()
    const broker = stage.kafka.broker(1)
    const { disk, expectRecords } = await stoppedWithRecords(stage, `held-${held.length}`)
    const identities = () => [disk.a, disk.b].map((dir) => readFileSync(join(dir, 'meta.properties'), 'utf8'))
    const before = identities()
    const hosts = new Hosts({ hostPrefix: ['env'], hostLogDirs: disk.a })
    onTestFinished(() => hosts.close())
    const dirs = held.map((name) => hostPath(1, disk[name]))
    await withHold(hosts.disks(), { broker: 1, dirs }, async ({ confirm }) => {
      for (const format of [false, true]) {
        await broker.launch({ format })
        await expect.poll(() => broker.isRunning).toBe(false)
        for (const dir of dirs) await confirm(dir)
      }
    })
    expect(identities()).toEqual(before)
    await broker.start()
    await expectRecords()
  })
})

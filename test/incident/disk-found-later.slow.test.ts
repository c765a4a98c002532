import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { logTo } from '../cli/one-partition.js'
import { played, unwrapped } from '../cli/played.js'

const RECOVER = ['recover', '--yes', '--accept', 'recreateEmpty,committedLoss,betterMissing']
const ON_BROKER_2 = { partition: 0, assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: logTo(5) } }

describe.each([false, true])('a disk that is found later (after another outage: %s)', (hasOtherOutage) => {
  /** Recovers t-0 without its last leader, broker 3. */
  async function recoveredWithout(logs: object) {
    const assignment = Object.keys(logs).map(Number)
    const offline = { partition: 0, assignment, leader: -1, leaderEpoch: 6, isr: [], elr: [3], lastKnownElr: [3], logs }
    const { run, simulator, folder } = await played({
      clusterId: 'SIMULATED-found',
      brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && { state: 'down', stopped: 'kill' }) })),
      topics: [
        { name: 't', config: { 'retention.ms': '-1' }, partitions: [offline] },
        { name: 'other', partitions: [ON_BROKER_2] },
      ],
    })
    const disk = join(folder, 'disk')
    await simulator.writeDisk(3, '/d', disk)
    const text = async (...args: string[]) => unwrapped((await run(...args)).stdout)
    const declare = (...args: string[]) => run('declare', '--broker', '3', '--disks', ...args)
    await declare('gone')
    await run(...RECOVER)
    if (hasOtherOutage) {
      await simulator.apply({ brokerDown: 2 })
      await run('status')
      await simulator.apply({ brokerUp: 2 })
      await run(...RECOVER)
    }
    return { text, declare, disk }
  }

  test('is asked for before its broker starts, although no replica is assigned to that any more', async () => {
    const { text, declare } = await recoveredWithout({ 3: logTo(70) })
    await declare('intact')
    const said = await text(...RECOVER)
    expect(said).toContain('--disks intact --log-dir PATH')
    expect(said).not.toContain('at any time')
    await declare('intact')
    expect(await text('recover', '--yes', '--accept', 'unsavedDisk')).toContain('No step is left')
  })

  test.each(['readable', 'intact'])('ends a total loss once it is declared %s and saved', async (disks) => {
    const { text, declare, disk } = await recoveredWithout({ 3: logTo(70) })
    expect(await text('status')).toContain('LOST ENTIRELY')
    await declare(disks, '--log-dir', disk)
    expect(await text(...RECOVER)).toContain('Replayed: 70 records')
    expect(await text('status')).not.toMatch(/LOST|may have lost/)
  })

  test.each([
    ['has all its records', 500, 480],
    ['ends below its log start', 450, 450],
  ])('shows its deletions if the leader %s', async (_, end, servedBelow) => {
    const { text, declare, disk } = await recoveredWithout({
      1: logTo(end),
      3: logTo(500, { 0: 480 }, { logStartOffset: 480 }),
    })
    await declare('readable', '--log-dir', disk)
    const said = await text(...RECOVER)
    expect(said).toContain(`OFFSETS TO DELETE t-0 0 to ${servedBelow - 1}`)
    expect(said).not.toContain('no folder at hand')
  })
})

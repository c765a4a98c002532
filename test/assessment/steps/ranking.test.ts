import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { runInProcess } from '../../cli/in-process.js'
import { ACCEPT, logTo, onePartition, RECOVER } from '../../cli/one-partition.js'

describe.each([
  ['was refilled', logTo(120), logTo(4, { 5: 0 }), 1],
  ['has a shortened epoch history', logTo(35, { 2: 0 }), logTo(90, { 3: 30 }, { highWatermark: 32 }), 2],
  ['has diverged', logTo(120), logTo(110, { 0: 0, 5: 100 }), 2],
])('if the newer log %s', (_, older, newer, best) => {
  async function outage() {
    const night = await onePartition({ 1: older, 2: newer, 3: newer })
    await night.run('declare', '--broker', '3', '--disks', 'gone')
    return night
  }

  test(`replicas, plan and recover all choose broker ${best}`, async () => {
    const { json, text } = await outage()
    const [planned] = (await json('plan', 't-0', ...ACCEPT)).partitions
    expect(planned).toMatchObject({ designatedLeader: best, byHand: false })
    expect((await json('replicas', 't-0')).partitions[0].replicas[best - 1]).toMatchObject({ rank: 1 })
    expect(await text(...RECOVER)).toContain(`Elect broker ${best} for t-0`)
    expect((await json('incident', 'show')).totals.cut).toBe(planned.loss.atLeast)
  })

  test('a saved plan elects that broker too', async () => {
    const { run, json, folder } = await outage()
    await run('plan', 't-0', ...ACCEPT, '--output', join(folder, 'plan.json'))
    const { outcome } = await json('elect', '--plan', join(folder, 'plan.json'), '--yes', ...ACCEPT)
    expect(outcome).toMatchObject([{ result: 'elected', leader: best }])
  })

  test("the KIP's command keeps the newer log, and warns if that is not the best", async () => {
    const { server } = await outage()
    const args = ['--all-offline-partitions', '--automated-recovery', '--dry-run', '--accept', 'contested', '--json']
    const { stdout } = await runInProcess(['kafka-unclean-recovery', ...args, ...server])
    expect(JSON.parse(stdout).plan.partitions).toMatchObject([{ designatedLeader: 2 }])
    const undecided = await runInProcess(['kafka-unclean-recovery', ...args.slice(0, 3), '--json', ...server])
    for (const said of [stdout, undecided.stdout])
      expect(said.includes('kafka-recovery would elect broker 1')).toBe(best === 1)
  })
})

test.each([1, 4])('a preference chooses broker %i of the equal logs that outrank an emptied one', async (preferred) => {
  const refilled = logTo(4, { 5: 0 })
  const { run, json } = await onePartition(
    { 1: logTo(120), 2: refilled, 3: refilled, 4: logTo(120) },
    { brokers: [1, 2, 3, 4] },
  )
  await run('declare', '--broker', '3', '--disks', 'gone')
  const { partitions } = await json('plan', 't-0', ...ACCEPT, '--prefer-broker', `${preferred}`)
  expect(partitions).toMatchObject([{ designatedLeader: preferred }])
})

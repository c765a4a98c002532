import { describe, expect, test } from 'vitest'
import { logTo, onePartition, RECOVER } from '../../cli/one-partition.js'

describe('truncated offsets that only another state folder has saved', () => {
  async function electedByColleague(...flags: string[]) {
    const newer = logTo(110, { 0: 0, 5: 100 })
    const night = await onePartition({ 1: logTo(130), 2: newer, 3: newer })
    for (const run of [night.run, night.runAsColleague]) await run('declare', '--broker', '3', '--disks', 'gone')
    await night.run('status')
    await night.runAsColleague(...RECOVER, ...flags)
    return night
  }

  test('are not lost once the topic shows their replay', async () => {
    const { run, json, text } = await electedByColleague()
    expect(await run(...RECOVER)).toMatchObject({ exit: 0 })
    const { partitions } = await json('incident', 'show')
    expect(partitions).toMatchObject([{ cut: 30, saved: 30, replayedElsewhere: 30, produced: 0 }])
    expect(await text('incident', 'show')).toContain(
      '0 records; the topics show that another run has replayed 30 offsets',
    )
  })

  test('fail the run until then', async () => {
    const { run, runAsColleague, text } = await electedByColleague('--skip-replay', 't')
    expect(await run(...RECOVER)).toMatchObject({ exit: 1 })
    expect(await text('status')).toMatch(/NOT SAVED: 30 offsets of t-0.* saved them with another state folder/)
    const { folders } = JSON.parse((await runAsColleague('incident', 'show', '--json')).stdout)
    await runAsColleague('salvage', 'produce', ...folders, '--yes')
    expect(await text('status')).not.toContain('NOT SAVED')
  })
})

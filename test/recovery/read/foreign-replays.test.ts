import { describe, expect, test } from 'vitest'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { findForeignReplays } from '../../../src/recovery/read/foreign-replays.js'
import { labelledProducer, positionOf } from '../../../src/salvage/produce/batch-label.js'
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

describe('a label whose position equals that of lost offsets', () => {
  const name = { topic: 't', partition: 0 }
  const lost = { epoch: 3, from: 100, to: 129 }
  /** The offsets of epoch 4 that lie at the same positions. */
  const from =
    (positionOf('t-0', { epoch: 3, offset: 100 }) - positionOf('t-0', { epoch: 4, offset: 0 }) + 2 ** 28) % 2 ** 28
  const other = { epoch: 4, from, to: from + 29 }

  async function found(origins: typeof lost, produced: readonly (typeof lost)[]) {
    const cluster = { idempotentProducers: async () => [{ ...name, ...labelledProducer('t-0', [origins], 7, 0) }] }
    const snapshot = { partitions: [{ ...name, leader: 1, leaderEpoch: 8 }] }
    const progress = {
      partitions: [
        {
          ...newlyWatched(name),
          cut: [lost, ...produced],
          saved: [{ folder: '/own', leaderEpoch: 6, ranges: produced }],
          produced,
        },
      ],
    }
    const assessment = { reading: { snapshot, missingFolders: new Set() }, incident: { progress } }
    return (await findForeignReplays(cluster, assessment as never, 1_000)).length > 0
  }

  test('counts if it names those offsets', async () => expect(await found(lost, [])).toBe(true))
  test('does not count if it is of another leader epoch', async () => expect(await found(other, [])).toBe(false))
  test('does not count if a replay of this incident may have sent it', async () =>
    expect(await found(lost, [other])).toBe(false))
})

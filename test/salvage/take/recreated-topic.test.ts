import { readdirSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { checkpoint, electedAt, fileAt, madeDisk, offsets, takeDisks } from '../../disks/log-dir/made-disk.js'
import { batch } from '../made-salvage.js'
import { salvageFolder } from './salvage-bench.js'

/** Saves offsets 10 to 14 of t-0, whose topic has this id both on the disk and in the report. */
function save(topicId: string | null, folder: string, isDamaged = false) {
  const batches = offsets(0, 15).map((offset) => batch([offset]))
  if (isDamaged) for (const one of batches.slice(10)) one.fill(0xff, one.length - 4)
  const disk = madeDisk({
    [fileAt(0)]: Buffer.concat(batches),
    't-0/leader-epoch-checkpoint': checkpoint('5 0'),
    't-0/partition.metadata': topicId && `version: 0\ntopic_id: ${topicId}`,
    'replication-offset-checkpoint': checkpoint('t 0 15'),
  })
  const elected = electedAt(10)
  return takeDisks([disk], [{ ...elected, leaderLog: { ...elected.leaderLog, topicId } }], folder)
}

describe.each([
  ['saved', false],
  ['missing', true],
])('a folder with %s records of a partition', (_, isDamaged) => {
  test.each([
    ['old', 'new'],
    [null, 'new'],
    ['old', null],
  ])('of topic id %s refuses those of topic id %s, and stays as it is', async (before, now) => {
    const folder = salvageFolder()
    expect((await save(before, folder, isDamaged))()[isDamaged ? 'missing' : 'saved']).toEqual(offsets(10, 15))
    const state = async () => [readdirSync(folder, { recursive: true }), await readManifest(folder)]
    const held = await state()
    await expect(save(now, folder)).rejects.toMatchObject({
      name: 'InputFileError',
      message: `${folder}: holds t-0 with topic id ${before ?? 'unknown'}, and this save has topic id ${now ?? 'unknown'}: name a new folder`,
    })
    expect(await state()).toEqual(held)
  })

  test.each(['old', null])('of topic id %s accepts a second save of that topic', async (topicId) => {
    const folder = salvageFolder()
    await save(topicId, folder, isDamaged)
    expect((await save(topicId, folder))()).toMatchObject({ saved: offsets(10, 15), missing: [], savedBrokers: [1] })
  })
})

import { expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../../src/incident/detectors/remembered.js'
import { encodeBatch } from '../../../../src/kafka/records/encode-batch.js'
import { recordSalvage, recordWholeDisks } from '../../../../src/recovery/drive/perform/record-salvage.js'
import { SAMPLE_PROGRESS, watchedPartition } from '../../../incident/sample-progress.js'
import { memoryStore } from '../../../memory-store.js'
import { madeSalvage } from '../../../salvage/made-salvage.js'

const [OLD_ID, NEW_ID] = ['A'.repeat(22), `${'B'.repeat(21)}A`]
const ranges = [{ from: 0, to: 0, epoch: 1 }]
const batches = [encodeBatch({ records: [{ offset: 0, timestamp: 1, key: null, value: null, headers: [] }] })]

test.each([recordSalvage, recordWholeDisks])(
  'the files of a deleted topic do not count as saved: %o',
  async (record) => {
    const partitions = ['kept', 'recreated'].map((topic) => {
      const watched = watchedPartition(topic, { saved: [] })
      return { ...watched, state: { ...watched.state!, topicId: topic === 'kept' ? OLD_ID : NEW_ID } }
    })
    const stores = {
      memory: memoryStore(NOTHING_REMEMBERED),
      progress: memoryStore({ ...SAMPLE_PROGRESS, partitions }),
    }
    const { folder } = await madeSalvage(partitions.map(({ topic }) => ({ topic, topicId: OLD_ID, batches, ranges })))
    await record(stores, folder)
    expect(stores.progress.kept.partitions.map(({ saved }) => saved.length)).toEqual([1, 0])
  },
)

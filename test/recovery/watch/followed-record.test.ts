import { expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { NOTHING_SEEN } from '../../../src/incident/state/seen-placements.js'
import type { ClusterStore } from '../../../src/lib/files/cluster-store.js'
import { FollowedRecord } from '../../../src/recovery/watch/followed-record.js'
import { memoryStore } from '../../memory-store.js'

test.each(['memory', 'progress', 'directories'] as const)('a closed record writes its %s no more', async (part) => {
  const stores = {
    memory: memoryStore(NOTHING_REMEMBERED),
    progress: memoryStore(NO_PROGRESS),
    directories: memoryStore(NOTHING_SEEN),
  }
  const record = new FollowedRecord(stores)
  const write = () => (record[part] as ClusterStore<object>).update('a', (kept) => ({ ...kept }))
  await write()
  await record.close()
  await expect(write()).rejects.toThrow('the console was left')
  expect(stores[part].writes).toBe(1)
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Replica, replicasBestFirst } from '../../../src/assessment/steps/partition.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'
import { runs } from '../../runs.js'

const STATE = { replicas: [1, 2, 3], isr: [], elr: [], lastKnownElr: [] } as unknown as PartitionState

type Log = Omit<Parameters<typeof replicaLog>[1], 'logStartOffset'>

function order(...logs: Log[]) {
  const replicas = logs.map((log, index) => ({
    broker: index + 1,
    log: replicaLog(index + 1, { logStartOffset: 0, ...log }),
    returns: true,
    isRefilled: false,
  }))
  return replicasBestFirst(STATE, replicas as Replica[]).map(({ broker }) => broker)
}

const offsets = fc.integer({ min: 1, max: 20 })

test('a log stays the best if a kill has left it with a shortened epoch history and an old high watermark', async () => {
  const incident = fc.record({
    shared: offsets,
    tail: fc.nat(20),
    written: offsets,
    deleted: fc.nat(20),
    checkpoints: fc.tuple(fc.nat(20), fc.nat(40)),
  })
  const property = fc.property(incident, ({ shared, tail, written, deleted, checkpoints: [ofOlder, ofNewer] }) => {
    const end = shared + written
    const older: Log = { logEndOffset: shared + tail, highWatermark: Math.min(ofOlder, shared), epochs: [[0, 0]] }
    const epochs: Log['epochs'] = [[3, Math.min(shared + deleted, end - 1)]]
    expect(order(older, { logEndOffset: end, highWatermark: Math.min(ofNewer, end), epochs })).toEqual([2, 1])
  })
  await fc.assert(property, { numRuns: runs(200) })
})

const refilled = (from: number): Log => ({ logEndOffset: 8, highWatermark: 8, epochs: [[5, from]] })
const original = (highWatermark: number): Log => ({ logEndOffset: 13, highWatermark, epochs: [[0, 0]] })

test.each([
  ['its epoch begins at offset 0', [refilled(0), original(0)]],
  ['its epoch begins among the committed records', [refilled(4), original(10)]],
  ['another log shows that its epoch begins at offset 0', [refilled(4), refilled(0), original(0)]],
])('a newer log ranks below the original one if %s', (_, logs) => {
  expect(order(...logs)[0]).toBe(logs.length)
})

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { logTo, onePartition } from '../../cli/one-partition.js'

test.each([
  ['answers', [], 'start'],
  ['denies the read', [ErrorCode.TOPIC_AUTHORIZATION_FAILED], 'chooseLeader'],
])('a last leader that stopped cleanly starts only if the running replica is read: it %s', async (_, errors, kind) => {
  const { simulator, folder, run, json } = await onePartition(
    { 2: logTo(15), 3: logTo(15) },
    { down: { 3: 'clean' }, brokers: [2, 3] },
  )
  for (const error of errors) simulator.addFault({ broker: 2, api: 'ListOffsets', error })
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '3', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
  await run('recover', '--yes')
  expect((await json('status')).steps.find(({ state }: { state: string }) => state === 'ready').kind).toBe(kind)
})

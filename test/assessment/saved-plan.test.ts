import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo, onePartition } from '../cli/one-partition.js'

test('a partition that a saved plan skips for a risk asks for a new plan, which then elects it', async () => {
  const logs = { 1: logTo(3100), 2: logTo(110, { 0: 0, 4: 100 }) }
  const { text, folder } = await onePartition(logs, { down: {}, state: { elr: [], lastKnownElr: [] } })
  const [first, second] = [join(folder, 'first.json'), join(folder, 'second.json')]
  const accept = ['--accept', 'contested,committedLoss']
  await text('plan', '--all-offline-partitions', '--output', first)
  expect(await text('elect', '--plan', first, '--yes', ...accept)).toContain('make a new plan with --accept contested')
  await text('plan', '--all-offline-partitions', '--output', second, ...accept)
  await text('elect', '--plan', second, '--yes', ...accept)
  expect(await text('status')).not.toContain('OFFLINE')
})

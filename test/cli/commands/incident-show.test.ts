import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { recovery } from '../harness.js'
import { played } from '../played.js'

test('incident show dates saved records by their timestamps, and unread ones by the last kept record', async () => {
  const { run } = await played(loadNamedScenario('longest-is-not-best'))
  const recovered = JSON.parse((await run('recover', '--yes', '--disks', '3=gone', '--json')).stdout)
  const { folders, outages, recordWindows } = JSON.parse((await run('incident', 'show', '--json')).stdout)
  const lines = (await recovery('salvage', 'show', folders[0], '--json')).stdout
  const times = [...lines.matchAll(/"timestamp":(\d+)/g)].map(([, ms]) => new Date(Number(ms)).toISOString()).sort()
  const [unread, saved] = recordWindows
  expect(saved).toEqual({ topic: 'orders', fate: 'saved', partitions: [0], from: times[0], to: times.at(-1) })
  expect(unread).toMatchObject({ fate: 'maybeLost', from: expect.any(String), to: outages[0].beganBy })
  expect(recovered).toMatchObject({ outages, recordWindows: [unread] })
})

import { expect, it } from 'vitest'
import { captureCluster } from '../../../src/recovery/capture/scenario-of.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { openCopy } from './open-copy.js'

const log = (logDir: string) => ({ logDir, logStartOffset: 0, logEndOffset: 9, epochs: [[4, 0]], sizeBytes: 77 })

it('places a log that was not read where its broker says that it lies', async () => {
  const scenario = checkScenario(
    {
      clusterId: 'SIMULATED-unread',
      brokers: [1, 2].map((id) => ({ id, logDirs: ['/a', '/b'] })),
      topics: [
        {
          name: 'orders',
          partitions: [
            { partition: 0, assignment: [1, 2], leader: 1, isr: [1, 2], logs: { 1: log('/a'), 2: log('/b') } },
          ],
        },
      ],
      faults: [{ broker: 2, api: 'ListOffsets', error: -1 }],
    },
    'unread',
  )
  const { cluster, close } = await openCopy(scenario)
  try {
    const { scenario: captured } = await captureCluster(cluster, { durationMs: 10_000 })
    const partition = captured.topics[0]?.partitions?.[0]
    expect(partition?.notRead).toEqual({ 2: '/b' })
    expect(partition?.logs?.[1]).toMatchObject({ logDir: '/a', sizeBytes: 77 })
  } finally {
    await close()
  }
})

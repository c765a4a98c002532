import { expect, it } from 'vitest'
import { connectTo, simulators } from '../../cli/harness.js'

// Brokers that advertise ElectLeaders 3 and mean something else by it: whatever they answer, the message names the method that works everywhere.

const simulated = simulators()
const log = { logDir: '/data/a', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }

async function electUnder(fault: object) {
  const { simulator } = await simulated({
    clusterId: 'SIMULATED-refused',
    personality: 'kip1275',
    brokers: [1, 2].map((id) => ({ id, state: 'up', logDirs: ['/data/a'] })),
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2],
            leader: -1,
            isr: [],
            elr: [],
            lastKnownElr: [],
            logs: { 1: log, 2: log },
          },
        ],
      },
    ],
    faults: [{ api: 'ElectLeaders', ...fault }],
  })
  const cluster = await connectTo([simulator])
  return cluster.elect({ kind: 'designated', partitions: [{ topic: 'orders', partition: 0, leader: 2 }] }, 3_000)
}

it.each([
  ['closed', { closeConnection: true }],
  ['garbage', { malformed: 'garbage' }],
  ['INVALID_REQUEST for the whole', { error: 42 }],
])('a designated election that is answered with %s fails, and names --election-method reorder', async (_, fault) => {
  const answers = await electUnder(fault).catch((error: unknown) => [{ code: -1, message: String(error) }])
  expect(answers).toHaveLength(1)
  expect(answers[0]?.code).not.toBe(0)
  expect(answers[0]?.message).toMatch(/--election-method reorder/)
})

it('one for one partition names it, too', async () => {
  const [answer] = await electUnder({ topic: 'orders', partition: 0, error: 42 })
  expect(answer).toMatchObject({ code: 42, message: expect.stringMatching(/--election-method reorder/) })
})

it('another error of a partition does not', async () => {
  const [answer] = await electUnder({ topic: 'orders', partition: 0, error: 83 })
  expect(answer?.code).toBe(83)
  expect(answer?.message ?? '').not.toMatch(/reorder/)
})

import { expect, onTestFinished, test } from 'vitest'
import { modelProgram } from '../../robot/model-program.js'
import { World } from '../../robot/world.js'
import { scenarioOf } from '../../simulator/client.js'

const RUNNING = 99
const log = (logEndOffset: number) => ({ logDir: '/a', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** These brokers were killed. Each led one partition last, and shares it with the next one and with the running broker. */
async function stepsOfRing(size: number) {
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const partitions = ids.map((last, partition) => {
    const next = (last % size) + 1
    const roles = { leader: -1, leaderEpoch: 5, isr: [], elr: [last, next], lastKnownElr: [last] }
    return {
      partition,
      assignment: [last, next, RUNNING],
      ...roles,
      logs: { [last]: log(20), [next]: log(15), [RUNNING]: log(10) },
    }
  })
  const down = ids.map((id) => ({ id, logDirs: ['/a'], state: 'down', stopped: 'kill' }))
  const topics = [{ name: 't', config: { 'min.insync.replicas': '2' }, partitions }]
  const world = new World(scenarioOf({ brokers: [...down, { id: RUNNING, logDirs: ['/a'] }], topics }))
  const program = await modelProgram(world, async () => {})
  onTestFinished(program.close)
  for (const broker of ids) await program.declare({ broker, disks: 'intact', logDir: null, mounted: [] })
  return (await program.read()).steps
}

test('a start still says that another order may truncate less when a question is moved before it', async () => {
  const [, question, start] = await stepsOfRing(13)
  expect([question?.id, start?.id]).toEqual(['offerDisk-13', 'start-1'])
  expect(start?.reason.match(/another order may truncate less/g)).toHaveLength(1)
})

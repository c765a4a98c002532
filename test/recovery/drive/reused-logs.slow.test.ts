import { expect, test } from 'vitest'
import { broker, log, offline } from '../../../src/simulator/scenarios/parts.js'
import { played } from '../../cli/played.js'

const EPOCHS: [number, number][] = [[0, 0]]
/** Broker 1 has five records that the start of the last leader, broker 2, truncates. */
const SCENARIO = {
  clusterId: 'SIMULATED-reuse',
  brokers: [broker(1), broker(2, { state: 'down' })],
  topics: [
    {
      name: 'orders',
      partitions: [offline(0, [1, 2], 2, { 1: log(0, 15, EPOCHS), 2: log(0, 13, [...EPOCHS, [1, 10]]) }, { elr: [2] })],
    },
  ],
}
const UNKNOWN_SERVER_ERROR = -1

test('Auto reuses the logs after a step that is done, and reads them after a failure', async () => {
  const night = await played(SCENARIO)
  await night.run('declare', '--broker', '2', '--disks', 'intact')
  const saves: { isDone: boolean; readsLogs: boolean }[] = []
  let isRereading = false
  night.beforeEachRequest(async (api) => {
    if (isRereading && api === 'ListOffsets') saves.at(-1)!.readsLogs = true
  })
  let kind = ''
  await night.auto({
    progress(event) {
      if (event.type === 'step' || event.type === 'preview') isRereading = false
      if (event.type === 'performing') kind = event.step.kind
      if (event.type === 'performing' && saves.length === 0 && kind === 'save')
        night.simulator.addFault({ api: 'Fetch', error: UNKNOWN_SERVER_ERROR })
      if (event.type !== 'performed' || kind !== 'save') return
      night.simulator.clearFaults()
      saves.push({ isDone: event.outcome.isDone, readsLogs: false })
      isRereading = true
    },
  })
  expect(saves.slice(0, 2)).toEqual([
    { isDone: false, readsLogs: true },
    { isDone: true, readsLogs: false },
  ])
})

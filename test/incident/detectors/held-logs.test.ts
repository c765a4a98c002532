import { expect, it } from 'vitest'
import { PlayedNight } from './played-night.js'

const BROKERS = [1, 2, 3]

/** Broker 1 lost its disk and was up empty. The others were elected; where `refilled`, it has been in sync for weeks since, and no one has looked. */
async function nextOutage(refilled: boolean): Promise<PlayedNight> {
  const log = { logDir: '/d', logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] }
  const logs = { 1: log, 2: log, 3: log }
  const partition = { partition: 0, assignment: BROKERS, leader: 1, leaderEpoch: 0, isr: BROKERS, logs }
  const night = new PlayedNight({
    elr: true,
    brokers: BROKERS.map((id) => ({ id, logDirs: ['/d'] })),
    topics: [{ name: '__p', partitions: [partition] }],
  })
  const append = (records: number) => night.apply({ appendRecords: { topic: '__p', partition: 0, records } })
  await night.apply({ brokerDown: { broker: 3, kill: true } })
  await night.apply({ brokerDown: { broker: 2, kill: true } })
  await night.apply({ replaceLogDir: { broker: 1, path: '/d', electedAtOnce: true } })
  expect((await night.situation(night.snapshot())).alarms).toMatchObject([{ code: 'emptyLogLeads', broker: 1 }])
  await night.apply({ brokerDown: 1 })
  await night.apply({ brokerUp: 2 })
  await night.apply({ brokerUp: 3 })
  expect((await night.situation(night.snapshot())).seenEmpty).toMatchObject([{ broker: 1 }])
  if (!refilled) return night
  night.elect('__p', 0, 2)
  await night.apply({ brokerUp: 1 })
  await append(10)
  night.controller.balanceLeaders()
  await append(10)
  await night.apply({ brokerDown: { broker: 3, kill: true } })
  await night.apply({ brokerDown: { broker: 2, kill: true } })
  // Acknowledged, and on broker 1 alone.
  await append(50)
  await night.apply({ brokerDown: { broker: 1, kill: true } })
  await night.apply({ brokerUp: 2 })
  return night
}

it('a broker that was seen empty long ago may start, where another log shows that it had its records back', async () => {
  const night = await nextOutage(true)
  const { seenEmpty } = await night.situation(night.snapshot())
  expect(seenEmpty).toEqual([])
  await night.apply({ brokerUp: 1 })
  expect(night.logs('__p', 0).get(1)?.logEndOffset).toBe(75)
})

it('it is not started before an election as long as nothing shows that', async () => {
  const night = await nextOutage(false)
  expect((await night.situation(night.snapshot())).seenEmpty).toMatchObject([{ broker: 1 }])
})

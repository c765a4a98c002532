import { describe, expect, it } from 'vitest'
import { PlayedNight } from './played-night.js'

// Brokers 3, 2 and 1 lose power, and 1 is started first. With min.insync.replicas=2 it is no leader yet: 2 is in the ELR. Once 2 registers, 1 leads.

const BROKERS = [1, 2, 3]

/** `new-0` was never written to, `used-0` has records; both in the same directory, unless `usedDir` says otherwise. */
async function outage({ usedDir = '/d1', replaced = false, used = true } = {}) {
  const topic = (name: string, logDir: string) => ({
    name,
    config: { 'min.insync.replicas': '2' },
    partitions: [
      {
        partition: 0,
        assignment: BROKERS,
        leader: 1,
        leaderEpoch: 0,
        isr: BROKERS,
        logs: Object.fromEntries(
          BROKERS.map((id) => [id, { logDir, logStartOffset: 0, logEndOffset: 0, epochs: [[0, 0]] }]),
        ),
      },
    ],
  })
  const night = new PlayedNight({
    elr: true,
    brokers: BROKERS.map((id) => ({ id, logDirs: ['/d1', '/d2'] })),
    topics: [topic('__new', '/d1'), ...(used ? [topic('used', usedDir)] : [])],
  })
  if (used) await night.apply({ appendRecords: { topic: 'used', partition: 0, records: 9 } })
  for (const broker of [3, 2, 1]) await night.apply({ brokerDown: { broker, kill: true } })
  if (replaced) await night.apply({ replaceLogDir: { broker: 1, path: '/d1', electedAtOnce: false } })
  if (!night.isUp(1)) await night.apply({ brokerUp: 1 })
  const situation = await night.situation(night.snapshot())
  const alarms = situation.alarms.map(({ code, partitions }) => `${code} ${partitions.map(({ topic: of }) => of)}`)
  return { alarms, situation }
}

describe('an empty log that leads once another broker starts', () => {
  it('is a note where its directory has records: most probably nothing was ever written to it', async () => {
    const { alarms, situation } = await outage()
    expect(alarms).toEqual([])
    expect(situation.unsureLeaders).toEqual([
      { why: 'mayLead', brokers: [1], partitions: [{ topic: '__new', partition: 0 }], away: [2] },
    ])
  })

  it('is an alarm where the whole directory is empty: it was replaced', async () => {
    expect((await outage({ replaced: true })).alarms).toEqual(['emptyLogMayLead __new,used'])
    expect((await outage({ usedDir: '/d2' })).alarms).toEqual(['emptyLogMayLead __new'])
  })
})

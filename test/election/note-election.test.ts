import { describe, expect, test } from 'vitest'
import { planToJson } from '../../src/election/files/plan-json.js'
import { parseReportFile } from '../../src/election/files/report-file.js'
import { reportToJson } from '../../src/election/files/report-json.js'
import { applyNotingDisks, recordElection } from '../../src/election/note-election.js'
import { NOTHING_REMEMBERED } from '../../src/incident/detectors/remembered.js'
import { reportedElectionsOf } from '../../src/recovery/history/reported-elections.js'
import { memoryStore } from '../memory-store.js'
import { FakeCluster, type Fault } from './apply/fake-cluster.js'
import { offlinePartition, planOf, run } from './apply/recovery-bench.js'
import { VirtualClock } from './apply/virtual-clock.js'

// The calls of a run are numbered as in apply/apply-plan.test.ts.
const ELECT = 10
const FIRST_LOOK = 11
const BEFORE_RESTORE = 12

const LEADER_DIES: Fault = { kind: 'event', happen: (it) => it.brokerDown(3) }

/** Elects broker 3 while broker 1, the last leader, is down and unread. */
async function election(faults: [number, Fault][], electionAttempts = 3, up = [2, 3]) {
  const fake = new FakeCluster(new VirtualClock(), new Set(up), [offlinePartition(0)], new Map(faults))
  const plan = await planOf(fake, ['t-0'])
  const memory = memoryStore(NOTHING_REMEMBERED)
  const apply = async () => (await run(fake, plan, { options: { electionAttempts } })).report
  const report = await applyNotingDisks(memory, plan, apply)
  const { disks } = await recordElection(memory, plan, report, 'report.json')
  const remembered = memory.kept.unreadDisks
  return { plan, report, toSave: disks.map(({ broker }) => broker), remembered }
}

describe.each([
  ['after a read has shown it', BEFORE_RESTORE, 3, 'failed'],
  ['before any read shows it', FIRST_LOOK, 3, 'unknown'],
  ['before any read shows it, in a run without retries', FIRST_LOOK, 0, 'unknown'],
])('an election whose leader dies %s', (_, call, attempts, result) => {
  const elected = () => election([[call, LEADER_DIES]], attempts)

  test('leaves the unread disk to be saved', async () => {
    const { report, toSave, remembered } = await elected()
    expect(toSave).toEqual([1])
    expect(remembered).toMatchObject([{ broker: 1, partitions: [{ electedLeader: 3 }] }])
    expect(report.outcome).toMatchObject([{ result, code: 'leaderLost', leader: null }])
  })

  test('has an unknown cost', async () => {
    const { plan, report } = await elected()
    const costs = reportedElectionsOf({ plan, report, salvage: null, endedAt: new Date(0) })
    expect(costs).toMatchObject([{ unreadOn: [1, 2] }])
  })

  test('has a report that a disk can be compared with', async () => {
    const { plan, report } = await elected()
    const file = JSON.stringify({ ...reportToJson(report), plan: planToJson(plan) })
    expect(parseReportFile(Buffer.from(file), 'report.json').elected).toMatchObject([
      { leader: 3, leaderLog: { logEndOffset: 100 } },
    ])
  })
})

test('an election that the controller refuses leaves no disk to be saved', async () => {
  const refusal: Fault = { kind: 'error', mask: 1, name: 'POLICY_VIOLATION', retriable: false }
  expect(await election([[ELECT, refusal]])).toMatchObject({ toSave: [], remembered: [] })
})

test.each([
  ['was read, and leads before anything is sent', 2, [2, 3], 4],
  ['was not read, and leads before anything is sent', 2, [3], 4],
  ['was not read, and leads in place of the elected one', 2, [3], ELECT],
])('a replica that %s leaves the unread disk to be saved', async (_, leader, up, call) => {
  const leads: Fault = {
    kind: 'event',
    happen(it) {
      it.brokersUp.add(leader)
      it.leaderAppears('t-0', leader)
    },
  }
  const { report, toSave, remembered } = await election([[call, leads]], 3, up)
  expect(report.outcome).toMatchObject([{ code: 'otherLeader', leader }])
  expect(toSave).toEqual([1])
  expect(remembered).toMatchObject([{ broker: 1, partitions: [{ electedLeader: leader }] }])
})

import { describe, expect, test } from 'vitest'
import { findRestorable } from '../../../../src/election/journal/found.js'
import { startJournal } from '../../../../src/election/journal/journal.js'
import { planRestore } from '../../../../src/election/restore/plan-restore.js'
import { restoreStep } from '../../../../src/recovery/drive/named/cluster-steps.js'
import { takeNamedStep } from '../../../../src/recovery/drive/named/named-step.js'
import type { ConfirmationAnswer, Operator } from '../../../../src/recovery/drive/ports/operator.js'
import { FakeCluster, type Fault } from '../../../election/apply/fake-cluster.js'
import { offlinePartition, planOf, portsFor, RESTORE_OPTIONS, run } from '../../../election/apply/recovery-bench.js'
import { VirtualClock } from '../../../election/apply/virtual-clock.js'

interface Given {
  readonly answer?: ConfirmationAnswer
  readonly mayElect?: boolean
  readonly isMixed?: boolean
}

/** Previews and takes a restore whose preview has nothing to restore. Returns the phrases asked, and the result. */
async function restore(fake: FakeCluster, ports: ReturnType<typeof portsFor>, given: Given) {
  const { answer = 'yes', mayElect = true, isMixed = false } = given
  const cluster = Object.assign(fake, {
    capabilities: async () => ({ mayElect }),
    refuseMixedClusters: () => (isMixed ? Promise.reject(new Error('two clusters')) : Promise.resolve()),
  })
  const journals = await findRestorable(ports.journals.storage, ports.journals.processes)
  expect((await planRestore(fake, journals, fake.clock, RESTORE_OPTIONS)).toRestore).toEqual([])
  const options = { ...RESTORE_OPTIONS, toRestore: 0, clusterName: 'prod' }
  const phrases: (string | null)[] = []
  const operator: Operator = {
    isPresent: true,
    takesTimeToAnswer: true,
    stop: new AbortController().signal,
    ask: async () => null,
    async confirm(request) {
      if (request.kind === 'named') phrases.push(request.phrase)
      return answer
    },
    progress() {},
  }
  const step = restoreStep({ ...ports, cluster: cluster as never }, journals, options)
  const result = await takeNamedStep(step, { readOnly: false }, operator).catch((error: Error) => error.message)
  return { phrases, result }
}

describe('a restore whose preview precedes the late reordering of an interrupted run', () => {
  async function restoreAfterLateReordering(given: Given) {
    const faults = new Map<number, Fault>([
      [7, { kind: 'late', ms: 30_000 }],
      [8, { kind: 'gone' }],
    ])
    const fake = new FakeCluster(new VirtualClock(), new Set([2, 3]), [offlinePartition(0)], faults)
    const ports = portsFor(fake)
    await run(fake, await planOf(fake, ['t-0']), { ports, options: { electionAttempts: 0 } })
    fake.isGone = false
    fake.holdStill()
    const before = fake.writes.length
    return { ...(await restore(fake, ports, given)), writes: fake.writes.length - before }
  }

  test('restores the order after its confirmation', async () => {
    expect(await restoreAfterLateReordering({})).toMatchObject({
      phrases: ['restore prod'],
      result: { restored: [{ topic: 't', partition: 0 }] },
    })
  })

  test.each<[string, Given, string]>([
    ['if it is declined', { answer: 'no' }, 'not confirmed'],
    ['without Alter on the cluster', { mayElect: false }, 'lacks Alter'],
    ['to servers of two clusters', { isMixed: true }, 'two clusters'],
  ])('sends nothing %s', async (_, given, refusal) => {
    expect(await restoreAfterLateReordering(given)).toMatchObject({
      result: expect.stringContaining(refusal),
      writes: 0,
    })
  })
})

test('a restore closes a journal that names no order without a confirmation', async () => {
  const fake = new FakeCluster(new VirtualClock(), new Set([2, 3]), [offlinePartition(0)])
  const ports = portsFor(fake)
  const header = { purpose: 'apply', planId: null, clusterId: fake.clusterId, bytes: 1 } as const
  const journal = await startJournal({ ...ports.journals, now: () => fake.clock.now() }, header)
  await journal.suspend('the connection was lost')
  expect(await restore(fake, ports, { mayElect: false })).toMatchObject({ phrases: [], result: { complete: true } })
})

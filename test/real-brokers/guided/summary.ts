import { expect } from 'vitest'
import type { Verdict } from '../harness/ledger.js'
import type { Robot } from './robot.js'

/**
 * The ledger judges the summary of a recovery in which it misses nothing. With `isAllRead`, every disk was read, and the
 * summary must report no unknown loss.
 */
export async function expectTrueSummary(robot: Robot, verdict: Verdict, isAllRead: boolean): Promise<void> {
  const { totals, partitions } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
  expect(verdict).toMatchObject({ missing: 0, duplicated: 0 })
  expect(totals).toMatchObject({
    lostEntirely: [],
    saved: totals.cut,
    ...(isAllRead && { unknown: 0, unreadBrokers: [] }),
  })
  const ofClients = partitions.filter(({ topic }: { topic: string }) => !topic.startsWith('__'))
  // A replay leaves out what retention has passed, and the summary says so. The ledger has checked the rest of that topic.
  const isLeftOut = (one: { topic: string }) => 'unreplayed' in one && !one.topic.endsWith('-expiring')
  expect(ofClients.filter((one: { topic: string }) => isLeftOut(one) || 'overwritten' in one)).toEqual([])
  // A replay that comes before the producer has resumed puts records back at their old offsets.
  expect(verdict.moved).toBeLessThanOrEqual(totals.produced)
  expect(totals.produced).toBeLessThanOrEqual(totals.cut)
}

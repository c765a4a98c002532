import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
import { snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

interface Drawn {
  /** Of its metadata log; 0: it is empty. */
  readonly length: number
  readonly isRead: boolean
  readonly isDamaged: boolean
}

const voter = fc.record({
  length: fc.integer({ min: 0, max: 3 }),
  isRead: fc.integer({ min: 0, max: 5 }).map((drawn) => drawn > 0),
  isDamaged: fc.integer({ min: 0, max: 7 }).map((drawn) => drawn === 0),
})
const voters = fc.constantFrom(3, 5).chain((size) => fc.array(voter, { minLength: size, maxLength: size }))

/** Follows the steps. A running voter copies the leader's log only while a step waits, which is the worst case. */
function follow(drawn: readonly Drawn[]) {
  const all = drawn.map((one, index) => ({ ...one, id: index + 1, runs: false }))
  const needed = (all.length + 1) / 2
  const isWhole = ({ isRead, length, isDamaged }: Drawn) => isRead && length > 0 && !isDamaged
  const best = Math.max(0, ...all.filter(isWhole).map(({ length }) => length))
  const wholeAtFirst = all.filter(isWhole).length
  const accepted: string[] = []
  let isFenced = false
  for (let turn = 0; turn < 20; turn++) {
    const nodes = all.map(
      (one): NodeOnHost => ({
        id: one.id,
        host: `b${one.id}`,
        isVoter: true,
        isBroker: true,
        isUnfenced: !isFenced,
        isFencedSoon: !isFenced,
        process: one.isRead ? (one.runs ? 'controller' : 'stopped') : null,
        log: one.isRead && one.length > 0 ? { epoch: 1, offset: one.length, isDamaged: one.isDamaged } : null,
        isCurrent: isWhole(one) && one.length === best,
        problem: one.isRead ? null : 'No route to host',
        metadataDir: null,
        rolesFile: null,
      }),
    )
    const snapshot = snapshotOf({ brokers: all.map(({ id }) => [id, 'down']) })
    const world = worldOf(observedNight(snapshot, []).reading, {
      remembered: NOTHING_REMEMBERED,
      progress: NO_PROGRESS,
    })
    const [step] = quorumRecoverySteps(world, nodes)
    const end = { all, needed, best, wholeAtFirst, accepted }
    if (step === undefined) return { ...end, obstacle: null }
    const running = all.filter(({ runs }) => runs)
    const { action, accept = [] } = step
    if (action.kind === 'declare') return { ...end, obstacle: 'unreadVoter' }
    if (action.kind !== 'restoreQuorum') {
      expect(running.length, 'a wait needs a majority').toBeGreaterThanOrEqual(needed)
      for (const one of running) one.length = best
      isFenced = true
      continue
    }
    if (action.held !== undefined) return { ...end, obstacle: action.held.obstacle }
    const started = all[action.start!.node.id - 1]!
    expect(started).toMatchObject({ runs: false, isRead: true })
    expect(started.isDamaged && started.length > 0).toBe(false)
    Object.assign(started, { runs: true, isDamaged: false })
    accepted.push(...accept)
    // Raft elects any voter whose log is as long as those of a majority.
    const short = all.filter(({ runs, length }) => runs && length < best)
    expect(short.length, 'voters without the best log could elect each other').toBeLessThan(needed)
  }
  throw new Error('the steps go in circles')
}

test('no majority of voters runs without the best metadata log', async () => {
  await fc.assert(
    fc.property(voters, (drawn) => {
      const { all, needed, best, wholeAtFirst, accepted, obstacle } = follow(drawn)
      const running = all.filter(({ runs }) => runs).length
      if (wholeAtFirst >= needed) return void expect([obstacle, accepted]).toEqual([null, []])
      // What a majority had committed may be on no disk that was read.
      if (best === 0 || drawn.some(({ isRead }) => !isRead))
        return void expect([running, obstacle]).toEqual([0, expect.any(String)])
      expect(running >= needed).toBe(obstacle === null)
      if (obstacle === null) expect(accepted).toContain('staleMetadata')
    }),
    { numRuns: 400 },
  )
})

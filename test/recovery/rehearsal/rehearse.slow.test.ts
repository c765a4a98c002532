import { afterEach, describe, expect, it } from 'vitest'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { openCopy } from '../../../src/recovery/rehearsal/open-copy.js'
import { rehearse } from '../../../src/recovery/rehearsal/rehearse.js'
import type { Scenario } from '../../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { planRecovery } from '../../read-status.js'
import { ZOOKEEPER } from './zookeeper.js'

// The cluster that is rehearsed for is a simulated one here, too: what it holds can be compared before and after.

const open: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close()
})

async function rehearsed(name: string | Scenario, change: (plan: Plan) => Plan = (plan) => plan) {
  const real = await openCopy({ ...(typeof name === 'string' ? loadNamedScenario(name) : name), events: [] })
  open.push(() => real.close())
  const durationMs = 10_000
  const {
    plan: made,
    context,
    capabilities,
  } = await planRecovery(
    real.cluster,
    { kind: 'allOffline' },
    { durationMs, strategy: 'rank', method: 'auto', accepted: new Set(['contested']) },
  )
  const plan = change(made)
  const before = [...real.simulator.inspect().partitions()]
  const rehearsal = await rehearse(real.cluster, plan, {
    context,
    mode: capabilities.mode,
    electionAttempts: 3,
    durationMs,
  })
  expect([...real.simulator.inspect().partitions()]).toEqual(before)
  return { plan, rehearsal }
}

describe('a rehearsal', () => {
  it.each(['night-shift', 'longest-is-not-best', 'designated'])(
    'of %s elects and loses what the plan predicts, and changes nothing in the cluster',
    async (name) => {
      const { plan, rehearsal } = await rehearsed(name)
      expect(plan.partitions.length).toBeGreaterThan(0)
      expect(rehearsal.report.summary.elected).toBe(plan.partitions.length)
      expect(rehearsal.partitions.flatMap(({ differences }) => differences)).toEqual([])
      expect(rehearsal.partitions.map(({ leader }) => leader)).toEqual(
        plan.partitions.map(({ designatedLeader }) => designatedLeader),
      )
    },
  )

  it('of a cluster in ZooKeeper mode elects by re-ordering, by the rules of that controller', async () => {
    const { plan, rehearsal } = await rehearsed(ZOOKEEPER)
    expect(plan.partitions).toMatchObject([{ designatedLeader: 2, kafkaWouldElect: 3, method: 'reorder' }])
    expect(rehearsal.partitions).toMatchObject([{ leader: 2, differences: [] }])
  })

  it('shows where the plan predicts something else than what happens', async () => {
    const { plan, rehearsal } = await rehearsed('longest-is-not-best', (made) => ({
      ...made,
      partitions: made.partitions.map((one) => ({ ...one, loss: { ...one.loss, atLeast: one.loss.atLeast + 5 } })),
    }))
    expect(rehearsal.partitions.map(({ differences }) => differences)).toEqual(
      plan.partitions.map(({ loss }) => [{ of: 'loss', predicted: loss.atLeast, rehearsed: loss.atLeast - 5 }]),
    )
  })

  it('of a plan that elects nothing has nothing to compare', async () => {
    const { rehearsal } = await rehearsed('save-first', (plan) => ({ ...plan, partitions: [] }))
    expect([rehearsal.partitions, rehearsal.report.outcome]).toEqual([[], []])
  })
})

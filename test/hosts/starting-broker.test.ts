import { expect, onTestFinished, test } from 'vitest'
import { nextStepsWithSafeguards, votersAndUnconfirmedStopsOf } from '../../src/assessment/steps/safeguards.js'
import { worldOf } from '../../src/assessment/steps/world.js'
import { update } from '../../src/incident/update.js'
import { blackoutOf, played } from '../robot/incident.js'
import { modelProgram } from '../robot/model-program.js'
import { start } from '../robot/written-incident.js'

/** The blackouts below seed 30 in which no question to the operator comes before the first start. */
const SEEDS = [3, 7, 9, 10, 14, 16, 17, 19, 23]

/** Follows the steps of a blackout until the first start of a broker is due. */
async function untilFirstStart(seed: number) {
  const world = await played({ ...(await blackoutOf(seed)), faults: [] })
  const program = await modelProgram(world, async () => {}, true)
  onTestFinished(program.close)
  const next = async () => (await program.steps()).find(({ state }) => state === 'ready')!
  let step = await next()
  for (; step.kind !== 'start'; step = await next()) {
    if (step.kind === 'wait') await program.wait()
    else if (step.kind === 'restoreQuorum') await world.play({ controllerOnly: step.broker! })
    else await program.run(step, false)
  }
  return { world, program, next, step, broker: step.broker! }
}

test.each(SEEDS)(
  'blackout %i: no other step is offered between the unfencing of a broker and its open port',
  async (seed) => {
    const { world, program, next, step, broker } = await untilFirstStart(seed)
    world.closedPorts.add(broker)
    await world.play(start(broker))
    expect(await next()).toMatchObject({ kind: expect.stringMatching(/^(start|wait)$/), broker })

    world.closedPorts.clear()
    expect(await program.steps()).toContainEqual(expect.objectContaining({ id: step.id, state: 'done' }))
  },
)

// In these blackouts, the changed ELR makes the start of another broker the cheapest one.
test.each([
  { seed: 75, hasLed: false },
  { seed: 3, hasLed: true },
  { seed: 62, hasLed: true },
])(
  'blackout $seed: the steps wait for a registered broker, although only the controllers show the cluster',
  async ({ seed, hasLed }) => {
    const { world, program, broker } = await untilFirstStart(seed)
    const step = (await program.read()).steps.find(({ state }) => state === 'ready')!
    const begun = { type: 'step', step, result: 'begun', text: '', at: new Date(world.clock.now()) } as const
    world.closedPorts.add(broker)
    if (hasLed) {
      await world.play(start(broker))
      await program.read()
      await world.play({ brokerDown: broker })
    }
    await world.play({ brokerFenced: broker })

    const { reading, incident } = await program.read()
    const { nodes, ...snapshot } = reading.snapshot
    const seen = worldOf({ ...reading, snapshot }, update(incident, begun))
    const [first] = nextStepsWithSafeguards(seen, votersAndUnconfirmedStopsOf(seen))
    expect(first?.action).toEqual({ kind: 'wait', until: 'started', broker })
  },
)

import { expect, onTestFinished, test } from 'vitest'
import { blackoutOf, played } from '../robot/incident.js'
import { modelProgram } from '../robot/model-program.js'
import { start } from '../robot/written-incident.js'

/** The blackouts below seed 30 in which no question to the operator comes before the first start. */
const SEEDS = [3, 7, 9, 10, 14, 16, 17, 19, 23]

test.each(SEEDS)(
  'blackout %i: no other step is offered between the unfencing of a broker and its open port',
  async (seed) => {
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
    const broker = step.broker!

    world.closedPorts.add(broker)
    await world.play(start(broker))
    expect(await next()).toMatchObject({ kind: expect.stringMatching(/^(start|wait)$/), broker })

    world.closedPorts.clear()
    expect(await program.steps()).toContainEqual(expect.objectContaining({ id: step.id, state: 'done' }))
  },
)

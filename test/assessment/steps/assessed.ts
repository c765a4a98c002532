import type { Assessment } from '../../../src/assessment/assessment.js'
import { played } from '../../robot/incident.js'
import { modelProgram } from '../../robot/model-program.js'
import type { Fate } from '../../robot/world.js'
import { type Case, incidentOfCase, LAGGING, start } from '../../robot/written-incident.js'

export interface Outage extends Case {
  /** What the operator has declared, by broker. */
  readonly declared?: Readonly<Record<number, Fate>>
  /** The brokers whose disks are declared with their paths, and read. */
  readonly mounted?: readonly number[]
}

/** The last leader, broker 1, is down with 15 records. Brokers 2 and 3 run, with 13 and 10. */
export const USUAL: Outage = { partitions: [[1, 2, 3]], history: [...LAGGING, start(2), start(3)] }

/** The assessment of an outage on the simulator's model, before any save. */
export async function assessed({ declared = {}, mounted = [], ...outage }: Outage): Promise<Assessment> {
  const world = await played(incidentOfCase(outage))
  const program = await modelProgram(world, async () => {}, outage.operator?.readsControllers)
  try {
    for (const [id, disks] of Object.entries(declared)) {
      const broker = Number(id)
      const own = mounted.includes(broker) ? world.disksOf(broker) : []
      await program.declare({ broker, disks, logDir: null, mounted: own })
    }
    for (let left = mounted.length; left > 0;) {
      const step = (await program.steps()).find(({ state }) => state === 'ready')!
      await program.run(step, false)
      if (step.kind === 'inspect') left -= 1
    }
    return await program.read()
  } finally {
    await program.close()
  }
}

export function pathOf({ steps }: Assessment): string {
  return steps.map(({ id, accept }) => (accept.length === 0 ? id : `${id}(${accept})`)).join(' ')
}

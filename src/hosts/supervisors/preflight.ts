import type { Disks } from '../disks.js'
import { listOf } from '../layout.js'
import type { NodePlace, Supervisor } from '../supervisor.js'
import { isChange } from './commands.js'

/**
 * Tests what a recovery from a blackout asks of a node's supervisor, and changes nothing. That is the hold, and for a
 * combined node among several also its start as a controller only.
 * @returns a sentence if the supervisor has no such start, which leaves that step to the operator
 * @throws InputFileError in one line if the supervisor would reject one of the changes
 */
export async function verifyRecovery(supervisor: Supervisor, disks: Disks, node: NodePlace): Promise<string | null> {
  const hold = supervisor.plan('hold', node)
  if (!isChange(hold) || hold.verify === undefined) return null
  await hold.verify()
  const roles = listOf((await disks.settingsOf(node.broker)).values.get('process.roles'))
  const isCombined = roles.includes('broker') && roles.includes('controller')
  if (!isCombined || (await supervisor.findNodes()).length === 1) return null
  const start = supervisor.plan('startController', node)
  if (typeof start === 'string') return `${start}.`
  await start?.verify?.()
  return null
}

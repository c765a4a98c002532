import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import type { Disks } from '../disks.js'
import { mayRunAsControllerOnly } from '../layout.js'
import type { NodeChange, NodePlace, Supervisor } from '../supervisor.js'
import { isChange } from './commands.js'

/**
 * Tests, without changing anything, whether the supervisor would admit the changes that a node needs when all nodes are
 * down. One is the hold, which stops the node and keeps it from restarting. A node with both roles in a cluster of
 * several nodes must also be able to start as a controller only.
 * @returns a sentence if the supervisor has no such start, which leaves that step to the operator
 * @throws InputFileError in one line if the supervisor would reject one of the changes
 */
export async function verifyRecovery(supervisor: Supervisor, disks: Disks, node: NodePlace): Promise<string | null> {
  const hold = supervisor.plan('hold', node)
  if (!isChange(hold) || hold.verify === undefined) return null
  await hold.verify()
  const [{ values }, nodes] = await Promise.all([disks.settingsOf(node.broker), supervisor.findNodes()])
  if (!mayRunAsControllerOnly(values, nodes.length)) return null
  const start = supervisor.plan('startController', node)
  if (typeof start === 'string') return `${start}.`
  await start?.verify?.()
  return null
}

/**
 * Tests the recovery of all these nodes before the first of them is held, since one that is refused would strand the others.
 * @param nodes a node without a known id is given by its hold, which is all that can be tested of it
 * @returns a sentence for each step that the operator has to do by hand
 * @throws RefusedError
 */
export async function verifyBeforeHolds(
  supervisor: Supervisor,
  disks: Disks,
  nodes: readonly (NodePlace | NodeChange)[],
): Promise<string[]> {
  const tests = nodes.map((node) => ('broker' in node ? verifyRecovery(supervisor, disks, node) : node.verify?.()))
  const limits = await Promise.all(tests).catch((error: unknown) => {
    if (!(error instanceof InputFileError)) throw error
    throw new RefusedError('step', `${error.message.replace(/\.$/, '')}; nothing was sent`)
  })
  return limits.filter((limit) => typeof limit === 'string')
}

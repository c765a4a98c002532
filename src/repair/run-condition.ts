import type { Repair } from './reading.js'
import type { RepairCommandName } from './repair-commands.js'
import { keepsDisk } from './run-refusal.js'

/** What of a repair decides it. */
interface ConditionGround {
  readonly method: Repair['method']
  readonly reading: Pick<Repair['reading'], 'path' | 'otherFailed' | 'seenEmptiedAt'>
}

/**
 * What must be so on the broker's host before a command is run, where it cannot be seen from here, one line; null: nothing. The disks of other failed
 * directories count, too.
 */
export function runCondition(name: RepairCommandName, { method, reading }: ConditionGround): string | null {
  if (name !== 'start' && name !== 'restart') return null
  const { path } = reading
  if (keepsDisk(name, method)) {
    const shut = reading.otherFailed.flatMap((other) => (other.holds > 0 ? [other.path] : []))
    return `Only with the OLD contents of ${[path, ...shut].join(' and ')} in place: with an empty directory the others may be wiped.`
  }
  if (method === 'replace' && reading.seenEmptiedAt !== null) {
    return `${path} was seen with an EMPTY log: it starts with that, as a follower, since the gate is open.`
  }
  return method === 'replace'
    ? `Only once the new disk is at ${path}, and formatted: those steps are done by hand, and are not seen from here.`
    : `Only once ${path} is out of log.dirs: that step is done by hand, and is not seen from here.`
}

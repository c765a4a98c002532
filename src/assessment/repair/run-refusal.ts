import { upRefusal } from '../plan/election-refusal.js'
import { gateLines } from './gate.js'
import type { Repair, RepairReading } from './reading.js'
import type { RepairCommandName } from './repair-commands.js'
import { nothingText } from './repair-lines.js'
import { gateFor, type RepairMethod, toElect } from './repair-step.js'

export interface RunAsked {
  readonly reading: RepairReading
  /** The method that the operator has named. Null: none, so the disk may be the old one or a new one. */
  readonly method: RepairMethod | null
  readonly readOnly: boolean
  /** The operator has typed that the old disk is back in place, after it was seen emptied. Left out: no. */
  readonly oldDiskBack?: boolean
  /** How the front end names the methods and steps, for advice. */
  readonly words: { readonly step: string; readonly keep: string; readonly replace: string; readonly elect: string }
}

/** Why one of the profile's commands must not run, one line; null: it may. Asked before and after the confirmation. */
export function runRefusal(name: RepairCommandName, asked: RunAsked): string | null {
  const { reading, method, readOnly, oldDiskBack, words } = asked
  const { broker, impact, brokerState, phase, seenEmptiedAt, starts } = reading
  if (name === 'checkDisk') return null
  if (readOnly) return `${words.step}: this is read-only`
  if (phase === 'nothing') return nothingText(reading).replace(/\.$/, '')
  if (impact.noGoAhead !== null) return impact.noGoAhead
  if (name === 'stop') return brokerState === 'down' ? `broker ${broker} is down already` : null
  if (method === 'keep' && seenEmptiedAt !== null && oldDiskBack !== true) {
    return `broker ${broker} was up with emptied replicas of this directory before: its disk is not the old one. Take the steps of ${words.replace}, or start it by hand once the old disk is back`
  }
  if (method !== 'keep' || seenEmptiedAt !== null) {
    if (name === 'restart') {
      return `${words.step} goes only with ${words.keep}, for a directory that is left as it is: else stop it, and start it once the gate is open`
    }
    if (brokerState !== 'down') return `broker ${broker} is ${brokerState}: stop it first`
  }
  const gate = gateFor(reading, method)
  if (gate.open) return null
  const ways = [
    toElect(gate).length > 0 ? `First ${words.elect}` : 'The status command shows what comes first',
    ...(method === null && starts.emptied.open ? [`If the old disk was taken out, say so with ${words.replace}`] : []),
    ...(starts.intact.open && seenEmptiedAt === null ? [`With the OLD disk in place, use ${words.keep}`] : []),
  ]
  return `the gate is shut: ${gateLines(gate, broker).join('; ')}. ${ways.join('. ')}`
}

/** Why nothing is elected for the gate now, one line; null: it may be. */
export function electRefusal({ broker, brokerState, gate }: RepairReading): string | null {
  if (toElect(gate).length === 0) {
    return gate.holds.length === 0
      ? 'Nothing to elect: no partition waits for it.'
      : 'Nothing to elect: no other broker has a copy of the partitions that block the start.'
  }
  return upRefusal(broker, brokerState)
}

/** What has to be typed before a command is run: it says which broker, and with which disk. */
export function runConfirmation(name: RepairCommandName, broker: number, method: RepairMethod): string {
  const keepsDisk = method === 'keep' && (name === 'start' || name === 'restart')
  return `${name} broker ${broker}${keepsDisk ? ' with its old disk' : ''}`
}

/** What must hold on the broker's host before a start, and cannot be seen from here; null: nothing. */
export function runCondition(
  name: RepairCommandName,
  {
    method,
    reading,
  }: Pick<Repair, 'method'> & {
    readonly reading: Pick<RepairReading, 'path' | 'otherFailed' | 'seenEmptiedAt'>
  },
): string | null {
  if (name !== 'start' && name !== 'restart') return null
  const { path } = reading
  if (method === 'keep') {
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

import { upRefusal } from '../recovery/confirm/election-refusal.js'
import { unsavedRefusal } from '../recovery/missing-brokers/unread-disks-advice.js'
import { gateLines } from './gate.js'
import { emptiedAndShut, otherFailedLines } from './other-failed.js'
import type { Repair, RepairReading } from './reading.js'
import type { RepairCommandName } from './repair-commands.js'
import { gateText, nothingText } from './repair-lines.js'
import { type RepairMethod, toElect } from './repair-step.js'
import { unreadStaying } from './unread-in-broker.js'

export interface RunAsked {
  readonly repair: Pick<Repair, 'reading' | 'steps' | 'method'>
  /** The method that was named by the operator; null: none was. To keep the old disk has to be said: it cannot be seen from here. */
  readonly method: RepairMethod | null
  readonly readOnly: boolean
  /** The operator has typed that the old disk is back in place, after it was seen emptied. Left out: no. */
  readonly oldDiskBack?: boolean
  /** How the front end names the ways and steps, for advice. */
  readonly words: { readonly step: string; readonly keep: string; readonly replace: string; readonly elect: string }
}

/**
 * Why one of the profile's commands must not be run as things stand, one line; null: it may. To look at the disk is allowed always. Looked at
 * before the operator is asked, and again after: that may have taken minutes.
 */
export function runRefusal(name: RepairCommandName, asked: RunAsked): string | null {
  const { repair, readOnly, words } = asked
  const { reading } = repair
  if (name === 'checkDisk') return null
  if (readOnly) return `${words.step}: this is read-only`
  const { broker, impact, brokerState, phase } = reading
  if (phase === 'nothing') return nothingText(reading).replace(/\.$/, '')
  if (impact.noGoAhead !== null) return impact.noGoAhead
  if (name === 'stop') return brokerState === 'down' ? `broker ${broker} is down already` : null
  return wipeRefusal(name, asked) ?? cutRefusal(asked)
}

/** Why the broker must not start, for what it would cut from its own logs; null: it may. */
function cutRefusal({ repair: { reading, method: taken }, method: named, words }: RunAsked): string | null {
  // The old disk counts as in place until the operator has said otherwise.
  const refusal = unsavedRefusal(reading.broker, unreadStaying(reading, named ?? 'keep'))
  if (refusal === null || unreadStaying(reading, taken).length > 0) return refusal
  return `${refusal}. If the old disk was taken out, say so with ${words.replace}`
}

/** Why the broker must not start, for what it could do to the other replicas; null: it may. */
function wipeRefusal(
  name: 'start' | 'restart',
  { repair: { reading, steps }, method, oldDiskBack, words }: RunAsked,
): string | null {
  const { broker, gate, brokerState } = reading
  // With its old disk it brings back what no one else has.
  if (method === 'keep') {
    if (gate.alarms.length > 0) return gateText(reading).join('; ')
    const emptied = emptiedAndShut(reading.otherFailed)
    if (emptied.length > 0) return otherFailedLines(emptied, broker).join('; ')
    if (reading.seenEmptiedAt === null) return null
    if (oldDiskBack !== true) {
      return `broker ${broker} was up with emptied replicas of this directory before: its disk is not the old one. Take the steps of ${words.replace}, or start it by hand once the old disk is back`
    }
    // No one sees the disk from here: what is reported about it opens no gate.
  }
  if (name === 'restart') {
    return `${words.step} goes only with ${words.keep}, for a directory that is left as it is: else stop it, and start it once the gate is open`
  }
  if (brokerState !== 'down') return `broker ${broker} is ${brokerState}: stop it first`
  const start = steps.find(({ id }) => id === 'start')
  if (gate.open && start?.status !== 'blocked') return null
  const elect = toElect(gate).length > 0 ? `; first ${words.elect}` : ''
  const others = otherFailedLines(
    reading.otherFailed.filter(({ holds }) => holds > 0),
    broker,
  )
  // A disk whose log was seen empty is not the old one.
  const keep = reading.seenEmptiedAt === null ? ` (with the OLD disk in place: ${words.keep})` : ''
  const shut = [...(gate.open ? [] : gateLines(gate, broker)), ...others]
  return `the gate is shut: ${shut.join('; ')}${elect}${keep}`
}

/** Why nothing is elected for the gate now, one line; null: it may be. */
export function electRefusal({ broker, brokerState, gate }: RepairReading): string | null {
  if (toElect(gate).length === 0) {
    return gate.holds.length === 0
      ? 'Nothing to elect: no partition waits for it.'
      : 'Nothing to elect: no other broker has a copy of what keeps the gate shut.'
  }
  return upRefusal(broker, brokerState)
}

/** What has to be typed before a command is run: it says which broker, and with which disk. */
export function runConfirmation(name: RepairCommandName, broker: number, method: RepairMethod): string {
  return keepsDisk(name, method) ? `${name} broker ${broker} with its old disk` : `${name} broker ${broker}`
}

/** Started with the directory as it was. */
export function keepsDisk(name: RepairCommandName, method: RepairMethod): boolean {
  return method === 'keep' && (name === 'start' || name === 'restart')
}

import { someNames } from '../../kafka/cluster/snapshot.js'
import { capitalized, counted } from '../../lib/text/wording.js'
import { upRefusal } from '../plan/election-refusal.js'
import type { RepairFacts } from './facts.js'
import { type Gate, gateLines, toElect } from './gate.js'
import type { RepairMethod } from './method.js'
import { type ReturnProgress, writtenOffIn } from './progress.js'
import type { Repair } from './repair.js'
import type { RepairCommandName } from './repair-commands.js'

export interface RunAsked {
  /** The method that the operator has named. Null: none, so the disk may be the old one or a new one. */
  readonly method: RepairMethod | null
  readonly readOnly: boolean
  /** How the front end names the methods and steps, for advice. */
  readonly words: { readonly step: string; readonly keep: string; readonly replace: string; readonly elect: string }
}

/** Why one of the profile's commands must not run, one line; null: it may. Asked before and after the confirmation. */
export function runRefusal(
  name: RepairCommandName,
  repair: Repair,
  { method, readOnly, words }: RunAsked,
): string | null {
  const { broker, impact, brokerState, phase, seenEmptiedAt, starts, choices } = repair
  if (name === 'checkDisk') return null
  if (readOnly) return `${words.step}: this is read-only`
  if (phase === 'nothing') return nothingText(repair).replace(/\.$/, '')
  if (impact.noGoAhead !== null) return impact.noGoAhead
  if (name === 'stop') return brokerState === 'down' ? `broker ${broker} is down already` : null
  if (method === 'keep' && seenEmptiedAt !== null && choices.oldDiskBack !== true) {
    return `broker ${broker} was up with emptied replicas of this directory before: its disk is not the old one. Take the steps of ${words.replace}, or start it by hand once the old disk is back`
  }
  if (method !== 'keep' || seenEmptiedAt !== null) {
    if (name === 'restart') {
      return `${words.step} goes only with ${words.keep}, for a directory that is left as it is: otherwise stop the broker, and start it once that is safe`
    }
    if (brokerState !== 'down') return `broker ${broker} is ${brokerState}: stop it first`
  }
  const gate = gateFor(repair, method)
  if (gate.open) return null
  const ways = [
    toElect(gate).length > 0 ? `First ${words.elect}` : 'The status command shows what comes first',
    ...(method === null && starts.emptied.open ? [`If the old disk was taken out, say so with ${words.replace}`] : []),
    ...(starts.intact.open && seenEmptiedAt === null ? [`With the OLD disk in place, use ${words.keep}`] : []),
  ]
  return `the start is not safe: ${gateLines(gate, broker).join('; ')}. ${ways.join('. ')}`
}

/** Why nothing is elected for the gate now, one line; null: it may be. */
export function electRefusal({ broker, brokerState, gate }: RepairFacts): string | null {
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
  { method, path, otherFailed, seenEmptiedAt }: Pick<Repair, 'method' | 'path' | 'otherFailed' | 'seenEmptiedAt'>,
): string | null {
  if (name !== 'start' && name !== 'restart') return null
  if (method === 'keep') {
    const shut = otherFailed.flatMap((other) => (other.holds > 0 ? [other.path] : []))
    return `Only with the OLD contents of ${[path, ...shut].join(' and ')} in place: with an empty directory the others may be wiped.`
  }
  if (method === 'replace' && seenEmptiedAt !== null) {
    return `${path} was seen with an EMPTY log: it starts with that, as a follower, which is safe now.`
  }
  return method === 'replace'
    ? `Only once the new disk is at ${path}, and formatted: those steps are done by hand, and are not seen from here.`
    : `Only once ${path} is out of log.dirs: that step is done by hand, and is not seen from here.`
}

/** Why there is nothing to repair; for the phase `nothing`. */
export function nothingText({
  broker,
  path,
  directory,
  held,
  progress,
}: Pick<RepairFacts, 'broker' | 'path' | 'directory' | 'held' | 'progress'>): string {
  const cordoned =
    directory.standing.kind === 'online' && directory.standing.cordoned ? ' (it is cordoned, which is no failure)' : ''
  if (directory.standing.kind === 'missing') {
    return `Nothing to repair: ${path} was taken out of log.dirs of broker ${broker}. ${capitalized(returnedText(progress))}.`
  }
  const back = held.source === 'noted' && progress.done ? ` ${capitalized(returnedText(progress))}.` : ''
  return `Nothing to repair: ${path} of broker ${broker} is online${cordoned}.${back}`
}

/** How a return ended, in words; for a progress that is done. */
export function returnedText(progress: ReturnProgress): string {
  const off = writtenOffIn(progress)
  if (off.length === 0) return 'all that was in it is in sync again'
  const still = off.length === 1 ? 'still has no leader' : 'still have no leader'
  return `${counted(off.length, 'partition')} (${someNames(off)}) ${still} and ${off.length === 1 ? 'was' : 'were'} written off: elect ${off.length === 1 ? 'it' : 'them'} empty (kafka-recovery plan --accept empty), or create the topic again. All others are in sync again`
}

/** The gate of a start by this method. Where it is unknown which disk is in place, both have to be open. */
export function gateFor(
  { starts, seenEmptiedAt }: Pick<RepairFacts, 'starts' | 'seenEmptiedAt'>,
  method: RepairMethod | null,
): Gate {
  if (method === 'keep' && seenEmptiedAt === null) return starts.intact
  return (method === null || method === 'keep') && starts.emptied.open ? starts.intact : starts.emptied
}

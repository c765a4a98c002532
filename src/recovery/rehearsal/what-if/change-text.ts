import { counted, lossText } from '../../../lib/text/wording.js'
import type { ChangedPartition, ChangeResult } from './apply-change.js'

/** Why a change did nothing: that must not read as if it were harmless. `stopFirst`: how this front end stops the broker. */
export function whyNotPossible({ change, state }: Pick<ChangeResult, 'change' | 'state'>, stopFirst: string): string {
  const { kind, broker } = change
  if (kind === 'stop') return `broker ${broker} is down already`
  if (state === 'down') return `no log directory of broker ${broker} works`
  return `broker ${broker} is up already: stop it first (${stopFirst})`
}

/** "3 partitions found a leader, 1 partition lost the only copy". */
export function changeSummary(partitions: readonly ChangedPartition[]): string {
  const some = (which: (one: ChangedPartition) => boolean) => partitions.filter(which).length
  const found = some(({ leaderBefore, leader }) => leaderBefore === null && leader !== null)
  const lost = some(({ leaderBefore, leader }) => leaderBefore !== null && leader === null)
  const other = some((one) => one.leaderBefore !== one.leader) - found - lost
  const deleted = some(({ onlyCopyDeleted }) => onlyCopyDeleted)
  const parts = [
    ...(found === 0 ? [] : [`${counted(found, 'partition')} found a leader`]),
    ...(lost === 0 ? [] : [`${counted(lost, 'partition')} lost the leader`]),
    ...(other === 0 ? [] : [`${counted(other, 'partition')} changed the leader`]),
    ...(deleted === 0 ? [] : [`${counted(deleted, 'partition')} lost the only copy`]),
  ]
  return parts.length === 0 ? 'no leader changes' : parts.join(', ')
}

/** What the numbers of a change leave open, in sentences. `afterKill`: how this front end starts the broker as after a kill. */
export function changeCaveats(
  { change, partitions }: Pick<ChangeResult, 'change' | 'partitions'>,
  afterKill: string,
): string[] {
  const unread = partitions.filter(({ lost, onlyCopyDeleted }) => lost.known === null && !onlyCopyDeleted)
  if (unread.length === 0) return []
  const assumed = change.kind === 'start' && change.disk === 'old'
  return [
    `For ${counted(unread.length, 'partition')} the rehearsal predicts the leader but not the loss (?): some replicas could not be read.`,
    ...(assumed ? [`This assumes a clean stop. If the broker was killed, the result may differ: ${afterKill}`] : []),
  ]
}

/** What became of one partition; null: a replica only joined or left the ISR. */
export function changedText({ leader, leaderBefore, lost, onlyCopyDeleted }: ChangedPartition): string | null {
  if (onlyCopyDeleted) {
    return `its only copy is deleted${lost.known === null ? '' : `, lost ${lossText(lost)}`}`
  }
  const offlineAndUnread = leader === null && lost.known === null
  if (leader === leaderBefore && lost.atLeast === 0 && !offlineAndUnread) return null
  const who = (id: number | null) => (id === null ? 'no leader' : `broker ${id}`)
  const led =
    leader !== leaderBefore
      ? `${who(leaderBefore)} before, ${who(leader)} now`
      : leader === null
        ? 'no leader as before'
        : `led by broker ${leader} as before`
  return `${led}, lost ${lossText(lost)}`
}

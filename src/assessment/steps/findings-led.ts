import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { type Findings, mayHold, type Risk, type Unsaved } from './finding.js'
import { ranked } from './findings-offline.js'
import type { Partition, Replica } from './world.js'

/** Salvages of an emptied leader before it is stopped anyway: producers may never pause. */
export const MOST_SAVES = 3

/** Of a partition with a leader: an unavailable replica follows that leader as soon as it is back. */
export function ledFindings({ state, copies, secured, saves }: Partition): Findings {
  const leader = copies.find(({ broker }) => broker === state.leader)
  const away = copies.filter(({ access }) => access === 'away')
  const leaderLog = leader?.log ?? null
  const lostBy = ({ held }: Replica): readonly LostRange[] => {
    if (leaderLog === null || held === null) return []
    const older = rangesOf(held).filter(({ epoch }) => epoch !== null && epoch < state.leaderEpoch)
    return withoutRanges(missingFrom(leaderLog, older), secured)
  }
  // Stopping the leader is in vain if its log would be chosen again.
  const wouldReplaceLeader = (copy: Replica): boolean =>
    leader === undefined || ranked(state, [leader, copy])[0] === copy
  const isHolder = (copy: Replica): boolean =>
    mayHold(copy) &&
    !copy.hasFollowed &&
    (!copy.isSuspect || copy.fate === 'unsure') &&
    (copy.log === null || (lostBy(copy).length > 0 && wouldReplaceLeader(copy)))
  const holders = leader?.isSuspect === true ? away.filter(isHolder) : []
  const written = holders.length > 0 && leaderLog !== null && leader?.isRefilled === true && saves < MOST_SAVES
  const unsaved: Unsaved[] = [
    ...away.map((copy) => ({ copy, diverged: lostBy(copy), doubtful: [] })),
    ...(written ? [{ copy: leader, diverged: withoutRanges(rangesOf(leaderLog), secured), doubtful: [] }] : []),
  ].filter(({ diverged }) => diverged.length > 0)
  const risksOf = (copy: Replica): Risk[] => {
    if (leader !== undefined && holders.includes(copy)) return [{ code: 'emptiedLeader', holder: leader.broker }]
    const hasUnsaved = unsaved.some((entry) => entry.copy === copy)
    if (hasUnsaved && copy.source !== null) return [{ code: 'unsaved', holder: copy.broker }]
    return hasUnsaved || copy.isOwed ? [{ code: 'unreadDisk', holder: copy.broker }] : []
  }
  // Followers that have copied the emptied log would take its place.
  const cut = copies.filter(({ broker, access }) => access !== 'away' && state.isr.includes(broker))
  return {
    live: null,
    touched: null,
    dangers:
      holders.length === 0
        ? []
        : [...cut.filter((copy) => copy !== leader), ...cut.filter((copy) => copy === leader)].map(({ broker }) => ({
            broker,
            holders,
          })),
    unsaved,
    exposed: [],
    starts: away.map((copy) => ({ broker: copy.broker, risks: risksOf(copy), leaders: [] })),
  }
}

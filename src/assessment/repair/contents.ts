import { surelyEmptyOn } from '../../incident/detectors/seen-empty.js'
import type { Directory, HeldPartitions } from '../../incident/directories.js'
import { hasRole, partitionName } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'

/** The broker or the directory is not of this cluster. The message names those that are. */
export class NoSuchDirectoryError extends Error {
  override readonly name = 'NoSuchDirectoryError'
}

/** A directory of one broker, with what the logs that were seen empty say about its contents. */
export interface Contents {
  readonly path: string
  readonly directory: Directory
  /** All that it may have held. */
  readonly all: HeldPartitions
  /** Of those, the partitions that its repair is about. */
  readonly held: HeldPartitions
  /** The broker has run with this directory emptied, and is not in sync since. */
  readonly isEmptied: boolean
  /** An alarm about the broker names one of its partitions. */
  readonly isAlarmed: boolean
}

export function hasFailed({ source }: HeldPartitions): boolean {
  return source === 'derived' || source === 'noted'
}

/** The directories of a broker, by path. `named`: one of them must have this path. @throws NoSuchDirectoryError */
export function contentsOf({ view, incident }: Assessment, broker: number, named: string | null): Contents[] {
  const dirs = directoriesOf(view, broker, named)
  const { seenEmpty } = incident.remembered
  const empty = surelyEmptyOn(broker, seenEmpty).map(partitionName)
  // An empty log that was recorded in no directory may be in any. Leaving it out would let it lead.
  const unplaced = new Set(empty.filter((name) => dirs.every(({ held }) => !held.before.has(name))))
  const dangers = new Set(seenEmpty.flatMap((one) => (one.broker === broker ? one.partitions.map(partitionName) : [])))
  return dirs.map((directory) => {
    const { source, partitions: own, before } = directory.held
    const takesUnplaced = unplaced.size > 0 && (source === 'seen' || source === 'noted')
    const partitions = takesUnplaced
      ? view.snapshot.partitions.filter(
          (state) => before.has(partitionName(state)) || unplaced.has(partitionName(state)),
        )
      : own
    const names = new Set(partitions.map(partitionName))
    const hasEmptyLog = empty.some((name) => names.has(name))
    const alarms = view.alarms.filter(
      (alarm) => alarm.broker === broker && alarm.partitions.some((one) => names.has(partitionName(one))),
    )
    // The logs beside an empty one were read with it. Electing another replica over a whole one loses records.
    const atRisk =
      hasEmptyLog && !hasFailed(directory.held)
        ? partitions.filter(
            (state) => state.leader !== null || !hasRole(broker, state) || dangers.has(partitionName(state)),
          )
        : partitions
    return {
      path: directory.path,
      directory,
      all: { ...directory.held, partitions },
      held: { ...directory.held, partitions: atRisk },
      isEmptied:
        hasEmptyLog ||
        (source === 'unknown' && unplaced.size > 0) ||
        alarms.some(({ code }) => code === 'emptyLogMayLead' || code === 'emptyLogLeads'),
      isAlarmed: alarms.length > 0,
    }
  })
}

function directoriesOf(
  { snapshot, directories }: Assessment['view'],
  broker: number,
  named: string | null,
): (Directory & { readonly path: string })[] {
  if (snapshot.brokers.every(({ id }) => id !== broker)) {
    const ids = snapshot.brokers.map(({ id }) => id).join(', ')
    throw new NoSuchDirectoryError(`the cluster has no broker ${broker}; its brokers: ${ids}`)
  }
  const dirs = (directories?.all ?? []).flatMap((dir) => {
    // Nothing is known of a broker that was never read, so the named path may be right.
    const path = dir.path ?? named
    return dir.broker === broker && path !== null ? { ...dir, path } : []
  })
  if (dirs.length === 0) {
    throw new NoSuchDirectoryError(
      `which log directories broker ${broker} has is not known: it does not report them, and none were recorded; name one with --log-dir`,
    )
  }
  if (named === null || dirs.some(({ path }) => path === named)) return dirs
  const isSilent = dirs.some(({ standing }) => standing.kind === 'brokerDown' || standing.kind === 'notAllowed')
  const when = isSilent ? ' when it was seen last' : ''
  const paths = dirs.map(({ path }) => path).join(', ')
  throw new NoSuchDirectoryError(`broker ${broker} has no log directory ${named}${when}; it has: ${paths}`)
}

import { faultText } from '../../incident/state/start-faults.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { bytesText } from '../../lib/text/bytes.js'
import { brokerList, counted } from '../../lib/text/wording.js'
import type { Blocker } from './check-start.js'
import type { LogDirChangedSinceLastRun, Step } from './step.js'
import { startsOnEmptiedDisk } from './step-queries.js'
import { type ActionOf, partitionsText, type Words } from './words.js'

/** The title and the reason of a step that starts a broker: what the start brings online, and what it risks. */
export function startWords(action: ActionOf<'start'>, state: Step['state'], effects: Step['effects']): Words {
  const { broker, changed, isFenced, recovers, electable, emptied, unread, givenUp } = action
  const truncates = effects.some((effect) => effect.recovers && effect.lacked.length > 0)
  const change = ({ path, disks }: LogDirChangedSinceLastRun): string => {
    if (path === null) return 'with its empty disks'
    return disks === 'intact' ? `with ${path} repaired, not formatted` : `with an empty disk at ${path}`
  }
  const how = changed.length === 0 ? '' : ` ${changed.map(change).join(' and ')}`
  const compared = counted(electable, recovers === 0 ? 'offline partition' : 'other offline partition')
  const gains = [
    ...(recovers === 0 ? [] : [`This can bring ${counted(recovers, 'partition')} online.`]),
    ...(electable === 0
      ? []
      : [`The broker's ${electable === 1 ? 'log' : 'logs'} of ${compared} can then be compared.`]),
  ]
  const safe = state === 'ready' ? 'This is safe now. The broker' : 'Once the earlier steps are done, the broker'
  const warnings = startWarnings(action)
  const returnsAlone = startsOnEmptiedDisk(action) ? warnings.emptiedAlone : ['Its partitions return with it.']
  const follows = action.isFirst
    ? 'Its logs lack the fewest records, among the brokers that were read and have not failed to start. This start truncates nothing, and shows the partitions. Start no other broker yet.'
    : `${unread.length + givenUp.length > 0 || action.restoreRoles ? 'The broker' : safe} returns as a follower and catches up.`
  return {
    title:
      isFenced && changed.length === 0
        ? `Reconnect broker ${broker} to the controller, or restart it.`
        : `Start broker ${broker}${how}.`,
    reason: [
      ...warnings.faults,
      ...warnings.emptied,
      ...gains,
      ...(action.recoversIfKilled === undefined ? [] : [ifKilledText(action)]),
      ...(truncates ? ['The leaders after this start lack records that other replicas have.'] : []),
      ...warnings.unsaved,
      ...(gains.length + emptied.length > 0 ? [] : action.isAlone ? returnsAlone : [follows]),
      ...warnings.givenUp,
      ...warnings.unread,
    ].join(' '),
  }
}

/** The operator may have given a prefix already, through which the broker was not found. */
const HOW_TO_READ = 'use a working --host-prefix or declare --log-dir'

type StartWarning = 'faults' | 'emptied' | 'unsaved' | 'emptiedAlone' | 'givenUp' | 'unread'

/** The sentences of a start's reason that name a loss or a risk. */
export function startWarnings(action: ActionOf<'start'>): Record<StartWarning, string[]> {
  const { broker, faults = [], emptied, unread, givenUp, mayCutSaved, unsaved } = action
  const when = (isSaid: boolean | undefined, text: () => string): string[] => (isSaid ? [text()] : [])
  return {
    faults: faults.map((fault) => `First remedy this: ${faultText(fault)}`),
    emptied: when(
      emptied.length > 0,
      () => `ALL records of ${partitionsText(emptied)} are lost, unless its old disk is declared first.`,
    ),
    unsaved:
      unsaved === undefined
        ? when(mayCutSaved, () => 'Other replicas may be truncated. Only their saved records are then kept.')
        : [`${unsavedText(broker, unsaved)} To check its disk first, ${HOW_TO_READ}.`],
    emptiedAlone: when(
      action.isAlone && startsOnEmptiedDisk(action) && action.recovers + action.electable + emptied.length === 0,
      () => 'The partitions of an emptied disk return without ANY of their records.',
    ),
    givenUp: when(
      givenUp.length > 0,
      () => `The start deletes the given-up records of ${partitionsText(givenUp)} for good.`,
    ),
    unread: when(unread.length > 0, () => notComparedText([broker], unread)),
  }
}

/** The size of the risk that a broker leads with a log that Kafka's recovery has truncated. */
export function unsavedText(
  broker: number,
  { offsets, bytes, partitions }: NonNullable<ActionOf<'start'>['unsaved']>,
): string {
  return `Up to ${counted(offsets, 'record')} (about ${bytesText(bytes)}) of ${partitionsText(partitions)} ${offsets === 1 ? 'is' : 'are'} not saved, and lost if the log of broker ${broker} is damaged.`
}

/** Says that a start follows leaders with logs that no one has read, and how to read them first. */
export function notComparedText(brokers: readonly number[], partitions: readonly TopicPartition[]): string {
  const [logs, were, them] = brokers.length + partitions.length > 2 ? ['logs', 'were', 'them'] : ['log', 'was', 'it']
  return `The ${logs} of ${partitionsText(partitions)} on ${brokerList(brokers)} ${were} not read, and a start truncates what the leader lacks. To read ${them} first, ${HOW_TO_READ}.`
}

function ifKilledText({ broker, recovers, recoversIfKilled = 0 }: ActionOf<'start'>): string {
  const online = recoversIfKilled === 0 ? 'no partition' : `only ${counted(recoversIfKilled, 'partition')}`
  const effect = recoversIfKilled === recovers ? 'Kafka elects other replicas' : `${online} can come online`
  return `Broker ${broker} may have been killed; then ${effect}.`
}

/** Why a broker must not start: one part of a sentence for each kind of blocker, in lower case without a period. */
export function blockersText(blockers: readonly Blocker[]): string[] {
  return [...new Set(blockers.map(({ code }) => code))].map((code) => {
    const same = blockers.filter((blocker) => blocker.code === code)
    const partitions = [...new Set(same.flatMap(({ partition }) => partition ?? []))]
    const names = partitionsText(partitions)
    const holders = brokerList([...new Set(same.flatMap(({ holder }) => holder ?? []))].sort((a, b) => a - b))
    const clauses: Readonly<Record<Blocker['code'], string>> = {
      noQuorum: 'the controllers have no quorum',
      record: 'the incident state cannot be read or kept',
      unclean: 'unclean leader election is on for a topic with offline partitions',
      danger: `any start can make ${holders} leader of ${names} with a shorter log`,
      doubt: `${holders} may have come back with an emptied log of ${names}`,
      wipes: `${names} would get a leader with fewer records than ${holders}`,
      waitsFor: `${names} would get a leader with fewer records than ${holders} may hold`,
      replaces: `an emptied log of ${names} would lead before the records on ${holders} are saved`,
      emptiedLeader: `it would truncate ${names} to the emptied log of ${holders}`,
      silent: `${holders} did not report the logs of ${names}`,
      unheld: `${holders} may still be restarted by a supervisor`,
      stray: `its logs of ${names} may be on ${holders}`,
      onlyCopy: `the only copy of ${names} is on the disk that would be emptied`,
      unsaved: `records of ${names} on ${holders} are not saved yet`,
      unreadDisk: `the disk of ${holders} may hold records${partitions.length === 0 ? '' : ` of ${names}`} that are not saved`,
    }
    return clauses[code]
  })
}

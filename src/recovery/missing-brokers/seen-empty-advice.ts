import { byTopicPartition, partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { brokerList, count, counted, utcText } from '../../text/wording.js'
import { directoriesText, someNames, wipedLine } from './alarm-lines.js'
import type { Remembered } from './remembered.js'
import { replicasWithNothing, type SeenEmpty } from './seen-empty.js'
import type { SeenEmptyPartition } from './seen-partition.js'
import type { Situation } from './situation.js'

/** What about a partition without a leader decides what has to come before a start. */
export type Outlook = Pick<Situation, 'noneAlive' | 'onlyEmpty' | 'notRead' | 'brokersUp' | 'remembered'>

/** Its disk is known not to be the original one: that comes before everything else about that broker. */
function seenEmptyText({ broker, seenAt, partitions }: SeenEmpty, outlook: Outlook): string {
  const rescue = ` ${rescueText(partitions, outlook)}; then start it, and it refills as a follower.`
  const where = directoriesText(directoriesOf(partitions))
  return `Do NOT start broker ${broker}: at ${utcText(seenAt)} it was up with an EMPTY log of ${counted(partitions.length, 'partition')} that no other broker leads now${where}: ${someNames(partitions)}.${rescue} This is forgotten once it is in sync under another leader. It is untrue if its original disk is back.`
}

/** What is remembered about a cluster of which no broker answers: nothing is known of it now. */
export function rememberedLines({ seenEmpty, wiped }: Remembered): string[] {
  const remembered = { servers: [], seenEmpty, wiped, unreadDisks: [] }
  return [
    ...seenEmpty
      .filter(({ partitions }) => partitions.length > 0)
      .map((one) => {
        const noneAlive = new Set(one.partitions.map(partitionName))
        const none = new Set<never>()
        return seenEmptyText(one, { noneAlive, onlyEmpty: none, notRead: none, brokersUp: none, remembered })
      }),
    ...(wiped.length === 0 ? [] : [wipedLine(wiped)]),
  ]
}

/** The partitions to elect before seen-empty brokers start, and which brokers to start before that. */
export interface ElectionsFirst {
  /** Without a leader, led as soon as they are elected. By topic, then partition. */
  readonly electable: readonly TopicPartition[]
  /** Unavailable brokers that have a replica which was not seen empty: it may hold more. By id. */
  readonly start: readonly number[]
  /** Each of these holds what another would wipe, and would wipe what another holds: no order of starts keeps everything. By id; mostly empty. */
  readonly noSafeOrder: readonly number[]
}

/** Over all brokers that were seen empty. Pure. */
export function electionsBeforeStarts(seenEmpty: readonly SeenEmpty[], outlook: Outlook): ElectionsFirst {
  const partitions = new Map<string, SeenEmptyPartition>()
  for (const { partitions: dangers } of seenEmpty) {
    for (const one of dangers) partitions.set(partitionName(one), one)
  }
  const all = [...partitions.values()].sort(byTopicPartition)
  const hasNothing = replicasWithNothing(outlook.remembered.seenEmpty)
  const forbidden = forbiddenBrokers(outlook.remembered)
  // Its election would lose what a broker holds that must not be started before another partition is elected.
  const waitsForForbidden = ({ replicas, ...one }: SeenEmptyPartition) =>
    replicas.some((id) => forbidden.has(id) && !outlook.brokersUp.has(id) && !hasNothing(id, one))
  const electable = all.filter((one) => !isHopeless(one, outlook) && !waitsForForbidden(one))
  const start = othersToStart(all, outlook)
  return {
    electable,
    start,
    noSafeOrder:
      start.length > 0 || electable.length > 0 || seenEmpty.length < 2 ? [] : seenEmpty.map(({ broker }) => broker),
  }
}

function isHopeless(one: TopicPartition, { noneAlive, onlyEmpty }: Outlook): boolean {
  const name = partitionName(one)
  return noneAlive.has(name) || onlyEmpty.has(name)
}

/** Brokers whose start endangers some partition: not before that one is elected. */
function forbiddenBrokers({ seenEmpty }: Remembered): ReadonlySet<number> {
  return new Set(seenEmpty.flatMap((one) => (one.partitions.length > 0 ? [one.broker] : [])))
}

/** Unavailable replicas of these, other than those seen empty, and not on a broker that must not be started itself: its own elections come first. */
function othersToStart(partitions: readonly SeenEmptyPartition[], { brokersUp, remembered }: Outlook): number[] {
  const hasNothing = replicasWithNothing(remembered.seenEmpty)
  const forbidden = forbiddenBrokers(remembered)
  const others = new Set<number>()
  for (const one of partitions) {
    for (const id of one.replicas) {
      if (brokersUp.has(id) || forbidden.has(id) || hasNothing(id, one)) continue
      others.add(id)
    }
  }
  return [...others].sort((a, b) => a - b)
}

/** What comes before its start: the other replicas, since any of them may hold the most, then the election. */
function rescueText(partitions: readonly SeenEmptyPartition[], outlook: Outlook): string {
  const others = othersToStart(partitions, outlook)
  if (others.length === 0) return electFirst(partitions, outlook)
  const disks = others.length === 1 ? 'its original disk' : 'their original disks'
  const hopeless = partitions.filter((one) => isHopeless(one, outlook)).length
  const whether =
    hopeless === partitions.length ? '' : ` if possible (${others.length === 1 ? 'it' : 'they'} may hold more)`
  const these = partitions.length === 1 ? 'this partition' : `these ${count(partitions.length)} partitions`
  return `First start ${brokerList(others)} with ${disks}${whether}, then elect ${these}`
}

/** Electing comes first only where a broker that is up can be elected; elsewhere other replicas have to be back first. */
function electFirst(
  partitions: readonly TopicPartition[],
  { noneAlive, onlyEmpty, notRead }: Pick<Outlook, 'noneAlive' | 'onlyEmpty' | 'notRead'>,
): string {
  const names = partitions.map(partitionName)
  const hopeless = names.filter((name) => noneAlive.has(name) || onlyEmpty.has(name)).length
  const electable = names.length - hopeless
  const others = 'start other brokers that hold them, with their original disks'
  if (electable === 0) return `First ${others}`
  const asFarAs = names.some((name) => notRead.has(name)) ? ' (as far as plan finds a leader)' : ''
  if (hopeless > 0) {
    return `First elect ${count(electable)} of them${asFarAs}; for the other ${count(hopeless)} first ${others}`
  }
  return `${electable === 1 ? 'Elect this one first' : `Elect these ${count(electable)} first`}${asFarAs}`
}

function directoriesOf(partitions: readonly SeenEmptyPartition[]): string[] {
  return [...new Set(partitions.flatMap(({ logDir }) => logDir ?? []))].sort()
}

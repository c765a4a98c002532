import { type QuorumEpochs, reusesEpoch } from './controllers/quorum-epochs.js'
import { byLogEnd, type LogEnd, type NodeOnHost } from './nodes.js'
import type { VoterEntry } from './voter-set.js'

// Every KRaft node has a copy of the metadata log on its disk. This file compares the copies, to choose the one from
// which a lost quorum continues, and to find those that belong to another history.

/** A topic's last state in a copy. `internal` is an existing topic that Kafka creates by itself in any cluster. */
export type TopicFate = 'exists' | 'internal' | 'deleted'

/** The offsets from `from` up to, but without, `to` are known to be of this leader epoch. */
export interface EpochSpan {
  readonly epoch: number
  readonly from: number
  readonly to: number
}

/** What a copy of the metadata log shows of its history. */
export interface MetadataLineage {
  /** The epoch and end offset of the part that was read, or null if it has no record. */
  readonly end: LogEnd | null
  readonly epochs: QuorumEpochs
  readonly spans: readonly EpochSpan[]
  /** The offset at which its newest snapshot ends. Only committed records get into a snapshot. */
  readonly snapshotEnd: number
  /** By topic id, what the files that were read say last of each topic. Null if such a record could not be decoded. */
  readonly topics: ReadonlyMap<string, TopicFate> | null
  /** The latest voters in the log or in quorum-state, if any. Only a dynamic quorum records more than their ids. */
  readonly voters: readonly VoterEntry[] | null
}

export interface MetadataCopy {
  readonly id: number
  /** Whether its node has the controller role. */
  readonly isController: boolean
  /** Of the directory that holds the copy. Null if it is unknown. */
  readonly directoryId: string | null
  readonly isWhole: boolean
  /** Set if it is damaged in its first batch, so that nothing shows which history it has. */
  readonly isIllegible?: true
  readonly log: MetadataLineage
}

interface Parting {
  /** The copies differ from this offset on, at the latest. */
  readonly offset: number
  /** False if one of them may only have an uncommitted end, which Raft truncates without harm. */
  readonly isForeign: boolean
}

/**
 * Finds where two copies diverge. Returns null if one is a prefix of the other, as far as both reach back.
 *
 * An uncommitted end cannot explain the difference if the copies began one epoch at different times, if they differ
 * from offset 0, or if the copy that would lose an election has the differing records in a snapshot.
 */
function partingOf(a: MetadataLineage, b: MetadataLineage): Parting | null {
  const offsets: number[] = []
  let isForeign = false
  for (const one of a.spans) {
    for (const other of b.spans) {
      const [earlier, later] = one.epoch < other.epoch ? [one, other] : [other, one]
      const isReused = one.epoch === other.epoch && reusesEpoch(one.epoch, a.epochs, b.epochs)
      if (isReused) offsets.push(Math.min(one.from, other.from))
      else if (earlier.epoch < later.epoch && earlier.to > later.from) offsets.push(later.from)
      isForeign ||= isReused
    }
  }
  if (offsets.length === 0) return null
  const [offset, loser] = [Math.min(...offsets), byLogEnd(a.end, b.end) < 0 ? a : b]
  return { offset, isForeign: isForeign || offset === 0 || loser.snapshotEnd > offset }
}

/** Whether the first copy has a topic of which the second has never heard. */
export function hasTopicsBeyond({ topics }: MetadataLineage, other: MetadataLineage): boolean {
  return other.topics !== null && [...(topics ?? [])].some(([id, fate]) => fate === 'exists' && !other.topics?.has(id))
}

/** Whether a log has a topic that Kafka does not create by itself. */
export function hasUserTopics({ topics }: Pick<MetadataLineage, 'topics'>): boolean {
  return [...(topics?.values() ?? [])].includes('exists')
}

/**
 * Whether a copy parts from the other, and has topics that would be lost with it. A former leader may have an uncommitted
 * topic at its end, so the copy of a controller counts only if its history is proven to be another.
 */
function wouldLoseTopics(copy: MetadataCopy, other: MetadataCopy): boolean {
  const parting = partingOf(copy.log, other.log)
  return parting !== null && (parting.isForeign || !copy.isController) && hasTopicsBeyond(copy.log, other.log)
}

function longestOf<Copy extends MetadataCopy>(copies: readonly Copy[]): Copy | undefined {
  return copies.toSorted(
    (a, b) => byLogEnd(b.log.end, a.log.end) || +b.isController - +a.isController || a.id - b.id,
  )[0]
}

/**
 * The whole copy from which the cluster should go on, whichever node has it.
 *
 * Raft prefers the highest epoch, and that is right only within one history. Example: the only controller truncates its
 * log at a damaged batch, and then leads a new epoch. Its copy would win any election, but the brokers' copies have the
 * topics that were created since. So a history with topics of its own goes before one without.
 */
export function bestCopyOf<Copy extends MetadataCopy>(copies: readonly Copy[]): Copy | undefined {
  const whole = copies.filter(({ isWhole }) => isWhole)
  const elected = longestOf(whole.filter(({ isController }) => isController)) ?? longestOf(whole)
  if (elected === undefined) return undefined
  const other = longestOf(whole.filter((copy) => wouldLoseTopics(copy, elected)))
  if (other !== undefined && !hasTopicsBeyond(elected.log, other.log))
    return longestOf(whole.filter(({ log }) => partingOf(log, other.log) === null))
  const isOfElected = (copy: Copy): boolean =>
    partingOf(copy.log, elected.log)?.isForeign !== true && !wouldLoseTopics(copy, elected)
  return longestOf(whole.filter(isOfElected))
}

/**
 * Whether a node's own voter set lets it form a quorum beside the real one: it is a voter only in its own eyes, or it
 * would elect itself. Example: one of three voters was formatted with --standalone.
 */
export function hasRivalVoters(
  { id, directoryId }: Pick<MetadataCopy, 'id' | 'directoryId'>,
  own: MetadataLineage['voters'],
  voters: readonly (Partial<VoterEntry> & { readonly id: number })[],
): boolean {
  const directory = own?.find((voter) => voter.id === id)?.directoryId ?? null
  if (directory === null || directory !== (directoryId ?? directory)) return false
  const isListed = voters.some((voter) => voter.id === id && (voter.directoryId ?? directory) === directory)
  return !isListed || (own?.length === 1 && voters.length > 1)
}

/** Whether all topics of a copy are known, and the other log has them too. Any topic may lie behind a damaged batch. */
function isCoveredBy({ isWhole, log }: MetadataCopy, other: MetadataLineage): boolean {
  return isWhole && log.topics !== null && other.topics !== null && !hasTopicsBeyond(log, other)
}

/**
 * Classifies a copy against the best one, whose cluster has these voters. A `rival` has another history or voter set,
 * and no topic of its own. A `fork` may have topics that the best copy lacks, so the operator has to choose.
 *
 * The recovery moves a rival's copy out of its directory, so a rival must be proven to have no such topic. Example: two
 * voters were formatted again and have elected each other, and the third has a damaged batch. The empty history is then
 * the only whole one, and so the best. The third voter's copy is a fork, even if the damage comes before its first
 * topic. A copy with a damaged first batch cannot be compared at all. It is a fork if the best copy has no user topics.
 */
export function standingOf(
  copy: MetadataCopy,
  best: MetadataCopy,
  voters: readonly VoterEntry[],
): Pick<NodeOnHost, 'standing' | 'partsAt'> {
  if (copy.id === best.id) return { standing: 'best' }
  if (copy.isIllegible && !hasUserTopics(best.log)) return { standing: 'fork' }
  const parting = partingOf(copy.log, best.log)
  const where = parting === null ? {} : { partsAt: parting.offset }
  const isLonger = byLogEnd(copy.log.end, best.log.end) > 0
  const isOther = parting !== null && (parting.isForeign || (copy.isWhole && isLonger))
  const isRival = isOther || (copy.isController && hasRivalVoters(copy, copy.log.voters, voters))
  const mayHaveOwnTopics = (parting !== null || isLonger) && !isCoveredBy(copy, best.log)
  if (isRival ? mayHaveOwnTopics : wouldLoseTopics(copy, best)) return { ...where, standing: 'fork' }
  return { ...where, ...(isRival && { standing: 'rival' }) }
}

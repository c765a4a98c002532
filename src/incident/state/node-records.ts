import type { VoterEntry } from '../../kafka/cluster/voter-set.js'

/** What the incident state remembers of one node. `NodeState` joins it with a reading. */
export interface NodeRecord {
  readonly id: number
  /** Since when it leaves requests unanswered, although it is counted on or its process runs. */
  readonly silentSince?: Date
  /** Since when it is seen to serve with the controllers' former addresses, beside a working quorum. */
  readonly strandedSince?: Date
  /** It has run again in this incident, so an inspection that was made up to this time is outdated. */
  readonly ranAfter?: Date
  /** It was unavailable and its disks were never read, so what it had not replicated is unknown. */
  readonly isUnread?: true
  /** It has returned unread and followed other leaders. No later reading shows what it truncated. */
  readonly hasTruncated?: true
  /** It is unread, and down as for a restart: nothing has been offline or in doubt since. */
  readonly isRoutineRestart?: true
  /** Present if it is known as a voter of the controller quorum. */
  readonly voter?: Voter
  /** Present if a step has taken it out of a dynamic quorum, and it is to join again at these listeners. */
  readonly formerVoter?: Pick<VoterEntry, 'listeners'>
  /** Present if a protective stop was advised. */
  readonly hold?: Hold
}

export interface Voter {
  /** A step has asked for it to run as a controller only, and its broker has not been up since. */
  readonly isAsked?: true
  /** Since when it is seen to vote while its broker is down. */
  readonly aloneSince?: Date
}

/** A broker has to stay down, because its log would make others truncate theirs, or is being replaced. */
export interface Hold {
  /** Its last sign of life after the stop. Null: it is not stopped yet. */
  readonly quietSince: Date | null
  /** The highest metadata offset that it was seen to fetch or register at. Null: none was reported. */
  readonly offset: number | null
  /** How often it has come back although no step started it. */
  readonly returns: number
}

export interface NodeRecords {
  /** By id. A node of which nothing is remembered is absent. */
  readonly nodes: readonly NodeRecord[]
}

type Fact = Exclude<keyof NodeRecord, 'id'>

/** A fact that is false or undefined is removed, and one that is not named stays. */
export type NodeChanges = { readonly [Name in Fact]?: NodeRecord[Name] | false | undefined }

export function nodeRecordOf({ nodes }: NodeRecords, id: number): NodeRecord {
  return nodes.find((node) => node.id === id) ?? { id }
}

export function nodesWith({ nodes }: NodeRecords, fact: Fact): number[] {
  return nodes.filter((node) => node[fact] !== undefined).map(({ id }) => id)
}

/** Applies `change` to each recorded node, and to each of `otherIds`. */
export function changedNodes(
  records: NodeRecords,
  otherIds: readonly number[],
  change: (node: NodeRecord) => NodeChanges,
): NodeRecord[] {
  const ids = new Set([...records.nodes.map(({ id }) => id), ...otherIds])
  return [...ids]
    .sort((a, b) => a - b)
    .flatMap((id) => {
      const node = nodeRecordOf(records, id)
      const facts = Object.entries({ ...node, ...change(node) }).filter(([name, value]) => name !== 'id' && value)
      return facts.length === 0 ? [] : { id, ...Object.fromEntries(facts) }
    })
}

export function latestOf(times: readonly (Date | undefined)[]): Date | undefined {
  return times.reduce((latest, time) => (latest === undefined || (time ?? latest) > latest ? time : latest), undefined)
}

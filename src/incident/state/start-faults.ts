import { z } from 'zod'
import { counted } from '../../lib/text/wording.js'

/**
 * What Kafka does when it starts with a fault on its disk, worst first.
 * - destroys: the start can delete or truncate records that may have no other copy.
 * - exits: the broker does not start.
 * - offline: the broker runs without the whole directory.
 * - empty: the broker sets a log aside, and serves an empty one.
 * - unknown: one of Kafka's files is in a state that Kafka never leaves, and the outcome is unknown.
 * - unrecognised: something is unusual, such as a foreign file. The outcome is unknown, but no record is at stake.
 * - starts: the broker starts, and nothing is at stake.
 */
export const KAFKA_REACTIONS = ['destroys', 'exits', 'offline', 'empty', 'unknown', 'unrecognised', 'starts'] as const
export type KafkaReaction = (typeof KAFKA_REACTIONS)[number]

/** The risks that the operator must accept before the program applies a remedy that is not automatic. */
export const REMEDY_RISK_CODES = ['unprovenRemedy', 'deletedRecords'] as const
export type RemedyRiskCode = (typeof REMEDY_RISK_CODES)[number]

const sentence = z.string().max(20_000)

export const startFaultSchema = z.object({
  /** The key of the check in `START_CHECKS` that found the fault. */
  code: z.string().max(100),
  reaction: z.enum(KAFKA_REACTIONS),
  directory: z.string().max(4200),
  /** What is wrong, and what Kafka does. */
  cause: sentence,
  /** The least destructive remedy, or null if none is needed. */
  remedy: sentence.nullable(),
  /** The risks and side effects of the remedy, or null if it has none. */
  cost: sentence.nullable(),
  /** Whether the program applies the remedy without asking the operator to accept a risk. */
  isAutomatic: z.boolean(),
  /** The risk to accept before the program applies the remedy. Absent if the remedy is automatic or manual. */
  accept: z.enum(REMEDY_RISK_CODES).exactOptional(),
  /** Set if a save or an election can end the fault, so that the disk is inspected again after one. */
  endsOnceSecured: z.literal(true).exactOptional(),
})

/** One kind of fault in one log directory of a stopped broker. */
export type StartFault = Readonly<z.output<typeof startFaultSchema>>

/** Whether the program can apply the fault's remedy, either automatically or once its risk is accepted. */
export function isRemediable({ isAutomatic, accept }: StartFault): boolean {
  return isAutomatic || accept !== undefined
}

export function needsRemedyBeforeStart(fault: StartFault): boolean {
  return isRemediable(fault) || (fault.reaction !== 'starts' && fault.reaction !== 'unrecognised')
}

export function canDestroyRecords({ reaction }: StartFault): boolean {
  return reaction === 'destroys'
}

/** Whether the node's data lies in a directory that its settings do not name, and the cluster may need it. */
export function startsWithoutItsData({ code, reaction }: StartFault): boolean {
  return code === 'formerDirectory' && reaction === 'destroys'
}

const HIDING_CODES = ['twin', 'damagedTopicId', 'noTopicId', 'otherTopicId', 'onlyCopy', 'renamedSegment'] as const

/** `START_CHECKS` must have each of these codes, so renaming a check cannot silently break `faultHidesRecords`. */
export type RecordHidingFaultCode = (typeof HIDING_CODES)[number]

/** Whether the fault makes a log look shorter than it is, so that no leader may be chosen by comparing that log. */
export function faultHidesRecords({ reaction, code }: StartFault): boolean {
  return reaction === 'empty' || HIDING_CODES.some((hiding) => hiding === code)
}

/** Maximum causes shown with a step, so that they fit on the screen. */
export const MAX_CAUSES_SHOWN = 3

/** Lists the causes. Faults that destroy or hide records come first, because Kafka reports no error for them. */
export function faultCausesByUrgency(faults: readonly StartFault[]): string[] {
  const isSilent = (fault: StartFault): number => Number(faultHidesRecords(fault) || canDestroyRecords(fault))
  return faults.toSorted((a, b) => isSilent(b) - isSilent(a)).map(({ cause }) => cause)
}

/** Joins the most urgent causes into one text, and says how many more there are. */
export function faultCausesText(faults: readonly StartFault[]): string {
  const more = faults.length - MAX_CAUSES_SHOWN
  const rest = more <= 0 ? [] : [`There ${more === 1 ? 'is' : 'are'} ${counted(more, 'more fault')}.`]
  return [...faultCausesByUrgency(faults).slice(0, MAX_CAUSES_SHOWN), ...rest].join(' ')
}

export function faultText({ cause, remedy, cost }: StartFault): string {
  return [cause, remedy, cost].filter((part) => part !== null).join(' ')
}

/** What is done about a metadata log with another history than the quorum's. The inspection and the dry run both say so. */
export const RIVAL_METADATA = {
  remedy: 'Move __cluster_metadata-0 out; the node fetches it from the quorum again.',
  risk: "Whatever only this copy of the metadata has is given up. If it is the cluster's real history, stop the other controllers instead.",
} as const

import { z } from 'zod'
import { counted } from '../lib/text/wording.js'

/**
 * What Kafka does with a fault, worst first.
 * - destroys: a start can delete or truncate records that may have no other copy.
 * - exits: the broker does not start.
 * - offline: it runs without the whole directory.
 * - empty: it sets a log aside, and serves an empty one.
 * - unknown: a file of Kafka is not as Kafka leaves it, and what happens then is not known.
 * - unrecognised: something is unusual, such as a foreign file. The outcome is not known, but no record is at stake.
 * - starts: nothing is at stake.
 */
export const REACTIONS = ['destroys', 'exits', 'offline', 'empty', 'unknown', 'unrecognised', 'starts'] as const
export type Reaction = (typeof REACTIONS)[number]

/** The risks of a remedy that is only offered. */
export const REMEDY_CODES = ['unprovenRemedy', 'deletedRecords'] as const
export type RemedyCode = (typeof REMEDY_CODES)[number]

const sentence = z.string().max(20_000)

export const startFaultSchema = z.object({
  /** A code of `START_CHECKS`. */
  code: z.string().max(100),
  reaction: z.enum(REACTIONS),
  directory: z.string().max(4200),
  /** What is wrong, and what Kafka does. */
  cause: sentence,
  /** The least destructive remedy. Null: none is needed. */
  remedy: sentence.nullable(),
  /** Null: the remedy costs nothing. */
  cost: sentence.nullable(),
  /** Whether the program applies the remedy without a risk to accept. */
  isAutomatic: z.boolean(),
  /** The risk with which the program offers to apply it. Absent: it is automatic, or takes a person. */
  accept: z.enum(REMEDY_CODES).exactOptional(),
})

/** One kind of fault in one log directory of a stopped broker. */
export type StartFault = Readonly<z.output<typeof startFaultSchema>>

/** Whether the program can apply its remedy, by itself or once the risk is accepted. */
export function isRemediable({ isAutomatic, accept }: StartFault): boolean {
  return isAutomatic || accept !== undefined
}

/** Whether it has to be remedied before the start. */
export function isHarmful(fault: StartFault): boolean {
  return isRemediable(fault) || (fault.reaction !== 'starts' && fault.reaction !== 'unrecognised')
}

export function isDestructive({ reaction }: StartFault): boolean {
  return reaction === 'destroys'
}

const HIDING_CODES = ['twin', 'damagedTopicId', 'noTopicId', 'otherTopicId', 'onlyCopy', 'renamedSegment'] as const

/** The table of checks has to have each of these codes, so that a renamed check does not silently stop hiding a log. */
export type HidingCode = (typeof HIDING_CODES)[number]

/** Whether a log reads as shorter than it is while the fault stands, so that no election may be chosen by it. */
export function hidesLog({ reaction, code }: StartFault): boolean {
  return reaction === 'empty' || HIDING_CODES.some((hiding) => hiding === code)
}

/** So many causes fit on the screen with a step. */
export const MOST_CAUSES = 3

/** What a start would destroy or hide comes first, since no error shows it. */
export function causesOf(faults: readonly StartFault[]): string[] {
  const isSilent = (fault: StartFault): number => Number(hidesLog(fault) || isDestructive(fault))
  return faults.toSorted((a, b) => isSilent(b) - isSilent(a)).map(({ cause }) => cause)
}

/** The first causes, and how many more there are. */
export function causesText(faults: readonly StartFault[]): string {
  const more = faults.length - MOST_CAUSES
  const rest = more <= 0 ? [] : [`There ${more === 1 ? 'is' : 'are'} ${counted(more, 'more fault')}.`]
  return [...causesOf(faults).slice(0, MOST_CAUSES), ...rest].join(' ')
}

/** Cause, remedy and cost. */
export function faultText({ cause, remedy, cost }: StartFault): string {
  return [cause, remedy, cost].filter((part) => part !== null).join(' ')
}

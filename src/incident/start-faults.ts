import { z } from 'zod'
import { counted } from '../lib/text/wording.js'

/**
 * What Kafka does with a fault, worst first. exits: the broker does not start. offline: it runs without the whole
 * directory. empty: it sets a log aside, and serves an empty one. starts: nothing is at stake.
 */
export const REACTIONS = ['exits', 'offline', 'empty', 'starts'] as const
export type Reaction = (typeof REACTIONS)[number]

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
  /** Whether the program can apply the remedy. */
  isAutomatic: z.boolean(),
})

/** One kind of fault in one log directory of a stopped broker. */
export type StartFault = Readonly<z.output<typeof startFaultSchema>>

/** Whether it has to be remedied before the start. */
export function isHarmful({ reaction }: StartFault): boolean {
  return reaction !== 'starts'
}

/** Whether a log reads as shorter than it is while the fault stands, so that no election may be chosen by it. */
export function hidesLog({ reaction, code }: StartFault): boolean {
  return reaction === 'empty' || code === 'twin' || code === 'damagedTopicId'
}

/** So many causes fit on the screen with a step. */
export const MOST_CAUSES = 3

/** A log that Kafka would not load comes first, since no error shows it. */
export function causesOf(faults: readonly StartFault[]): string[] {
  return faults.toSorted((a, b) => Number(hidesLog(b)) - Number(hidesLog(a))).map(({ cause }) => cause)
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

import { z } from 'zod'
import type { Place } from '../reading/places.js'
import {
  type ProducerId,
  placeSchema,
  producerIdSchema,
  type Route,
  routeKey,
  routeSchema,
  type SentBatch,
  sentKey,
} from './sent-batch.js'

/**
 * Reads format 1 of produced.jsonl, which is no longer written. That journal lists the batches that a replay sent from
 * a saved partition to a target (a route). It names only the last record of each batch, so a batch holds what lies
 * after the last record of the one before. A batch counts as stored once another has followed it.
 */

/** Which records a run sent: committed and non-transactional ones, the others, or all. */
const choice = z.enum(['committed', 'uncommitted', 'all'])
const route = routeSchema.extend({ choice })
/** The number of leading batches that the topic held. */
const kept = z.int().min(0)

export const format1Entry = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('begun'),
    route,
    producer: z.object({ id: producerIdSchema, epoch: z.int() }),
    since: placeSchema,
  }),
  z.object({ type: z.literal('sending'), route, sequence: z.int(), records: z.int(), last: placeSchema }),
  /** The run continues with the next producer epoch. */
  z.object({ type: z.literal('renewed'), route, kept }),
  z.object({ type: z.literal('done'), route, kept, last: placeSchema.exactOptional() }),
])

export interface Format1Batch extends Omit<SentBatch, 'origins'> {
  readonly choice: z.output<typeof choice>
  readonly records: number
  /** The batch holds records of its folder after `after` and up to `last`. */
  readonly after: Place | null
  readonly last: Place
  isStored: boolean
  witness: Place | null
}

interface Run {
  producer: ProducerId
  readonly since: Place
  /** Every batch by sentKey, including those that an election has truncated. */
  readonly sent: Map<string, Format1Batch>
  /** The batches that follow each other in the topic. */
  readonly chain: Format1Batch[]
  isDone: boolean
}

export class Format1Journal {
  private readonly runs = new Map<string, Run>()

  batches(of: Route): Format1Batch[] {
    return this.runsOn(of).flatMap(({ sent }) => [...sent.values()])
  }

  isDone(of: Route): boolean {
    const runs = this.runsOn(of)
    return runs.length > 0 && runs.every(({ isDone }) => isDone)
  }

  /** @returns false if the entry does not follow from the earlier ones */
  add(entry: z.output<typeof format1Entry>): boolean {
    const key = routeKey(entry.route) + entry.route.choice
    if (entry.type === 'begun') {
      const producer = { id: BigInt(entry.producer.id), epoch: entry.producer.epoch }
      this.runs.set(key, { producer, since: entry.since, sent: new Map(), chain: [], isDone: false })
      return true
    }
    const run = this.runs.get(key)
    if (run === undefined) return false
    const { producer, since, sent, chain } = run
    run.isDone = entry.type === 'done'
    if (entry.type === 'sending') {
      const { sequence, records, last } = entry
      if (chain.at(-1)?.producer === producer && chain.at(-1)?.sequence === sequence) chain.pop()
      const previous = chain.at(-1)
      if (previous !== undefined) previous.isStored = true
      const contents = { choice: entry.route.choice, records, after: previous?.last ?? null, last }
      const batch = { ...contents, producer, sequence, since, isStored: false, witness: null }
      chain.push(batch)
      sent.set(sentKey(batch), batch)
      return true
    }
    if (entry.kept > chain.length) return false
    for (const [index, batch] of chain.entries()) {
      batch.isStored = index < entry.kept
      batch.witness = entry.type === 'done' ? (entry.last ?? null) : null
    }
    chain.length = entry.kept
    if (entry.type === 'renewed') run.producer = { ...producer, epoch: producer.epoch + 1 }
    return true
  }

  private runsOn(of: Route): Run[] {
    return choice.options.flatMap((name) => this.runs.get(routeKey(of) + name) ?? [])
  }
}

import type { ReadonlyDeep } from 'type-fest'
import { z } from 'zod'
import { processIdentity } from '../../lib/files/process-table.js'

/** The format of the files that this program writes. A reader refuses what is newer. */
export const JOURNAL_FORMAT = 1

const partition = { topic: z.string(), partition: z.int().nonnegative() }
const partitions = z.array(z.object(partition))
const brokers = z.array(z.int().nonnegative())

/**
 * An assignment that is about to be re-ordered: all that restoring it needs. `election` has every replica. During a
 * reassignment `original` is its target, and lacks the replicas that are being removed.
 */
const order = z.object({ ...partition, topicId: z.string().nullable(), original: brokers, election: brokers })

/** One line of a journal. Each is on the disk before the request that it announces is sent. */
export const entrySchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('opened'),
    format: z.int(),
    purpose: z.enum(['apply', 'restore']),
    planId: z.string().nullable(),
    clusterId: z.string(),
    startedAt: z.string(),
    owner: processIdentity,
    /** The folder in which the records that it truncates were saved before. Absent: none. */
    salvage: z.string().exactOptional(),
  }),
  z.object({
    type: z.literal('about-to-reorder'),
    /** Here again: this line alone suffices for restoring, should the first one be damaged. */
    clusterId: z.string(),
    batch: z.int(),
    orders: z.array(order),
  }),
  z.object({ type: z.literal('reordered'), batch: z.int(), partitions }),
  z.object({
    type: z.literal('about-to-elect'),
    batch: z.int(),
    attempt: z.int(),
    kind: z.enum(['unclean', 'designated']),
    partitions,
  }),
  z.object({
    type: z.literal('elected'),
    batch: z.int(),
    partitions: z.array(z.object({ ...partition, leader: z.int().nonnegative() })),
  }),
  z.object({ type: z.literal('about-to-put-back'), partitions }),
  // The original order was seen in place (also where the re-ordering was never applied).
  z.object({ type: z.literal('put-back'), partitions }),
  // Not restored, and reported to the operator. `stands`: our order is still in place, or may be again: `restore` finds it. No
  // election waits for it.
  z.object({
    type: z.literal('left'),
    // Journals of the first versions do not say whether it stands: there it was reported, and nothing more.
    partitions: z.array(z.object({ ...partition, reason: z.string(), stands: z.boolean().default(false) })),
  }),
  // The process that wrote it gave up on it, alive: `restore` may take over.
  z.object({ type: z.literal('suspended'), reason: z.string() }),
  // `restore` takes over. What stands on a damaged line just before it was a write that a crash cut off.
  z.object({ type: z.literal('taken-over') }),
  z.object({ type: z.literal('closed') }),
])

export type JournalledOrder = ReadonlyDeep<z.output<typeof order>>
export type JournalEntry = ReadonlyDeep<z.output<typeof entrySchema>>

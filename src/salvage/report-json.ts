import { z } from 'zod'
import type { SalvageReport } from './events.js'
import { salvageTotals } from './report.js'

/** docs/commands.md: what `salvage take` prints, and `elect` beside its outcome. Times are ms since 1970. */
export function salvageToJson({ folder, otherFolders, failingBrokers, partitions, durationMs }: SalvageReport) {
  const { someNotRead: _, ...totals } = salvageTotals({ partitions })
  return { folder, ...(otherFolders && { otherFolders }), ...totals, failingBrokers, partitions, durationMs }
}

const whole = z.int().min(0)

/** Reads back what salvageToJson wrote; the totals are worked out again. */
export const salvageFromJson = z.object({
  folder: z.string(),
  otherFolders: z.array(z.string()).exactOptional(),
  failingBrokers: z.array(whole),
  partitions: z.array(
    z.object({
      topic: z.string(),
      partition: whole,
      lost: whole,
      saved: whole,
      records: whole,
      bytes: whole,
      firstTimestamp: z.int().nullable(),
      lastTimestamp: z.int().nullable(),
      notRead: z.array(whole),
      onDisks: z.array(whole).exactOptional(),
      incomplete: z.string().nullable(),
    }),
  ),
  durationMs: whole,
}) satisfies z.ZodType<SalvageReport>

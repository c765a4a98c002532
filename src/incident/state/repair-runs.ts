import { appendFile, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { clusterFileName, readIfThere } from '../../lib/files/cluster-file.js'
import { isoDate } from '../../lib/iso-time.js'
import { parseJson } from '../../lib/json.js'
import type { ReadonlyData } from '../../lib/readonly-data.js'

// Earlier releases logged each command that they ran to repair a log directory, in `repairs-<cluster>.jsonl`. The
// incident summary and the export still read that file. Only the import of an export adds to it.

const end = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('exited'), code: z.int() }),
  z.object({ kind: z.literal('signal'), signal: z.string() }),
  z.object({ kind: z.literal('timedOut'), leftRunning: z.literal(true).exactOptional() }),
  z.object({ kind: z.literal('stopped') }),
  z.object({ kind: z.literal('notStarted'), reason: z.string() }),
  z.object({ kind: z.literal('notSeen') }),
])
/** One run of a repair command from the operator's profile. `path` is the log directory. */
const line = z.object({
  broker: z.int(),
  path: z.string(),
  step: z.string(),
  startedAt: isoDate,
  /** Null if the command was not seen to finish. */
  durationMs: z.number().min(0).nullable(),
  end,
  argv: z.array(z.string()),
})
export type RunRecord = ReadonlyData<z.output<typeof line>>

/** Appends to the cluster's file of JSON lines, which only its owner can read. */
async function append(folder: string, clusterId: string, runs: readonly RunRecord[]): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 })
  const text = runs.map((run) => `${JSON.stringify(run)}\n`).join('')
  await appendFile(recordsPath(folder, clusterId), text, { mode: 0o600, flush: true })
}

/** The commands of all repairs of a cluster, oldest first, each once. What cannot be understood is left out. */
export async function repairRunsOf(folder: string, clusterId: string): Promise<RunRecord[]> {
  const records = recordsIn((await readIfThere(recordsPath(folder, clusterId)))?.toString('utf8') ?? '')
  // If a run has several lines, the last one counts.
  const runs = [...new Map(records.map((run) => [runKey(run), run])).values()]
  return runs.sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
}

/** Adds the runs that are not stored yet, or whose end was unknown. Returns how many it has added. */
export async function addRepairRuns(folder: string, clusterId: string, runs: readonly RunRecord[]): Promise<number> {
  const known = new Map((await repairRunsOf(folder, clusterId)).map((run) => [runKey(run), run.end.kind]))
  const fresh = runs.filter((run) => {
    const end = known.get(runKey(run))
    return end === undefined || (end === 'notSeen' && run.end.kind !== 'notSeen')
  })
  if (fresh.length > 0) await append(folder, clusterId, fresh)
  return fresh.length
}

/** Returns null if the JSON value is not a valid run. */
export function runRecordOf(value: unknown): RunRecord | null {
  return line.safeParse(value).data ?? null
}

function recordsPath(folder: string, clusterId: string): string {
  return join(folder, `repairs-${clusterFileName(clusterId)}.jsonl`)
}

function runKey({ broker, path, step, startedAt }: RunRecord): string {
  return `${broker} ${step} ${startedAt.getTime()} ${path}`
}

function recordsIn(text: string): RunRecord[] {
  return text.split('\n').flatMap((one) => runRecordOf(parseJson(one)) ?? [])
}

import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { clusterFileName, readIfThere, replaceFile } from '../../lib/files/cluster-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { isoTime } from '../../lib/iso-time.js'

/** A profile's command that was run for a repair. */
export interface RunRecord {
  readonly broker: number
  readonly path: string
  readonly step: string
  readonly startedAt: Date
  readonly argv: readonly string[]
  readonly end: z.output<typeof end>
  /** Null: its end was not seen. */
  readonly durationMs: number | null
}

export interface RunRecords {
  /** Of this directory, the oldest first, each once. What cannot be understood is left out. */
  load(clusterId: string, broker: number, path: string): Promise<RunRecord[]>
  /** A command is recorded when it starts, and again when it has ended. */
  add(clusterId: string, record: RunRecord): Promise<void>
}

const end = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('exited'), code: z.int() }),
  z.object({ kind: z.literal('signal'), signal: z.string() }),
  z.object({ kind: z.literal('timedOut'), leftRunning: z.literal(true).exactOptional() }),
  z.object({ kind: z.literal('stopped') }),
  z.object({ kind: z.literal('notStarted'), reason: z.string() }),
  z.object({ kind: z.literal('notSeen') }),
])
const line = z.object({
  broker: z.int(),
  path: z.string(),
  step: z.string(),
  startedAt: isoTime,
  durationMs: z.number().min(0).nullable(),
  end,
  argv: z.array(z.string()),
})

/** The file is cut back to its last records beyond this. bytes */
const LARGEST_FILE = 1024 * 1024
const RECORDS_KEPT = 500

/** One file of JSON lines for each cluster, for its owner alone. */
export function nodeRunRecords(folder: string): RunRecords {
  const pathOf = (clusterId: string) => recordsPath(folder, clusterId)
  return {
    async load(clusterId, broker, path) {
      return (await repairRunsOf(folder, clusterId)).filter((run) => run.broker === broker && run.path === path)
    },
    async add(clusterId, record) {
      makeFolder(folder)
      const text = `${JSON.stringify({ ...record, startedAt: record.startedAt.toISOString() })}\n`
      const file = await open(pathOf(clusterId), 'a', 0o600)
      let size: number
      try {
        await file.appendFile(text)
        await file.sync()
        size = (await file.stat()).size
      } finally {
        await file.close()
      }
      if (size <= LARGEST_FILE) return
      const bytes = await readIfThere(pathOf(clusterId))
      const lines = (bytes?.toString('utf8') ?? '').trimEnd().split('\n').slice(-RECORDS_KEPT)
      await replaceFile(pathOf(clusterId), `${lines.join('\n')}\n`)
    },
  }
}

/** The commands of all repairs of a cluster, oldest first, each once. What cannot be understood is left out. */
export async function repairRunsOf(folder: string, clusterId: string): Promise<RunRecord[]> {
  const records = recordsIn((await readIfThere(recordsPath(folder, clusterId)))?.toString('utf8') ?? '')
  // The last of each counts.
  const runs = [...new Map(records.map((run) => [runKey(run), run])).values()]
  return runs.sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
}

/** Adds the runs that are not recorded yet, and the ends that were not seen here. @returns how many those were */
export async function addRepairRuns(folder: string, clusterId: string, runs: readonly RunRecord[]): Promise<number> {
  const known = new Map((await repairRunsOf(folder, clusterId)).map((run) => [runKey(run), run.end.kind]))
  const fresh = runs.filter((run) => {
    const end = known.get(runKey(run))
    return end === undefined || (end === 'notSeen' && run.end.kind !== 'notSeen')
  })
  for (const run of fresh) await nodeRunRecords(folder).add(clusterId, run)
  return fresh.length
}

/** Null: this JSON value is not a record. */
export function runRecordOf(value: unknown): RunRecord | null {
  const parsed = line.safeParse(value)
  return parsed.success ? { ...parsed.data, startedAt: new Date(parsed.data.startedAt) } : null
}

function recordsPath(folder: string, clusterId: string): string {
  return join(folder, `repairs-${clusterFileName(clusterId)}.jsonl`)
}

function runKey({ broker, path, step, startedAt }: RunRecord): string {
  return `${broker} ${step} ${startedAt.getTime()} ${path}`
}

function recordsIn(text: string): RunRecord[] {
  return text.split('\n').flatMap((one) => {
    try {
      return runRecordOf(JSON.parse(one)) ?? []
    } catch {
      return []
    }
  })
}

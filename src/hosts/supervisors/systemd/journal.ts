import { z } from 'zod'
import { failedExitText } from '../../../kafka/cluster/node-exit.js'
import type { NodeExit } from '../../../kafka/cluster/supervision.js'
import { parseJson } from '../../../lib/json.js'

const entrySchema = z.object({
  __REALTIME_TIMESTAMP: z.string(),
  /** Empty for a start that an assertion has refused, which is no run. */
  INVOCATION_ID: z.string().min(1),
  MESSAGE_ID: z.string(),
  COMMAND: z.string().optional(),
  EXIT_CODE: z.string().optional(),
  EXIT_STATUS: z.string().optional(),
  UNIT_RESULT: z.string().optional(),
  JOB_TYPE: z.string().optional(),
  JOB_RESULT: z.string().optional(),
})
type Entry = z.infer<typeof entrySchema>

/** SD_MESSAGE_UNIT_SUCCESS and SD_MESSAGE_UNIT_OUT_OF_MEMORY of systemd's message catalog. */
const SUCCEEDED = '7ad2d189f7e94e70a38c781354912448'
const OUT_OF_MEMORY = 'fe6faa94e7774663a0da52717891d8ef'
/** Two failures within this time before a hold are the crash loop that it ended. */
const LOOP_MS = 600_000

/** One start of a unit. `exit` is null while it runs, and after a power loss. */
export interface UnitRun {
  readonly id: string
  readonly exit: NodeExit | null
}

/** The runs in systemd's journal entries about a unit, oldest first. `systemctl show` forgets an exit at each restart. */
export function runsIn(lines: readonly string[]): UnitRun[] {
  const entries = lines.flatMap((line) => entrySchema.safeParse(parseJson(line)).data ?? [])
  const ids = [...new Set(entries.map((entry) => entry.INVOCATION_ID))]
  return ids.map((id) => ({ id, exit: exitIn(entries.filter((entry) => entry.INVOCATION_ID === id)) }))
}

/**
 * The last failure of a crash loop that this program has stopped with a hold. That stop ends the last run cleanly,
 * which would hide the failures of the two runs before it. Null if the runs do not show that pattern.
 */
export function exitBeforeHold(runs: readonly UnitRun[]): NodeExit | null {
  const [last = null, second = null, third = null] = runs.map(({ exit }) => exit).reverse()
  const isLoop = [second, third].every((exit) => failedExitText(exit) !== null)
  return isLoop && failedExitText(last) === null && Number(last?.at) - Number(third?.at) < LOOP_MS ? second : null
}

function exitIn(entries: readonly Entry[]): NodeExit | null {
  const end = entries.find((entry) => entry.UNIT_RESULT !== undefined || entry.MESSAGE_ID === SUCCEEDED)
  if (end === undefined) return null
  const run = entries.slice(0, entries.indexOf(end))
  // The status of ExecStop says nothing about the node: Kafka's stop script fails whenever the node has crashed.
  const process = run.find(({ COMMAND }) => COMMAND?.startsWith('ExecStart'))
  const status = process && Number(process.EXIT_STATUS) + (process.EXIT_CODE === 'exited' ? 0 : 128)
  const start = run.find(({ JOB_TYPE }) => JOB_TYPE === 'start')
  return {
    at: timeOf(end),
    startedAt: start === undefined ? null : timeOf(start),
    status: status ?? (end.MESSAGE_ID === SUCCEEDED ? 0 : null),
    event: eventIn(run, end.UNIT_RESULT, status),
  }
}

function timeOf({ __REALTIME_TIMESTAMP: microseconds }: Entry): Date {
  return new Date(Number(microseconds) / 1000)
}

function eventIn(run: readonly Entry[], result: string | undefined, status: number | undefined): NodeExit['event'] {
  // With OOMPolicy=continue, the result is only the signal.
  const isKilled = status === 137
  if (result === 'oom-kill' || (isKilled && run.some(({ MESSAGE_ID }) => MESSAGE_ID === OUT_OF_MEMORY)))
    return 'outOfMemory'
  if (result !== 'timeout') return null
  const job = run.findLast(({ JOB_TYPE }) => JOB_TYPE !== undefined)
  // A timeout outside any job is that of RuntimeMaxSec.
  if (job === undefined || job.JOB_RESULT !== undefined) return null
  return job.JOB_TYPE === 'start' ? 'startTimeout' : 'stopTimeout'
}

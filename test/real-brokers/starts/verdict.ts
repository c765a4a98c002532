import type { Ran } from '../../cli/run-main.js'
import { realDir, type Setup } from './setups.js'

interface Fault {
  readonly code: string
  readonly reaction: string
  readonly directory: string
  readonly cause: string
  readonly isAutomatic: boolean
  /** The code with which an offered remedy is applied. */
  readonly accept?: string
}

interface Inspection {
  readonly start?: Verdict['start']
  readonly faults?: readonly Fault[]
  readonly directories: readonly {
    readonly path: string
    readonly online?: boolean
    readonly warnings: readonly string[]
    readonly logs: readonly {
      readonly folder: string
      readonly served?: boolean
      readonly damage: readonly string[]
      readonly warnings: readonly string[]
      readonly offsets: { readonly logStartOffset: number } | null
    }[]
  }[]
}

/** What `inspect` says that Kafka will do. Paths are those of the image, and null means that it does not know. */
export interface Verdict {
  readonly start: 'starts' | 'exits' | 'unknown'
  /** Null: it gave an inspection. */
  readonly refusal: string | null
  readonly faults: readonly Fault[]
  readonly warnings: readonly string[]
  readonly dirs: readonly { readonly path: string; readonly online: boolean | null }[]
  readonly logs: readonly {
    readonly path: string
    readonly served: boolean | null
    readonly damage: readonly string[]
    readonly logStart: number
  }[]
}

/** A release without the key `start` states its verdict through the reactions of its faults. */
export function verdictOf(setup: Setup, { exit, stdout, stderr }: Ran): Verdict {
  if (exit !== 0) return { start: 'unknown', refusal: stderr || stdout, faults: [], warnings: [], dirs: [], logs: [] }
  const { start, faults = [], directories }: Inspection = JSON.parse(stdout)
  const inImage = (path: string) => realDir(setup, path.replace(/^broker-1:/, ''))
  const goesOffline = (path: string) => faults.some((one) => one.directory === path && one.reaction === 'offline')
  return {
    start: start ?? (faults.some(({ reaction }) => reaction === 'exits') ? 'exits' : 'starts'),
    refusal: null,
    faults,
    warnings: directories.flatMap(({ warnings, logs }) => [...warnings, ...logs.flatMap((log) => log.warnings)]),
    dirs: directories.map(({ path, online = null }) => ({
      path: inImage(path),
      online: start === undefined && goesOffline(path) ? false : online,
    })),
    logs: directories.flatMap(({ path, logs }) =>
      logs.map(({ folder, served = null, damage, offsets }) => ({
        path: `${inImage(path)}/${folder}`,
        served,
        damage,
        logStart: offsets?.logStartOffset ?? 0,
      })),
    ),
  }
}

/** Whether it leaves the start, a directory or a log open. */
export function hasUnknown({ start, faults, logs }: Verdict): boolean {
  const isOpen = faults.some(({ reaction }) => reaction === 'unknown' || reaction === 'unrecognised')
  return start === 'unknown' || (start === 'starts' && (isOpen || logs.some(({ served }) => served === null)))
}

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { z } from 'zod'
import { keyOf, type TestFile } from './test-files.js'

/** The measured time of test files, by `keyOf`. */
export type Seconds = Readonly<Record<string, number>>

export const COMMITTED_SECONDS = 'test/ci/seconds.json'

/** A file without a measurement counts as this long. CONTRIBUTING.md states the number. */
export const DEFAULT_SECONDS = 120

export function secondsOf(file: TestFile, seconds: Seconds): number {
  return seconds[keyOf(file)] ?? DEFAULT_SECONDS
}

export function readSeconds(path = COMMITTED_SECONDS): Seconds {
  try {
    return z.record(z.string(), z.number().nonnegative()).parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch (cause) {
    throw new Error(`${path} is missing, or is no report of seconds. A run of .ci/run leaves one in .cache/.`, {
      cause,
    })
  }
}

/** Adds measurements to a file, and drops those of deleted tests. An interruption leaves the old file or the new one. */
export function addSeconds(path: string, measured: Seconds): void {
  const entries = Object.entries({ ...(existsSync(path) ? readSeconds(path) : {}), ...measured })
    .filter(([key]) => existsSync(key.slice(key.indexOf(' ') + 1)))
    .sort(([a], [b]) => (a < b ? -1 : 1))
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(`${path}.new`, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`)
  renameSync(`${path}.new`, path)
}

import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { InputFileError } from '../input-file-error.js'

/** Kafka keeps these at the top of a log directory, and nowhere else. */
const MARKERS = [
  'meta.properties',
  'recovery-point-offset-checkpoint',
  'replication-offset-checkpoint',
  '__cluster_metadata-0',
]

/**
 * The log directories that brokers have reported to this process, each mapped to its real path once that is resolved.
 */
const known = new Map<string, string | null>()

/**
 * Remembers the log directories that brokers report, so that `refuseInLogDir` protects them too. An emptied or
 * unmounted one has none of the `MARKERS`. Whether a broker runs on this machine cannot be known, so the paths of all
 * brokers count.
 */
export function noteLogDirs(paths: Iterable<string | null>): void {
  for (const path of paths) if (path !== null && isAbsolute(path) && !known.has(path)) known.set(path, null)
}

/**
 * Refuses to write output inside a Kafka log directory. A broker exits at its start if it finds a foreign folder there,
 * and a disk that is being rescued must not be written to.
 * @throws InputFileError if `output`, which need not exist, is or lies in a log directory
 */
export function refuseInLogDir(output: string): void {
  for (const [path, real] of known) if (real === null) known.set(path, realPathOf(path))
  const reported = new Set(known.values())
  for (let path = realPathOf(output); ; path = dirname(path)) {
    const isRoot = path === dirname(path)
    const marker = MARKERS.find((name) => existsSync(join(path, name)))
    if (marker !== undefined || (reported.has(path) && !isRoot)) {
      const why = marker === undefined ? 'a broker has one of that path' : `it holds ${marker}`
      throw new InLogDirError(`${output}: is inside the Kafka log directory ${path} (${why}); name a place outside it`)
    }
    if (isRoot) return
  }
}

export class InLogDirError extends InputFileError {}

/** Follows links as the kernel does, before any `..`. The last parts of the path need not exist. */
export function realPathOf(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    return dirname(path) === path ? resolve(path) : join(realPathOf(dirname(path)), basename(path))
  }
}

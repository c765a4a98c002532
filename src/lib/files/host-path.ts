import { posix, resolve } from 'node:path'

/** A place on a broker's host. An empty `path` stands for all of its log directories. */
export interface HostPath {
  readonly broker: number
  readonly path: string
}

/** Formats a path as `broker-3:/data/a`. It names the broker, so a stored path stays valid when the address changes. */
export function hostPath(broker: number, path = ''): string {
  return `broker-${broker}:${path}`
}

/**
 * Matches a path that may need normalising. Testing that first saves time, since an inspection parses several paths for
 * each file, and nearly all are normalised already.
 */
const MAY_NEED_RESOLVING = /\/(\.|\/|$)/

/** Parses the result of `hostPath`. Returns null for a path on this machine. */
export function parseHostPath(text: string): HostPath | null {
  const [, broker, path = ''] = /^broker-(\d{1,10}):(\/.*)?$/s.exec(text) ?? []
  if (broker === undefined) return null
  return { broker: Number(broker), path: MAY_NEED_RESOLVING.test(path) ? posix.resolve(path) : path }
}

/** A path that does not depend on the working directory. */
export function absolutePath(text: string): string {
  const remote = parseHostPath(text)
  return remote === null ? resolve(text) : hostPath(remote.broker, remote.path)
}

/** The path as its own machine spells it. */
export function pathOnHost(text: string): string {
  return parseHostPath(text)?.path ?? resolve(text)
}

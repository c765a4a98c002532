import { posix, resolve } from 'node:path'

/** A place on a broker's host. An empty `path` stands for all of its log directories. */
export interface HostPath {
  readonly broker: number
  readonly path: string
}

/** `broker-3:/data/a`. It names the broker and not its address, so a stored path holds when the address changes. */
export function hostPath(broker: number, path = ''): string {
  return `broker-${broker}:${path}`
}

/** A look parses several paths for each file, and nearly all are in their normal form already. */
const MAY_NEED_RESOLVING = /\/(\.|\/|$)/

/** Null: it is a path of this machine. */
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

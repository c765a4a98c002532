import type { Draft } from './step.js'
import type { World } from './world.js'

/** A mounted disk is read first: its logs take the guesswork out of every later step. */
export function inspect({ hosts, view }: World): Draft | null {
  const host = [...hosts.values()].find(({ disks }) => disks.unreadMounts.length > 0)
  if (host === undefined || !view.isLive) return null
  return { action: { kind: 'inspect', broker: host.id, mounts: host.disks.mounts }, partitions: [] }
}

import type { Hosts } from '../../hosts/hosts.js'
import { answeredWithin } from '../../lib/deadline.js'
import { chunks } from '../../lib/groups.js'
import { identitiesOn } from './host-identity.js'

/** Nodes are checked in small groups. The first match ends the search, so few shells are opened. */
const NODES_AT_ONCE = 3

/**
 * Detects that a supervisor manages the nodes of another cluster, and returns that cluster's id. Returns null if no
 * disk can be read, or if any disk belongs to an expected cluster: a single wrong disk is only a fault of its node.
 */
export async function foreignClusterOf(
  hosts: Hosts,
  expected: readonly string[],
  patienceMs: number,
): Promise<string | null> {
  const named: string[] = []
  for (const nodes of chunks(await hosts.supervisor.findNodes(), NODES_AT_ONCE)) {
    const proofs = nodes.map(async ({ broker, host }) => {
      const disks = hosts.disks(() => host)
      const ids = (await identitiesOn(disks, broker)).flatMap(({ clusterId }) => clusterId ?? [])
      named.push(...ids)
      return ids.some((id) => expected.includes(id)) || Promise.reject()
    })
    if (await answeredWithin(patienceMs, Promise.any(proofs))) return null
  }
  return named.some((id) => expected.includes(id)) ? null : (named[0] ?? null)
}

import type { Hosts } from '../../hosts/hosts.js'
import { answeredWithin } from '../../lib/deadline.js'
import { chunks } from '../../lib/groups.js'
import { identitiesOn } from './host-identity.js'

/** One node of the right cluster ends the search, so a large cluster needs no shell on each of its nodes. */
const NODES_AT_ONCE = 3

/**
 * The id of the cluster to which a supervisor's nodes belong, if it is none of the expected ones. Null if one of their
 * disks names an expected cluster, since a single wrong disk is a fault to report, or if no disk can be read.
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

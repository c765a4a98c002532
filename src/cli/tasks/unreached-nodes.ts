import type { Hosts } from '../../hosts/hosts.js'
import { answeredWithin } from '../../lib/deadline.js'
import { RestartTracker } from '../../recovery/supervision/restart-tracker.js'
import { sightNode } from '../../recovery/supervision/sight-node.js'
import { HOST_PATIENCE_MS } from '../../recovery/supervision/supervision-reader.js'
import { supervisedSentences } from '../../views/supervised-nodes.js'
import type { CommandContext } from '../process/context.js'

/** Says why each node is down, where neither a broker nor a disk gives an assessment, as when every pod is in a crash loop. */
export async function noteUnreachedNodes({ output, interruption }: CommandContext, hosts: Hosts): Promise<void> {
  const described = (await hosts.supervisor.findNodes()).map(async ({ broker, host }) => {
    const disks = hosts.disks(() => host)
    const sighting = await answeredWithin(HOST_PATIENCE_MS.performed, sightNode(disks, broker, false))
    return sighting === null ? [] : supervisedSentences(broker, new RestartTracker().after(sighting, Date.now(), null))
  })
  for (const sentence of (await interruption.whileReading(Promise.all(described))).flat()) output.note(sentence)
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Hosts } from '../../hosts/hosts.js'
import { assumedText } from '../../hosts/layout.js'
import { answeredWithin } from '../../lib/deadline.js'
import { brokerDiskAccess } from '../../recovery/drive/ports/performing.js'
import type { CommandContext } from '../process/context.js'

/** How long to wait for a host that does not answer. */
const PATIENCE_MS = 2_000

/**
 * Detects on their hosts how the running brokers were started. That is remembered, because a broker that stops later
 * has no process that shows its settings file. Brokers with the same detected settings share one note.
 */
export async function learnHosts({ output, interruption }: CommandContext, hosts: Hosts, assessment: Assessment) {
  // With --host-log-dirs, the host prefix often leads to a helper container that exists only beside a stopped broker.
  if (hosts.settings === null || hosts.settings.hostLogDirs !== undefined) return
  const [disks, note] = [brokerDiskAccess(hosts, assessment), hosts.note]
  const ids = assessment.reading.snapshot.brokers.flatMap(({ id, state }) =>
    state === 'up' && !hosts.noted.has(id) ? id : [],
  )
  hosts.note = () => {}
  const asked = ids.map((id) => answeredWithin(PATIENCE_MS, disks.settingsOf(id).then(assumedText)))
  const texts = await interruption.whileReading(Promise.all(asked))
  hosts.note = note
  for (const [text, alike] of Map.groupBy(ids, (id) => texts[ids.indexOf(id)])) {
    if (text != null) output.note(`assumed for node ${alike.join(', ')}: ${text}`)
  }
}

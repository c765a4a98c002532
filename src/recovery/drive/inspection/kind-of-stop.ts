import { type Inspection, inspectedLogDirsOf } from '../../../disks/inspection/inspection.js'
import type { HandledDisk } from '../../../incident/state/progress.js'
import type { ClusterSnapshot } from '../../../kafka/cluster/snapshot.js'

/**
 * What the `.kafka_cleanshutdown` markers in a stopped broker's log.dirs prove. A fact that they leave open is absent.
 *
 * Kafka skips log recovery wherever a marker exists, but a marker's existence alone proves neither of these facts:
 * - `isFlushed`: the broker has lost no record since it was last in sync. A start that fails writes markers too, over
 *   logs that a power loss has shortened, and nothing on the disk tells them from those of a clean stop. Only a place in
 *   an ELR does, because the controller takes a broker out of every ELR when it registers after a kill.
 * - `stop`: the next start offers the epoch on which all markers agree. The controller counts the stop as clean only if
 *   that is the epoch of the last registration, and otherwise takes the broker out of every ELR.
 *
 * For example, a broker stops with epoch 70, registers again in epoch 75, and is killed before it loads its logs. The
 * markers still say 70, but the stop is unclean, and only the controllers can show that. In ZooKeeper mode, a broker
 * that restarts after a power loss meets its old session, exits, and leaves the same markers as a clean stop.
 *
 * @param isPartial a log directory may have been left out
 */
export function kindOfBrokerStop(
  { controllers, partitions }: ClusterSnapshot,
  inspection: Inspection,
  isPartial: boolean,
): Pick<HandledDisk, 'stop' | 'isFlushed'> {
  const dirs = inspectedLogDirsOf(inspection)
  const unmarked = dirs.filter(({ cleanShutdown }) => cleanShutdown === null)
  // A log directory without a marker proves an unclean stop. One with only the metadata log may not be in log.dirs, and
  // then never gets a marker, so it leaves the question open.
  if (unmarked.some(({ logs, metadataEndOffset: end }) => logs.length > 0 || end === null)) return { stop: 'unclean' }
  if (unmarked.length > 0 || dirs.length === 0) return {}
  const epochs = new Set(dirs.map(({ cleanShutdown }) => cleanShutdown?.brokerEpoch ?? null))
  const [epoch, ...others] = [...epochs].filter((one) => one !== null)
  if (epoch === undefined) {
    // Before 3.7, and with ZooKeeper, markers have no epochs. A directory id or an ELR rules out such a broker, and
    // its markers are then from a start that never registered.
    const writesEpochs =
      dirs.some(({ directoryId }) => directoryId !== null) || partitions.some(({ elr }) => elr?.length)
    return writesEpochs ? { stop: 'unclean' } : {}
  }
  const isEligible = partitions.some(({ elr }) => elr?.includes(inspection.broker))
  const flushed = isEligible && !epochs.has(null) && !isPartial ? { isFlushed: true as const } : {}
  const registered = controllers?.history?.brokers.get(inspection.broker)
  // Markers that disagree, or that are older than the last registration, make the controller treat the stop as unclean.
  if (others.length > 0 || epoch < (registered?.epoch ?? 0)) return { stop: 'unclean', ...flushed }
  // If only some markers hold the epoch and the rest -1, `stop` is left open. Kafka ignores a -1 only if its directory
  // comes before those with the epoch in log.dirs.
  const isClean = flushed.isFlushed === true && epoch === registered?.epoch
  return isClean ? { stop: 'clean', ...flushed } : flushed
}

import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { seenEmptyLogLookup } from '../detectors/seen-empty.js'
import { type BrokerDisks, brokerDisksLookup } from '../disks/disks.js'
import { awaitedStrayHolders } from '../disks/stray-logs.js'
import type { Incident } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { LogOrigins } from './log-origin.js'

/**
 * The lookups that the rules about lost records share: what became of each broker's disks, and whether a log is the
 * original one. They are built for one poll of the cluster (a reading) and the incident state.
 */
export interface Knowledge extends Pick<Reading, 'missingFolders'> {
  readonly disks: (broker: number) => BrokerDisks
  readonly origins: LogOrigins
  /**
   * Whether it is known that an empty log became leader (a wipe), because that was reported or an election chose it.
   */
  readonly lossKnownIn: (state: PartitionState) => boolean
  /** The offline partitions whose records are, or may be, on a running broker to which they are not assigned. */
  readonly heldElsewhere: ReadonlySet<PartitionState>
}

export function knowledgeOf(incident: Incident, reading: Reading): Knowledge {
  const { seenEmpty, wiped } = incident.remembered
  const emptyLog = seenEmptyLogLookup(seenEmpty)
  const wipedNames = new Set(wiped.map(partitionName))
  const disks = brokerDisksLookup(incident)
  return {
    missingFolders: reading.missingFolders,
    disks,
    heldElsewhere: new Set(awaitedStrayHolders(reading, incident).flatMap(({ partitions }) => partitions)),
    origins: new LogOrigins(incident, reading, disks),
    lossKnownIn: (state) =>
      wipedNames.has(partitionName(state)) ||
      state.replicas.some((broker) => emptyLog(broker, state)?.lossKnownEpoch !== undefined),
  }
}

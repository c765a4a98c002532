import type { Assessment } from '../../../assessment/assessment.js'
import type { StartCheckContext } from '../../../disks/inspection/broker-facts.js'
import {
  diagnoseStart,
  type StartDiagnosis,
  startCheckContextWithoutCluster,
} from '../../../disks/inspection/diagnose.js'
import { type InspectOptions, inspectDirs } from '../../../disks/inspection/inspect-dirs.js'
import type { Inspection } from '../../../disks/inspection/inspection.js'
import type { MountedLogDir, UnusableDir } from '../../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../../hosts/disks.js'
import type { Layout } from '../../../hosts/layout.js'
import { securedRangesOf } from '../../../incident/ledger/ledger.js'
import { votersOf } from '../../../incident/nodes/node-state.js'
import { isCompacted, isNoBrokerUp, partitionName } from '../../../kafka/cluster/snapshot.js'
import type { OnCount } from '../../../lib/counting.js'
import { withPartitionCount } from '../ports/meter.js'
import type { StepPortsWithOptionalCluster } from '../ports/performing.js'
import { registeredDirsOf } from './directory-coverage.js'

/** The open log directories of a node that does not run. */
interface OpenLogDirs extends Pick<InspectOptions, 'broker' | 'unchanged' | 'mayLead'> {
  readonly disks: Disks
  readonly dirs: readonly MountedLogDir[]
  /** The configured directories that cannot be listed, and are therefore left out of `dirs`. */
  readonly unusable: readonly UnusableDir[]
  /** Null if the directories are not on the node's host. */
  readonly layout: Layout | null
}

export interface LogDirsReading {
  readonly inspection: Inspection
  /**
   * Checks whether the broker can start. `spare` names the partitions whose running leader has all of this broker's
   * records. The caller computes it from the inspection, which is why this is a separate call.
   */
  diagnose(spare?: StartCheckContext['spare']): Promise<StartDiagnosis>
}

export type DiskReadingPorts = Pick<StepPortsWithOptionalCluster, 'clock' | 'stop' | 'inspectedLogs'> &
  Partial<Pick<StepPortsWithOptionalCluster, 'onEvent'>>

/** Reads the directories for a step or for the command `inspect`. `assessment` is null if nothing is known of the cluster. */
export async function readLogDirs(
  assessment: Assessment | null,
  { disks, dirs, unusable, layout, ...wanted }: OpenLogDirs,
  { clock, stop, inspectedLogs, onEvent }: DiskReadingPorts,
): Promise<LogDirsReading> {
  const snapshot = assessment?.reading.snapshot
  const options: InspectOptions = {
    ...wanted,
    config: layout?.config ?? null,
    now: clock.now(),
    isCompacted: (topic) => isCompacted(snapshot?.topicConfigs.get(topic)),
    stop,
  }
  const cache = layout !== null && snapshot && isNoBrokerUp(snapshot) ? inspectedLogs : undefined
  const inspection = await withPartitionCount(onEvent, 'read disk', (onCount, report) => {
    const onBytes: OnCount = (done, total) => report({ phase: 'check segments', done, total, unit: 'byte' })
    const counted = { ...options, onCount, onBytes }
    return cache?.inspect(dirs, counted) ?? inspectDirs(dirs, counted)
  })
  const expected =
    assessment === null
      ? startCheckContextWithoutCluster(inspection.broker, layout)
      : startCheckContextFromAssessment(assessment, inspection.broker, layout)
  return {
    inspection,
    diagnose: (spare = new Set()) => diagnoseStart(disks, inspection, { ...expected, spare }, unusable, stop),
  }
}

/** Collects what the cluster knows of a broker, to check whether it can start. `layout` is null without access to its host. */
function startCheckContextFromAssessment(
  assessment: Assessment,
  broker: number,
  layout: Layout | null,
): StartCheckContext {
  const { reading, incident } = assessment
  const { snapshot, isLive } = reading
  const { partitions: watched } = incident.progress
  const leaderEpoch = snapshot.nodes === undefined ? snapshot.quorum?.leaderEpoch : undefined
  const voters = votersOf({ reading, incident })
  return {
    broker,
    layout,
    clusterId: snapshot.clusterId,
    partitions: new Map(snapshot.partitions.map((state) => [partitionName(state), state])),
    hasAllPartitions: isLive,
    topicConfigs: snapshot.topicConfigs,
    brokers: isLive ? snapshot.brokers.map(({ id }) => id) : null,
    directoryIds: registeredDirsOf(assessment, broker),
    quorumEpochs:
      snapshot.controllers?.history?.epochs ?? new Map(leaderEpoch === undefined ? [] : [[leaderEpoch, null]]),
    hasRivalMetadata: snapshot.nodes?.some(({ id, standing }) => id === broker && standing === 'rival') === true,
    voters: voters.length === 0 ? null : voters,
    ranToTheEnd:
      snapshot.nodes?.some(({ id, isUnfenced, process }) => id === broker && isUnfenced && process === 'stopped') ===
      true,
    spare: new Set(),
    saved: new Map(watched.map((one) => [partitionName(one), securedRangesOf(one, reading.missingFolders)])),
  }
}

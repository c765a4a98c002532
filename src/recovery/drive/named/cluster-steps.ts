import type { FoundJournal } from '../../../election/journal/found.js'
import { type RestoreOptions, type RestoreReport, restoreReplicaOrder } from '../../../election/restore/restore.js'
import { restorableJournalsOf } from '../../../election/restore/restore-journals.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import { systemClock } from '../../../lib/clock.js'
import { systemProcesses } from '../../../lib/files/process-table.js'
import { RefusedError } from '../../../lib/refused.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { SalvageReport } from '../../../salvage/events.js'
import { type ProduceReport, produceSaved } from '../../../salvage/produce/produce.js'
import type { ProducePlan } from '../../../salvage/produce/produce-plan.js'
import type { ClusterToSave, PlanToSave } from '../../../salvage/take/take.js'
import { takeSalvage } from '../../../salvage/take/take-salvage.js'
import {
  type CompletedElection,
  type ElectionJob,
  type ElectionSalvageOptions,
  runElection,
  type SavePorts,
  saveRecordsToBeTruncated,
} from '../perform/election.js'
import { recordReplay } from '../perform/record-replay.js'
import { recordWholeDisks } from '../perform/record-salvage.js'
import type { DrivePorts } from '../ports/performing.js'
import type { NamedStep } from './named-step.js'

// The named steps (see named-step.ts) that elect, save, replay or restore. `clusterName` is the cluster's name in a
// confirmation phrase.

export function electionStep(ports: DrivePorts, election: ElectionJob): NamedStep<CompletedElection> {
  return { perform: (operator) => runElection(ports, election, operator) }
}

/** Saves what a plan would truncate, and elects nothing. */
export function saveStep(
  ports: SavePorts,
  plan: PlanToSave,
  options: ElectionSalvageOptions,
): NamedStep<SalvageReport> {
  return { perform: (operator) => saveRecordsToBeTruncated(ports, plan, options, operator) }
}

/** Saves whole logs from disks. Unlike `saveStep`, it needs no planned election. */
export function saveDisksStep(
  stores: IncidentStores,
  { disk, plan }: { readonly disk: ClusterToSave; readonly plan: PlanToSave },
  folder: string,
  timeLimitMs: number | null,
): NamedStep<SalvageReport> {
  return {
    async perform({ stop, progress }) {
      const ports = { clock: systemClock, processes: systemProcesses }
      const options = {
        maxBytesPerSecond: null,
        requestTimeoutMs: 0,
        timeLimitMs,
        stop,
        acceptedBrokers: new Set<number>(),
      }
      const report = await takeSalvage(disk, plan, folder, ports, options, (event) =>
        // The opening line says how many partitions lose records. None does here, and a count of 0 suppresses that
        // line.
        progress({ type: 'salvage', event: event.type === 'started' ? { ...event, partitions: 0 } : event }),
      )
      progress({ type: 'saved', report })
      await recordWholeDisks(stores, report.folder).catch((error: unknown) =>
        progress({
          type: 'warning',
          text: `the incident summary will not count ${report.folder}: ${errorText(error)}`,
        }),
      )
      return report
    },
  }
}

type ReplayPorts = IncidentStores & Pick<DrivePorts, 'cluster' | 'clock' | 'journals' | 'requestTimeoutMs'>

export function replayStep(ports: ReplayPorts, plan: ProducePlan, clusterName: string): NamedStep<ProduceReport> {
  const { cluster, clock, journals, requestTimeoutMs } = ports
  const phrase = plan.records === 0 ? null : `produce ${plan.records} ${clusterName}`
  return {
    write: { refused: 'nothing is replayed', cluster, phrase },
    async perform({ stop, progress }) {
      let done = 0
      const onStored = (records: number): void => {
        done += records
        progress({ type: 'count', phase: 'replay', done, total: plan.records, unit: 'record' })
      }
      const options = { requestTimeoutMs, stop, onStored }
      const report = await produceSaved(cluster, plan, { clock, processes: journals.processes }, options)
      await recordReplay(ports, plan, report).catch((error: unknown) =>
        progress({ type: 'warning', text: `the incident summary will not count this replay: ${errorText(error)}` }),
      )
      return report
    },
  }
}

/**
 * Restores the replica orders that interrupted elections have left. `toRestore` is their number in the preview.
 *
 * Each order is judged again when its turn comes, so even a preview of 0 can end in a write: a late reordering may land,
 * or a partition may get a leader. Only journals that name no order are closed without a confirmation.
 */
export function restoreStep(
  { cluster, ...ports }: Pick<DrivePorts, 'cluster' | 'journals' | 'clock'>,
  journals: readonly FoundJournal[],
  options: RestoreOptions & { readonly toRestore: number; readonly clusterName: string },
): NamedStep<RestoreReport> {
  const check = async (): Promise<void> => {
    // If the permissions cannot be read, try anyway. The request itself will show whether it is allowed.
    const { mayElect } = await cluster.capabilities().catch(() => ({ mayElect: null }))
    if (mayElect === false) throw new RefusedError('step', RESTORE_NOT_ALLOWED)
  }
  const { toRestore, clusterName, clusterId } = options
  const maySend = restorableJournalsOf(journals, clusterId).usable.some(({ orders }) => orders.length > 0)
  const sending = { cluster, check, phrase: `restore ${toRestore > 0 ? `${toRestore} ` : ''}${clusterName}` }
  return {
    write: { refused: 'nothing is restored', phrase: null, ...(maySend && sending) },
    perform: () => restoreReplicaOrder(cluster, journals, ports, options),
  }
}

const RESTORE_NOT_ALLOWED =
  'not allowed: nothing is restored; this user lacks Alter on the cluster (AlterPartitionReassignments); `kafka-recovery check` prints the ACL to add, the journals stay as they are'

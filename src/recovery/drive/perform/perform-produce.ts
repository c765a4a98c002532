import { isDeepStrictEqual } from 'node:util'
import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { deletedRangesOf } from '../../../incident/ledger/deletions.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { unlessStopped, untilStopped } from '../../../lib/deadline.js'
import { count, counted } from '../../../lib/text/wording.js'
import { rememberedSalvages, rememberSalvage } from '../../../salvage/produce/history-folders.js'
import { findingsIn, produceSaved } from '../../../salvage/produce/produce.js'
import { type ProduceChoice, type ProducePlan, planProduce } from '../../../salvage/produce/produce-plan.js'
import { findUnendedTransactions } from '../../read/check-transactions.js'
import { withPartitionCount } from '../ports/meter.js'
import type { StepOutcome } from '../ports/operator.js'
import type { ConfirmedStepPorts, StepJob, StepPortsWithOptionalCluster } from '../ports/performing.js'
import { finishedReplays, replayedEvent } from './record-replay.js'

type ComparePorts = Pick<ConfirmedStepPorts, 'clock' | 'folders' | 'replayRate'> &
  Partial<Pick<ConfirmedStepPorts, 'stop' | 'onEvent'>>

/** Returns what a replay step would send. Undefined if the step is of another kind, or no broker answers. */
export async function previewOfReplay(
  assessment: Assessment,
  step: Step,
  { cluster, ...ports }: Pick<StepPortsWithOptionalCluster, 'cluster'> & ComparePorts,
): Promise<ProducePlan | undefined> {
  const { action } = step
  if (action.kind !== 'produce' || cluster === null || !assessment.reading.isLive) return undefined
  return replayPlanOf({ assessment, step, action }, { ...ports, cluster })
}

/** Compares the step's salvages with the leaders' logs. Sends nothing that writes. */
function replayPlanOf(
  { assessment, step, action }: StepJob<'produce'>,
  { cluster, clock, folders, replayRate, stop, onEvent }: Pick<ConfirmedStepPorts, 'cluster'> & ComparePorts,
): Promise<ProducePlan> {
  const choice = choiceOf(step, replayRate)
  const knownSalvages = (clusterId: string): ReturnType<typeof rememberedSalvages> =>
    rememberedSalvages(folders.salvageIndex, clusterId)
  const deletedIn = deletedRangesOf.bind(null, assessment.incident.progress)
  const ports = { clock, knownSalvages, deletedIn, ...(stop && { stop }) }
  return withPartitionCount(onEvent, 'compare', (onCount) =>
    planProduce(cluster, assessment.reading.snapshot.clusterId, action.folders, choice, { ...ports, onCount }),
  )
}

function choiceOf({ partitions }: Step, replayRate: ProduceChoice['replayRate']): ProduceChoice {
  return {
    topic: [...new Set(partitions.map(({ topic }) => topic))],
    partition: [...new Set(partitions.map(({ partition }) => partition))],
    to: null,
    includeUncommitted: false,
    includeDeleted: false,
    replayRate,
  }
}

/**
 * Whether the previewed replay can be sent without planning it again. That is so if the driver has not read the cluster
 * since the preview. After a new reading, the run must be unattended, and that reading must ask for the same replay.
 * Either way, `produceSaved` compares each partition again before it sends.
 */
function isCurrent(
  { choice, routes, finished }: ProducePlan,
  { assessment, step, action }: StepJob<'produce'>,
  { shown, isUnattended, replayRate }: ConfirmedStepPorts,
): boolean {
  if (shown === action) return true
  const { progress } = assessment.incident
  return (
    isUnattended === true &&
    isDeepStrictEqual([shown, choice], [action, choiceOf(step, replayRate)]) &&
    [...routes, ...finished].every(({ saved, deleted }) => isDeepStrictEqual(deleted, deletedRangesOf(progress, saved)))
  )
}

/** Limits each partition to the number of records that the operator saw in the preview. */
function cappedBy(previewed: ProducePlan, plan: ProducePlan): ProducePlan {
  const shown = new Map(previewed.routes.map(({ to, records }) => [partitionName(to), records]))
  return {
    ...plan,
    routes: plan.routes.map((route) => ({ ...route, records: shown.get(partitionName(route.to)) ?? 0 })),
  }
}

/**
 * Produces saved records to their partitions again (a replay), at most as many as the preview showed. It then looks for
 * open transactions there, which would hide the replayed records from read_committed consumers.
 */
export async function performReplay(job: StepJob<'produce'>, performer: ConfirmedStepPorts): Promise<StepOutcome> {
  const { cluster, clock, journals, requestTimeoutMs, stop, folders, previewed } = performer
  const { reading } = job.assessment
  const plan =
    previewed !== undefined && isCurrent(previewed, job, performer)
      ? previewed
      : await unlessStopped(replayPlanOf(job, performer), stop)
  if (plan === null) return { isDone: false, text: 'Stopped before anything was replayed.', notes: [] }
  let done = 0
  const onStored = (records: number): void => {
    done += records
    performer.onEvent({ type: 'count', done, total: plan.records, unit: 'record' })
  }
  const report = await produceSaved(
    cluster,
    previewed === undefined ? plan : cappedBy(previewed, plan),
    { clock, processes: journals.processes },
    { requestTimeoutMs, stop, onStored },
  )
  for (const folder of job.action.folders)
    await rememberSalvage(folders.salvageIndex, reading.snapshot.clusterId, folder)
  const failures = report.partitions.filter(({ failure }) => failure !== null)
  const stored = finishedReplays(plan, report)
  const findings = await untilStopped(findUnendedTransactions(cluster, job.step.partitions), stop).catch(() => [])
  const hanging = findings.filter(({ offset }) => offset !== null)
  // An open transaction can block the replay, so its abort command must not wait for the check after the last step.
  const checked = {
    type: 'transactionsChecked',
    partitions: job.step.partitions,
    findings: hanging,
    at: reading.snapshot.readAt,
  } as const
  const isNews = hanging.length > 0 || job.assessment.incident.progress.transactions !== undefined
  const open = job.step.partitions.filter((partition) => !stored.has(partitionName(partition)))
  const own = report.records - report.byEarlierRuns
  const others = failures.length === 0 && done > own ? `; another run has replayed ${count(done - own)} meanwhile` : ''
  return {
    isDone: open.length === 0,
    text: `Replayed ${counted(own, 'record')}${others}${open.length === 0 ? '' : `; ${counted(open.length, 'partition')} left`}.`,
    notes: [
      ...failures.map(({ from, failure }) => `${partitionName(from)}: ${failure}`),
      ...plan.warnings,
      ...hanging.map(
        (transaction) => `${partitionName(transaction)}: an open transaction holds back read_committed consumers`,
      ),
    ],
    events: [replayedEvent(plan, report, clock.now()), ...(isNews ? [checked] : [])],
    produced: { findings: findingsIn(plan, report) },
  }
}

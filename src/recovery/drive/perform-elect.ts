import { randomUUID } from 'node:crypto'
import { electionRefusal } from '../../assessment/plan/election-refusal.js'
import { makePlan } from '../../assessment/plan/make-plan.js'
import type { Plan } from '../../assessment/plan/plan.js'
import { leaderChoice, stepPlanning } from '../../assessment/steps/elect-rules.js'
import { runPlan } from '../../election/apply/apply-plan.js'
import { isDone } from '../../election/apply/report.js'
import { keepRun } from '../../election/history/keep-run.js'
import { findRestorable, unfinishedOn } from '../../election/journal/found.js'
import { RESTORE_DEFAULTS, restoreOrders } from '../../election/restore/restore.js'
import { applyNotingDisks, keepUnreadDisks } from '../../incident/detectors/unread-disks-memory.js'
import type { Reading } from '../../incident/reading.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import { RefusedError } from '../../lib/refused.js'
import { count, counted } from '../../lib/text/wording.js'
import type { Job, Performer, StepOutcome } from './performing.js'
import { savedForElection } from './saved-for-election.js'

/** How often an election that Kafka answers with a retriable error is sent. */
const ELECTION_ATTEMPTS = 3

/** The plan of an election step, from the logs that the step was advised from. Pure but for its id. */
export function planOfStep({ snapshot, logs, planning }: Reading, { leaders }: Job<'elect'>['action']): Plan {
  const context = stepPlanning(planning)
  const chosen = leaders.flatMap(({ leader, ...partition }) => {
    const evidence = logs.get(partitionName(partition))
    return evidence === undefined || leader === null ? [] : [{ evidence, leader }]
  })
  // Only a leader that the rank does not put first is a choice by hand.
  const overruling = chosen.filter(
    ({ evidence, leader }) => rankReplicas(evidence, context).eligible[0]?.broker !== leader,
  )
  return makePlan({
    clusterId: snapshot.clusterId,
    evidences: chosen.map(({ evidence }) => evidence),
    skippedAlready: [],
    context,
    now: snapshot.readAt,
    planId: randomUUID(),
    choices: new Map(overruling.map(({ evidence, leader }) => [partitionName(evidence.state), leaderChoice(leader)])),
  })
}

export async function elect({ guide, action }: Job<'elect'>, performer: Performer): Promise<StepOutcome> {
  const { cluster, memory, journals, clock, readOnly, requestTimeoutMs, stop } = performer
  const { view } = guide
  const capabilities = await cluster.capabilities()
  const refusal = electionRefusal(view.snapshot, capabilities, {
    readOnly,
    method: 'auto',
    unfinished: [],
    whileDown: null,
  })
  if (refusal !== null) throw new RefusedError('step', refusal.text)
  const plan = planOfStep(view, action)
  const salvage = await savedForElection(plan, guide.incident.progress)
  const options = {
    context: stepPlanning(view.planning),
    mode: capabilities.mode,
    readOnly,
    electionAttempts: ELECTION_ATTEMPTS,
    recoveryDurationMs: requestTimeoutMs,
    requestTimeoutMs,
    timeLimitMs: null,
    salvageFolder: salvage?.folder ?? null,
    stop,
  }
  const report = await applyNotingDisks(memory, plan, () =>
    runPlan(cluster, plan, { journals, clock }, options, (event) => performer.onEvent({ type: 'election', event })),
  )
  const run = { clusterName: performer.clusterName, report, plan, salvage, endedAt: clock.now() }
  const kept = await keepRun(performer.folders.reports, run)
  await keepUnreadDisks(memory, plan, report, 'path' in kept ? kept.path : null)
  const open = report.outcome.filter(
    ({ result, leader, designatedLeader }) => !isDone({ result }) || leader !== designatedLeader,
  )
  const total = action.leaders.length
  const led = report.outcome.length - open.length
  return {
    isDone: led === total,
    text:
      led === total
        ? `${counted(total, 'partition')} ${total === 1 ? 'has' : 'have'} a leader.`
        : `The intended broker leads ${count(led)} of ${counted(total, 'partition')}.`,
    notes: [
      ...open.map(
        (outcome) =>
          `${partitionName(outcome)}: ${outcome.error ?? `broker ${outcome.leader} leads it already, and lacks nothing`}`,
      ),
      ...('problem' in kept ? [`the report could not be kept: ${kept.problem}`] : []),
    ],
    election: { plan, report },
  }
}

export async function restoreAssignments(
  { guide }: Job<'restoreAssignments'>,
  performer: Performer,
): Promise<StepOutcome> {
  const { cluster, journals, clock, readOnly, requestTimeoutMs } = performer
  const { clusterId, topicConfigs } = guide.view.snapshot
  const found = unfinishedOn(await findRestorable(journals.storage, journals.processes), clusterId)
  const options = { clusterId, readOnly, requestTimeoutMs, ...RESTORE_DEFAULTS, topicConfigs }
  const { restored, left, unknown, notes, complete } = await restoreOrders(cluster, found, { journals, clock }, options)
  const open = [...left, ...unknown]
  return {
    isDone: open.length === 0 && complete,
    text: `Restored ${counted(restored.length, 'assignment')}${open.length === 0 ? '' : `; ${count(open.length)} left`}.`,
    notes: [...open.map((partition) => `${partitionName(partition)}: ${partition.reason}`), ...notes],
  }
}

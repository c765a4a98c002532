import { expect, test } from 'vitest'
import { Approval } from '../../src/assessment/approval.js'
import type { Assessment } from '../../src/assessment/assessment.js'
import { type DryRun, dryRunning } from '../../src/assessment/dry-run.js'
import { openInquiries } from '../../src/assessment/steps/phases.js'
import { totalsOf } from '../../src/incident/totals.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { runAtOnce } from '../../src/lib/slices.js'
import { incidentOf } from './incident.js'
import { modelProgram } from './model-program.js'
import { runRobot } from './robot.js'
import { selectedSeeds } from './survey.js'

const SEEDS = selectedSeeds(Math.ceil(300 * Number(process.env.FC_RUNS ?? 1)))

/** The election's figures are those that Compare and `plan` show for the same leader. */
function disagreements({ assessment, steps: [first] }: DryRun): string[] {
  return (first?.step.kind === 'elect' ? first.effects : []).flatMap((effect) => {
    const loss = assessment.verdicts.of(effect)?.loss
    return loss == null || effect.truncated >= loss.atLeast
      ? []
      : [`${partitionName(effect)}: the dry run truncates ${effect.truncated}, the plan ${loss.atLeast}`]
  })
}

/** A follower has a row only if it truncates, so a row of zeros denies offsets that an earlier step has counted. */
function emptyRows({ steps }: DryRun): string[] {
  return steps
    .flatMap(({ effects }) => effects)
    .filter(
      ({ step, recovers, truncated, unknownOn }) =>
        step.kind === 'start' && !recovers && truncated + unknownOn.length === 0,
    )
    .map((effect) => `${partitionName(effect)}: ${effect.step.id} is shown to truncate nothing`)
}

/** What the last approval, under which the recovery ended without another question, did not show. */
function surprises(runs: readonly DryRun[], last: Assessment): string[] | null {
  let approved: { run: DryRun; approval: Approval } | null = null
  for (const run of runs) {
    const [first] = run.steps
    if (first === undefined || approved?.approval.exceededBy(first) === null) continue
    approved = openInquiries(run.assessment).length > 0 ? null : { run, approval: new Approval(run.steps) }
    if (approved?.approval.exceededBy(first) != null) return [`the dry run does not cover its own ${first.step.id}`]
  }
  if (approved === null) return null
  const effects = approved.run.steps.flatMap((step) => step.effects)
  const before = totalsOf(approved.run.assessment.incident.progress).partitions
  return totalsOf(last.incident.progress).partitions.flatMap((ended) => {
    const name = partitionName(ended)
    const own = effects.filter((effect) => partitionName(effect) === name)
    const earlier = before.find((one) => partitionName(one) === name)
    const sum = (key: 'truncated' | 'lost') => own.reduce((total, effect) => total + effect[key], 0)
    const isOpen = own.some(({ unknownOn, isLostEntirely }) => unknownOn.length > 0 || isLostEntirely)
    const shown = (earlier?.cut ?? 0) + sum('truncated')
    // The replicas that an approved step passed over when it gave the partition its leader.
    const passed = approved.run.assessment.verdicts.of(ended)?.state.replicas ?? []
    const unread = ended.unknownOn.filter((broker) => passed.includes(broker) && !earlier?.unknownOn.includes(broker))
    if (!isOpen && unread.length > 0) return [`${name}: the loss was shown as known, and is unknown on ${unread}`]
    return isOpen || ended.cut <= shown ? [] : [`${name}: ${ended.cut} truncated, ${shown} shown`]
  })
}

test('an approved recovery truncates no more than its dry run showed', {
  timeout: 60_000 + 2_000 * SEEDS.length,
}, async () => {
  const found: string[] = []
  let judged = 0
  for (const seed of SEEDS) {
    const read: Assessment[] = []
    const { mishaps } = await runRobot(await incidentOf(seed), (world, beforeRequest, readsControllers) =>
      modelProgram(world, beforeRequest, readsControllers, (one) => read.push(one)),
    )
    const runs = read.map((assessment) => runAtOnce(dryRunning(assessment)))
    const surprising = surprises(runs, read.at(-1)!)
    if (surprising !== null) judged += 1
    found.push(
      ...[...runs.flatMap(disagreements), ...runs.flatMap(emptyRows), ...(surprising ?? [])].map(
        (line) => `ROBOT_SEED=${seed} [${mishaps}]: ${line}`,
      ),
    )
  }
  expect(found).toEqual([])
  expect(judged).toBeGreaterThan(SEEDS.length / 2)
})

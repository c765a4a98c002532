import { expect, test } from 'vitest'
import type { Assessment } from '../../src/assessment/assessment.js'
import { dryRunning, withoutPastLosses } from '../../src/assessment/dry-run.js'
import { totalsOf } from '../../src/incident/outcome/totals.js'
import { runAtOnce } from '../../src/lib/slices.js'
import { buildDryRunPreviewInSlices } from '../../src/recovery/drive/approval/previews.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { dryRunView } from '../../src/views/dry-run.js'
import { played } from '../cli/played.js'

/** The partitions that "Lost so far" and "Further loss" name before a step. */
function namedLosses(assessment: Assessment): string[][] {
  const path = runAtOnce(buildDryRunPreviewInSlices(assessment, { repairCommands: null, readOnly: false }, true))
  const figures = dryRunView(path).head.flatMap((block) => ('facts' in block ? block.facts : []))
  return ['Lost so far', 'Further loss'].map(
    (label) => figures.find(([own]) => own === label)?.[1].match(/[a-z]+-\d+/g) ?? [],
  )
}

test.each([
  ['emptied-leader', []],
  ['designated', []],
  ['nobody-can-serve', ['audit-0']],
])('in %s, "Further loss" names only partitions that "Lost so far" does not', async (name, expected) => {
  const night = await played(loadNamedScenario(name))
  const seen: Assessment[] = []
  await night.auto({ progress: (event) => void (event.type === 'step' && seen.push(event.assessment)) })
  const losses = seen.map(namedLosses).filter(([past = []]) => past.length > 0)
  expect(losses.length).toBeGreaterThan(0)
  expect([...new Set(losses.flatMap(([, further]) => further))]).toEqual(expected)
})

test.each([
  ['another broker', { broker: 99 }],
  ['another cause', { cause: 'unread' }],
] as const)('a partition with an earlier loss from %s has a further one', async (_, other) => {
  const night = await played(loadNamedScenario('designated'))
  const seen: Assessment[] = []
  await night.auto({ progress: (event) => void (event.type === 'step' && seen.push(event.assessment)) })
  const dryRun = seen
    .map((one) => runAtOnce(dryRunning(one)))
    .find(({ totals, assessment }) => totals.unknowable.length > 0 && namedLosses(assessment)[0]!.length > 0)!
  const past = totalsOf(dryRun.assessment.incident.progress, new Set())
  const partitions = past.partitions.map((one) => ({
    ...one,
    unknownLosses: one.unknownLosses.map((loss) => (loss.broker === null ? loss : { ...loss, ...other })),
  }))
  expect(withoutPastLosses(dryRun, past).unknowable).toEqual([])
  expect(withoutPastLosses(dryRun, { ...past, partitions }).unknowable).toEqual(dryRun.totals.unknowable)
})

import { expect, test } from 'vitest'
import { incidentOf } from './incident.js'
import { modelProgram } from './model-program.js'
import type { OpenProgram, Program } from './program.js'
import { runRobot } from './robot.js'
import { checkIncidents, selectedSeeds } from './survey.js'

// ROBOT_INCIDENTS=10000 runs more incidents, ROBOT_SEED=7 prints the story of one, ROBOT_SURVEY=1 counts all failures.
const SELECTED = selectedSeeds(Math.ceil(320 * Number(process.env.FC_RUNS ?? 1)))

/** The defects of docs/recovery.md, "How it is tested", among the seeds of `npm run test:long`. A survey counts them. */
const KNOWN_DEFECTS = [953, 1159]
const isChosen = process.env.ROBOT_SEED !== undefined || process.env.ROBOT_SURVEY !== undefined
const SEEDS = isChosen ? SELECTED : SELECTED.filter((seed) => !KNOWN_DEFECTS.includes(seed))

test.fails.each(KNOWN_DEFECTS)('known defect: incident %i is recovered without loss', async (seed) => {
  expect((await runRobot(await incidentOf(seed), modelProgram)).failures).toEqual([])
})

test('the first ready step recovers each incident', { timeout: 90_000 + 500 * SEEDS.length }, async () => {
  const survey = await checkIncidents(SEEDS, async (seed) => runRobot(await incidentOf(seed), modelProgram))
  expect(survey.failed).toBe(0)
})

/** The real guide with one duty taken away. */
function without(change: (program: Program) => Partial<Program>): OpenProgram {
  return async (world, beforeRequest) => {
    const program = await modelProgram(world, beforeRequest)
    return { ...program, ...change(program) }
  }
}

/** These steps come last, so the recovery ends where the first of them would begin. */
function endingBefore(kind: string): OpenProgram {
  return without(({ steps }) => ({
    steps: () => steps().then((all) => (all.some((step) => step.state === 'ready' && step.kind === kind) ? [] : all)),
  }))
}

test.each([
  ['saved and not produced', endingBefore('produce')],
  ['settings changed', endingBefore('restoreUnclean')],
  ['cut unsaved by start', without(() => ({ saved: async () => [] }))],
  [
    'loss not reported: destroyed disk',
    without(() => ({ totals: async () => ({ partitions: [], unreadBrokers: [] }) })),
  ],
])('the oracle finds "%s" in a guide that neglects that duty', async (kind, program) => {
  const found = new Set<string>()
  for (let seed = 0; seed < 30 && !found.has(kind); seed++) {
    for (const failure of (await runRobot(await incidentOf(seed), program)).failures) found.add(failure.kind)
  }
  expect([...found]).toContain(kind)
})

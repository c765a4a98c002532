import { expect, test } from 'vitest'
import { type Assessment, assess } from '../../src/assessment/assessment.js'
import { chooseLeader, type Draft, emptyDraft, takeOut } from '../../src/assessment/plan/draft.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { assessed, USUAL } from '../assessment/steps/assessed.js'
import { contradictions } from './contradictions.js'
import { incidentOf } from './incident.js'
import { modelProgram } from './model-program.js'
import { Random } from './random.js'
import { runRobot } from './robot.js'
import { selectedSeeds } from './survey.js'

const SEEDS = selectedSeeds(Math.ceil(300 * Number(process.env.FC_RUNS ?? 1)))

/** Every assessment that the robot is given in one recovery, in which it declares disks as it is asked. */
async function assessmentsOf(seed: number): Promise<Assessment[]> {
  const read: Assessment[] = []
  await runRobot(await incidentOf(seed), (world, beforeRequest, readsControllers) =>
    modelProgram(world, beforeRequest, readsControllers, (one) => read.push(one)),
  )
  return read
}

/** The draft with more choices. The older ones stay, so some are outdated. */
function withChoices(draft: Draft, { reading }: Assessment, random: Random): Draft {
  let next = draft
  for (const evidence of reading.logs.values()) {
    if (evidence.state.leader !== null || random.chance(0.6)) continue
    const chosen = chooseLeader(next, evidence, random.pick(evidence.state.replicas)!, reading.planning)
    if (random.chance(0.2)) next = takeOut(next, [evidence.state])
    else if (chosen.kind === 'draft') next = chosen.draft
  }
  return next
}

test('no view contradicts a step, with or without choices', { timeout: 60_000 + 2_000 * SEEDS.length }, async () => {
  const found: string[] = []
  const seen = new Set<string | undefined>()
  for (const seed of SEEDS) {
    const random = new Random(seed)
    const none = emptyDraft(`SIMULATED-robot-${seed}`)
    let draft = none
    for (const [read, plain] of (await assessmentsOf(seed)).entries()) {
      draft = withChoices(draft, plain, random)
      const chosen = assess(plain.reading, plain.incident, draft)
      const elected = chosen.steps.filter(({ kind }) => kind === 'elect' || kind === 'recreate')
      const takenOut = chosen.verdicts.all.filter(({ choice }) => choice?.kind === 'takenOut').map(partitionName)
      const lines = [
        ...contradictions(plain, none),
        ...contradictions(chosen, draft).map((line) => `${line}, with choices`),
        ...elected
          .flatMap(({ partitions }) => partitions.map(partitionName))
          .filter((name) => takenOut.includes(name))
          .map((name) => `${name} is elected although it was taken out`),
      ]
      found.push(...lines.map((line) => `ROBOT_SEED=${seed}, read ${read}: ${line}`))
      for (const { kind, choice } of chosen.verdicts.all) seen.add(kind).add(choice?.kind)
    }
  }
  expect(found).toEqual([])
  const kinds = ['ready', 'waiting', 'undecided', 'held', 'leader', 'outdated', 'takenOut']
  if (SEEDS.length >= 30) expect([...seen]).toEqual(expect.arrayContaining(kinds))
})

test('views that miss a declaration are found out', async () => {
  const [gone, undeclared] = [await assessed({ ...USUAL, declared: { 1: 'gone' } }), await assessed(USUAL)]
  const views = contradictions(gone, emptyDraft(''), undeclared).map((line) => /, (.*?):/.exec(line)?.[1])
  expect(new Set(views)).toEqual(new Set(['the verdict', 'the group', 'Compare', 'plan --json', 'plan']))
})

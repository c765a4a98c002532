import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { blackoutOf, type Incident, incidentOf } from './incident.js'
import type { Outcome } from './robot.js'
import { type Proof, RULE_PROOFS, RULES_TESTED_ELSEWHERE, SAFEGUARDS } from './rule-proofs.js'
import { selectedSeeds } from './survey.js'
import { switchableRobot } from './switches.js'
import { incidentOfCase } from './written-incident.js'

// The robot has to notice the loss of any rule or safeguard. ROBOT_WITHOUT=name searches for a seed that shows it.

const { robot, rules, without } = await switchableRobot(
  Object.fromEntries(Object.entries(SAFEGUARDS).map(([name, { returns }]) => [name, returns])),
)

function incidentFor({ incident }: Proof): Promise<Incident> | Incident {
  if (typeof incident === 'number') return incidentOf(incident)
  return 'blackout' in incident ? blackoutOf(incident.blackout) : incidentOfCase(incident)
}

const judged = (incident: Incident): Promise<Outcome> => robot.judge(incident, robot.modelProgram)

/** Several rules share a seed, which needs only one recovery with all rules. */
const withAllRules = new Map<Proof['incident'], Outcome>()

test('each rule has an incident that needs it', () => {
  expect(Object.keys({ ...RULE_PROOFS, ...RULES_TESTED_ELSEWHERE }).toSorted()).toEqual(rules.toSorted())
  for (const [file, title] of Object.values(RULES_TESTED_ELSEWHERE)) expect(readFileSync(file, 'utf8')).toContain(title)
})

test.each([...Object.entries(RULE_PROOFS), ...Object.entries(SAFEGUARDS)])(
  'an incident passes with %s, and fails without it',
  async (name, proof) => {
    const incident = await incidentFor(proof)
    const right = withAllRules.get(proof.incident) ?? (await judged(incident))
    withAllRules.set(proof.incident, right)
    expect(right.failures, right.story).toEqual([])

    const { fails } = proof
    if (typeof fails !== 'string') {
      const { steps, story } = await without(name, () => robot.runRobot(incident, robot.modelProgram))
      expect(right.steps.join(' '), right.story).toContain(fails.order)
      expect(steps.join(' '), story).not.toContain(fails.order)
      return
    }

    // Only the judge finds a recovery worse than another, and its search takes far longer than the recovery.
    const recover = fails.startsWith('worse') ? robot.judge : robot.runRobot
    const wrong = await without(name, () => recover(incident, robot.modelProgram))
    const beginnings = wrong.failures.map(({ kind }) => kind.slice(0, fails.length))
    expect(beginnings, wrong.story).toContain(fails)
  },
)

test('a safeguard that has been renamed fails the test, instead of staying enabled', async () => {
  await expect(switchableRobot({ noSuchSafeguard: 'null' })).rejects.toThrow('named noSuchSafeguard')
  await expect(without('noSuchRule', async () => {})).rejects.toThrow('noSuchRule has no switch')
})

const { ROBOT_WITHOUT: searched, ROBOT_BLACKOUTS } = process.env

test.runIf(searched !== undefined)('the search finds a seed', { timeout: 3_600_000 }, async () => {
  for (const seed of selectedSeeds(2_000)) {
    const incident = await (ROBOT_BLACKOUTS === undefined ? incidentOf(seed) : blackoutOf(seed))
    const { failures, story } = await without(searched!, () => judged(incident))
    if (failures.length === 0 || (await judged(incident)).failures.length > 0) continue
    process.stdout.write(`${story}\nSeed ${seed} passes with ${searched}, and fails without it.\n`)
    return
  }
  expect.fail(`No seed fails without ${searched}. Write an incident that needs it, or remove it.`)
})

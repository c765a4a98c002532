import { expect, test } from 'vitest'
import { checkScenario } from '../../src/simulator/scenario.js'
import { idle, startsEverything } from './bad-programs.js'
import { incidentOf, played } from './incident.js'
import type { OpenProgram } from './program.js'
import { idsIn } from './records.js'
import { runRobot } from './robot.js'
import { Survey, selectedSeeds } from './survey.js'

const SEEDS = selectedSeeds(200)
const incidents = await Promise.all(SEEDS.map((seed) => incidentOf(seed)))

async function surveyOf(program: OpenProgram): Promise<Survey> {
  const survey = new Survey()
  for (const incident of incidents) survey.add(await runRobot(incident, program))
  if (process.env.ROBOT_SURVEY !== undefined) process.stdout.write(`${survey.text()}\n`)
  return survey
}

test('one seed replays one incident', async () => {
  const story = async () => (await runRobot(await incidentOf(7), startsEverything)).story
  expect(await story()).toBe(await story())
})

test('incidents are valid scenarios, and cover each mode, each fate and diverged logs', async () => {
  const seen = new Set<string>()
  let diverged = 0
  for (const incident of incidents) {
    checkScenario(incident.scenario, 'incident')
    const world = await played(incident)
    seen.add(incident.mode)
    for (const disk of world.disks.filter((one) => !world.isLive(one))) {
      seen.add(`${world.broker(disk.broker).isUp ? 'directory' : 'broker'} ${world.fateOf(disk)}`)
    }
    const hasDiverged = world.partitions.some((partition) => {
      const logs = partition.registration.current.replicas.map((id) => idsIn(partition, partition.log(id)))
      return new Set(logs.flat()).size > Math.max(...logs.map(({ length }) => length))
    })
    if (hasDiverged) diverged += 1
  }
  const fates = ['broker intact', 'broker emptied', 'broker readable', 'broker gone']
  const directories = ['directory intact', 'directory readable', 'directory gone']
  expect([...seen]).toEqual(expect.arrayContaining(['elr', 'noElr', 'zookeeper', ...fates, ...directories]))
  expect(diverged / incidents.length).toBeGreaterThan(0.2)
})

test('an idle robot fails at least half of the incidents', async () => {
  const { failed, failures } = await surveyOf(idle)
  expect(failed / incidents.length).toBeGreaterThan(0.5)
  expect([...failures.keys()]).toEqual(expect.arrayContaining(['no leader', 'left on a disk', 'under min ISR']))
})

test('a robot that starts everything cuts records that it could have saved', async () => {
  const { failed, failures } = await surveyOf(startsEverything)
  expect(failed / incidents.length).toBeGreaterThan(0.35)
  expect(failures.get('cut unsaved by start')!.length / incidents.length).toBeGreaterThan(0.15)
})

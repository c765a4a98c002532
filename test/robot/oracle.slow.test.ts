import { expect, test } from 'vitest'
import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { idle, startsEverything } from './bad-programs.js'
import { type Incident, incidentOf, played } from './incident.js'
import type { OpenProgram } from './program.js'
import { idsIn } from './records.js'
import { runRobot } from './robot.js'
import { Survey, selectedSeeds } from './survey.js'
import type { World } from './world.js'

const SEEDS = selectedSeeds(200)
const incidents = await Promise.all(SEEDS.map((seed) => incidentOf(seed)))
const worlds = await Promise.all(incidents.map((incident) => played(incident)))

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

test('incidents are valid scenarios, and cover each mode, each fate and diverged logs', () => {
  const seen = new Set<string>()
  let diverged = 0
  for (const [index, incident] of incidents.entries()) {
    checkScenario(incident.scenario, 'incident')
    const world = worlds[index]!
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

test.each<[string, (incident: Incident, world: World) => boolean]>([
  ['a last leader that has lost a committed tail', (_, world) => world.partitions.some((one) => isShort(world, one))],
  [
    'crossed tails',
    ({ history }) =>
      new Set(history.flatMap((move) => ('unreplicated' in move ? move.unreplicated.broker : []))).size > 1,
  ],
  ['an earlier unclean election', ({ history }) => history.some((move) => 'elect' in move)],
  ['writes between requests', ({ hasProducers, hasBusyProducers }) => hasProducers && hasBusyProducers === true],
  ['a supervisor', ({ supervised = [] }) => supervised.length > 0],
  ['combined nodes without a quorum', (_, world) => !world.hasQuorum],
  ['a combined node that the quorum needs', (_, world) => world.brokers.some(({ id }) => world.holdsQuorum(id))],
])('one incident in forty or more has %s', (_, has) => {
  expect(incidents.filter((incident, index) => has(incident, worlds[index]!)).length * 40).toBeGreaterThanOrEqual(
    incidents.length,
  )
})

function isShort(world: World, partition: SimulatedPartition): boolean {
  const { leader, lastKnownElr, isr, replicas } = partition.registration.current
  const own = idsIn(partition, partition.log(lastKnownElr[0] ?? isr[0]!))
  const isAhead = (held: readonly string[]) =>
    held[own.length - 1] === own.at(-1) && world.committed.has(held[own.length]!)
  return leader < 0 && own.length > 0 && replicas.some((id) => isAhead(idsIn(partition, partition.log(id))))
}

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

import { expect, test } from 'vitest'
import type { PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { record } from '../../../src/incident/incident-stores.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../../../src/kafka/replication/planning-context.js'
import { recordDiskDeclaration } from '../../../src/recovery/drive/declarations/declare.js'
import type { IncidentPorts } from '../../../src/recovery/read/ports.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { readPlan } from '../../../src/recovery/read/read-plan.js'
import type { SimulatedPartition } from '../../../src/simulator/model/partition.js'
import { epochSpans } from '../../../src/simulator/model/replica-log.js'
import { memoryPorts } from '../../console/steps-on.js'
import { portsInMemory } from '../../read-status.js'
import { incidentOf, PLAIN_OPERATOR } from '../../robot/incident.js'
import { modelCluster } from '../../robot/model-cluster.js'
import { ModelSalvages, mountOf } from '../../robot/model-salvages.js'
import { nameOf } from '../../robot/records.js'
import { selectedSeeds } from '../../robot/survey.js'
import { World } from '../../robot/world.js'

const SEEDS = selectedSeeds(Math.ceil(200 * Number(process.env.FC_RUNS ?? 1)))

/** The robot's history without replaced disks, and without the fates that destroy what a disk held. */
async function outage(seed: number): Promise<World | null> {
  const { scenario, history } = await incidentOf(seed, PLAIN_OPERATOR)
  if (history.some((move) => 'replaceLogDir' in move)) return null
  const world = new World(scenario)
  for (const move of history) if (!('fate' in move)) await world.play(move)
  return world
}

/** Reads every unavailable disk through the real declarations and record, and plans with and without those logs. */
async function plansOf(
  world: World,
): Promise<{ exact: readonly PlannedPartition[]; open: readonly PlannedPartition[] }> {
  const { clusterId } = world.cluster
  const cluster = modelCluster(world, async () => {})
  const ports = memoryPorts()
  const read = () => readAssessment(cluster, ports, { durationMs: 200 })
  for (const { id: broker } of (await read()).reading.snapshot.brokers) {
    const mounts = world.disksOf(broker).flatMap((disk) => (world.isLive(disk) ? [] : mountOf(disk)))
    if (mounts.length === 0) continue
    const statement = { broker, disks: 'intact', logDirs: mounts, isOldDiskBack: false } as const
    await recordDiskDeclaration(await read(), statement, { ...ports, identify: async () => ({ broker, clusterId }) })
    const assessment = await read()
    const step = { ...assessment.steps[0]!, action: { kind: 'inspect', broker, mounts } } as const
    await record(
      ports,
      clusterId,
      ...new ModelSalvages(world).perform(assessment, step, assessment.reading.snapshot.readAt)!.events,
    )
  }
  const options = { durationMs: 200, strategy: 'rank', method: 'auto', accepted: new Set(ACCEPTABLE_CODES) } as const
  const planWith = async (record: IncidentPorts): Promise<readonly PlannedPartition[]> =>
    (await readPlan(cluster, record, { kind: 'allOffline' }, options)).plan.partitions
  return { exact: await planWith(ports), open: await planWith(portsInMemory()) }
}

/** Each record of the simulator's own logs, as "epoch offset". */
function recordsOn(partition: SimulatedPartition, brokers: readonly number[]): Set<string> {
  const spans = brokers.flatMap((broker) => {
    const log = partition.log(broker)
    return log === null ? [] : epochSpans(log)
  })
  return new Set(
    spans.flatMap(({ epoch, start, end }) => Array.from({ length: end - start }, (_, at) => `${epoch} ${start + at}`)),
  )
}

test('with every unavailable disk read, the predicted loss is the true loss', async () => {
  const seen = { exact: 0, understatedBefore: 0, harmless: 0 }
  for (const seed of SEEDS) {
    const world = await outage(seed)
    if (world === null) continue
    const { exact, open } = await plansOf(world)
    for (const planned of exact) {
      const { topic, partition: index, designatedLeader: leader, loss, evidence } = planned
      const partition = world.partitions.find((candidate) => nameOf(candidate) === partitionName(planned))!
      const story = [`seed ${seed}, ${nameOf(partition)}`, ...world.describe()].join('\n')
      const before = recordsOn(partition, evidence.state.replicas)
      await world.play({ elect: { topic, partition: index, leader } })
      expect(partition.registration.current.leader, story).toBe(leader)
      const after = recordsOn(partition, [leader])
      const lost = [...before].filter((id) => !after.has(id)).length
      expect(loss.atLeast, story).toBe(lost)
      // An empty log looks like one on a replaced disk.
      const isReadable = evidence.replicas.every(({ broker }) => recordsOn(partition, [broker]).size > 0)
      if (isReadable || loss.known !== null) expect(loss.known, story).toBe(lost)
      const needsAck = planned.warnings.some(({ code }) => code === 'betterMissing')
      const without = open.find((other) => partitionName(other) === partitionName(planned))!
      if (loss.known !== null) seen.exact += 1
      if (without.loss.atLeast < lost) seen.understatedBefore += 1
      if (loss.known === 0 && without.loss.known === null) {
        seen.harmless += 1
        expect(needsAck, story).toBe(false)
      }
    }
  }
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(0)
})

import { type Cost, costMeter, newestFirst } from './cost.js'
import { type Incident, played } from './incident.js'
import type { World } from './world.js'

/**
 * What an operator does without the program: start the intact brokers, elect the best of what is left, and start the
 * emptied ones. Nothing is saved, and a readable disk is put aside.
 */
export async function runRunbook(incident: Incident): Promise<{ cost: Cost; story: readonly string[] }> {
  const world = await played(incident)
  const [meter, begin] = [costMeter(world, incident), world.story.length]
  const waiting = world.brokers
    .filter(({ id, isUp, failedLogDirs }) => !world.dead.has(id) && (!isUp || failedLogDirs.size > 0))
    .map(({ id }) => id)
  const intact = waiting.filter((id) =>
    world.disksOf(id).every((disk) => world.isLive(disk) || world.fateOf(disk) === 'intact'),
  )
  for (const brokers of [intact, waiting.filter((id) => !intact.includes(id))]) {
    for (const broker of brokers) await restart(world, broker)
    if (world.hasQuorum) await electNewest(world)
  }
  return { cost: meter([]), story: world.story.slice(begin) }
}

/** Starts a broker with each failed directory repaired or replaced, after a stop if it runs. */
export async function restart(world: World, broker: number): Promise<void> {
  const failed = world.disksOf(broker).filter((disk) => world.isFailed(disk))
  if (world.broker(broker).isUp) await world.play({ brokerDown: broker })
  for (const disk of failed) {
    const directory = { broker, path: disk.path }
    await world.play(world.fateOf(disk) === 'intact' ? { repairLogDir: directory } : { replaceLogDir: directory })
  }
  await world.play({ brokerUp: broker })
}

export async function electNewest(world: World, partitions = world.partitions): Promise<void> {
  for (const partition of partitions.filter(({ registration }) => registration.current.leader < 0)) {
    const [leader] = partition.registration.current.replicas
      .filter((id) => world.cluster.isReplicaOnline(partition, id))
      .sort((a, b) => newestFirst(partition.log(a)!, partition.log(b)!))
    if (leader === undefined) continue
    await world.play({ elect: { topic: partition.topic.name, partition: partition.index, leader } })
  }
}

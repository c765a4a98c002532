import type { Cluster } from '../../src/kafka/cluster/cluster.js'
import type { NodeOnHost } from '../../src/kafka/cluster/nodes.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { snapshotOf } from '../../src/kafka/cluster/with-controllers/connect.js'
import { readOnDisks } from '../../src/kafka/cluster/with-controllers/from-hosts.js'
import { replayMetadata } from '../kafka/cluster/controllers/replay/replay-whole.js'
import type { World } from './world.js'

/** The model's port after a blackout: while no broker runs, the voters' disks stand in for the controllers. */
export function withModelNodes(world: World, brokers: Cluster): Cluster {
  const { cluster, clock } = world
  const isAllDown = () => world.brokers.every(({ id, isUp }) => !isUp || world.closedPorts.has(id))
  const imageNow = () => {
    const now = replayMetadata(cluster.decodedMetadataLog()!, false)
    return { ...(world.unfencedImage ?? now), topicConfigs: now.topicConfigs }
  }
  let shown = imageNow()
  return {
    ...brokers,
    async snapshot(options) {
      // The request lets the mishaps happen.
      const answer = await brokers.snapshot(options).catch((error) => (isAllDown() ? null : Promise.reject(error)))
      if (answer !== null && !isAllDown()) return answer
      const image = imageNow()
      const nodes = world.brokers.map(({ id }): NodeOnHost => {
        const isDead = world.dead.has(id)
        const isVoter = cluster.quorum.voters.includes(id)
        const hasLog = !isDead && world.hasMetadata(id)
        const process = cluster.quorum.running.has(id) ? 'controller' : 'stopped'
        return {
          id,
          host: `b${id}`,
          isVoter,
          isBroker: true,
          isUnfenced: image.brokers.some((broker) => broker.id === id && !broker.fenced),
          isFencedSoon: image.fencesWithoutBrokers,
          process: isDead ? null : world.closedPorts.has(id) ? 'starting' : process,
          log: hasLog ? { epoch: 1, offset: 100, isDamaged: false } : null,
          isCurrent: isVoter && hasLog,
          problem: isDead ? 'No route to host' : null,
          metadataDir: null,
          rolesFile: null,
        }
      })
      const { clusterId } = cluster
      const read = readOnDisks({ clusterId, nodes, image, uncleanLeaderElection: false })
      if (typeof read === 'string') throw new Error(read)
      shown = read.image!
      const down = nodes.map(({ id, host, process, isUnfenced }) => {
        const state = process === null && isUnfenced ? 'unreachable' : 'down'
        return { id, host, port: 9092, rack: null, state, error: null } as const
      })
      const outage = { clusterId, read, image: read.image!, brokers: down, isConfirmed: true }
      return { ...(await snapshotOf(outage, options)), readAt: new Date(clock.now()) }
    },
    async readPartitions(partitions, options) {
      if (!isAllDown()) return brokers.readPartitions(partitions, options)
      const names = new Set(partitions.map(partitionName))
      const found = shown.partitions.filter((state) => names.has(partitionName(state)))
      return { found, missing: [], clusterId: cluster.clusterId, brokersUp: new Set() }
    },
  }
}

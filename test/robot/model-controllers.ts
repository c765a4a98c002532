import type { Cluster } from '../../src/kafka/cluster/cluster.js'
import type { ControllersRead } from '../../src/kafka/cluster/controllers/reader/controllers.js'
import type { MetadataImage } from '../../src/kafka/cluster/controllers/replay/image.js'
import type { ClusterSnapshot } from '../../src/kafka/cluster/snapshot.js'
import { snapshotOf, withFacts, withOwnUnclean } from '../../src/kafka/cluster/with-controllers/connect.js'
import { replayMetadata } from '../kafka/cluster/controllers/replay/replay-whole.js'
import { quorumOf } from './model-cluster.js'
import type { World } from './world.js'

/** The model's port with --bootstrap-controller: the real replay of the simulator's metadata log, without sockets. */
export function withModelControllers(world: World, brokers: Cluster): Cluster {
  const { cluster, clock, brokers: hosts } = world
  const read = (): ControllersRead & { image: MetadataImage } => {
    const image = replayMetadata(cluster.decodedMetadataLog()!, false)
    const { leader } = cluster.quorum
    return {
      clusterId: cluster.clusterId,
      active: leader,
      quorum: quorumOf(world),
      authorizedOperations: null,
      image,
      facts: { uncleanLeaderElection: false, history: image.history },
      problems: [],
    }
  }
  return {
    ...brokers,
    async snapshot(options): Promise<ClusterSnapshot> {
      const snapshot = await brokers.snapshot(options)
      if (!world.hasQuorum) return withFacts(snapshot, 'no active controller answers')
      const answer = read()
      if (hosts.some(({ isUp }) => isUp)) return withFacts(snapshot, answer)
      const down = snapshot.brokers
      const outage = {
        clusterId: cluster.clusterId,
        read: answer,
        image: answer.image,
        brokers: down,
        isConfirmed: true,
      }
      return { ...(await snapshotOf(outage, options)), readAt: new Date(clock.now()) }
    },
    topicConfigs: async (topics) => withOwnUnclean(await brokers.topicConfigs(topics), read()),
  }
}

import type { NodeSettings } from '../../hosts/layout.js'
import { brokerListenersIn } from '../../hosts/listeners.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import type { NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'
import { isSecurityProtocol } from '../../kafka/config/security-protocols.js'
import { clusterIdInZookeeper } from './zookeeper-cluster-id.js'

interface FoundBroker extends Pick<NodeOnHost, 'id' | 'host' | 'process'> {
  readonly settings: NodeSettings
  readonly meta: { readonly clusterId: string | null } | null
}

/**
 * Describes a cluster in ZooKeeper mode from its hosts. Its id is the one that most disks name. Returns a message
 * instead if its cluster id is unclear.
 */
export async function zookeeperClusterOf(found: readonly FoundBroker[]): Promise<NodesRead | string> {
  const named = Map.groupBy(
    found.flatMap(({ meta }) => meta?.clusterId ?? []),
    String,
  )
  const [most, second] = [...named.values()].sort((a, b) => b.length - a.length)
  // If all disks are empty, ask ZooKeeper. Without a cluster id, the incident state could not remember that loss.
  const clusterId = most?.[0] ?? (await clusterIdOf(found[0]))
  if (clusterId === null)
    return 'no disk on the hosts has a meta.properties that names a cluster, and ZooKeeper names none to this machine; mount the original disks, or if they are lost, start one broker and run this again'
  if (second !== undefined && second.length === most?.length)
    return `the disks on the hosts are of the clusters ${[...named.keys()].join(' and ')}; name only the brokers of one`
  const brokers = found.toSorted((a, b) => a.id - b.id)
  const withoutMetadata = {
    isVoter: false,
    isUnfenced: false,
    isFencedSoon: false,
    isCurrent: false,
    log: null,
    metadataDir: null,
    rolesFile: null,
  }
  return {
    clusterId,
    nodes: brokers.map(({ id, host, process }) => ({
      id,
      host,
      process,
      isBroker: true,
      problem: null,
      ...withoutMetadata,
    })),
    image: null,
    uncleanLeaderElection: null,
    zookeeperBrokers: brokers.map((broker) => ({
      id: broker.id,
      listeners: advertisedBy(broker),
      rack: null,
      fenced: broker.process !== 'serving',
    })),
  }
}

async function clusterIdOf(broker: FoundBroker | undefined): Promise<string | null> {
  const setting = broker?.settings.values.get('zookeeper.connect')
  return broker === undefined || setting === undefined ? null : clusterIdInZookeeper(setting, broker.host)
}

function advertisedBy({ settings: { values }, host: own }: FoundBroker) {
  return brokerListenersIn(values).flatMap(({ announced: { name, host: named, port } }) => {
    const host = named || own
    return name === '' || host === null
      ? []
      : { name, host, port, securityProtocol: isSecurityProtocol(name) ? name : null }
  })
}

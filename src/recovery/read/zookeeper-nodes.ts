import { listenersIn, type NodeSettings } from '../../hosts/layout.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import type { NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'
import { groupBy } from '../../lib/groups.js'

interface FoundBroker extends Pick<NodeOnHost, 'id' | 'host' | 'process'> {
  readonly settings: NodeSettings
  readonly meta: { readonly clusterId: string | null } | null
}

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

/** A cluster in ZooKeeper mode, as its brokers' hosts show it. A string: why its disks name no cluster. */
export function zookeeperClusterOf(found: readonly FoundBroker[]): NodesRead | string {
  const named = groupBy(
    found.flatMap(({ meta }) => meta?.clusterId ?? []),
    String,
  )
  const [most, second] = [...named.values()].sort((a, b) => b.length - a.length)
  const clusterId = most?.[0]
  if (clusterId === undefined)
    return 'no disk on the hosts has a meta.properties that names a cluster; mount the original disks, or if they are lost, start one broker and run this again'
  if (second?.length === most?.length)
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

function advertisedBy({ settings: { values }, host: own }: FoundBroker) {
  const listed = listenersIn(values, values.has('advertised.listeners') ? 'advertised.listeners' : 'listeners', false)
  return (listed.length === 0 ? ['PLAINTEXT://:9092'] : listed).flatMap((listener) => {
    const [, name, named, port] = /^(.+):\/\/\[?(.*?)\]?:(\d+)$/.exec(listener) ?? []
    const host = named || own
    return name === undefined || host === null
      ? []
      : { name, host, port: Number(port), securityProtocol: PROTOCOLS.find((one) => one === name) ?? null }
  })
}

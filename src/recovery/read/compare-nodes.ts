import { lostIdentityAdvice } from '../../disks/inspection/lost-identity.js'
import { intactEndOf, isWhole } from '../../disks/inspection/metadata-log.js'
import { lacksStaticVoters } from '../../disks/inspection/settings-checks.js'
import { canSetRoles } from '../../hosts/controller-only.js'
import {
  controllerListenerNamesIn,
  hasBrokerRole,
  hasControllerRole,
  listenersIn,
  type NodeSettings,
} from '../../hosts/layout.js'
import { boundHostOf, controllerAddressesIn, isLoopback, parseListener, protocolOf } from '../../hosts/listeners.js'
import type { MetadataImage } from '../../kafka/cluster/controllers/replay/image.js'
import type { StaticSetting } from '../../kafka/cluster/controllers/replay/replayed-configs.js'
import {
  bestCopyOf,
  hasTopicsBeyond,
  hasUserTopics,
  type MetadataCopy,
  standingOf,
} from '../../kafka/cluster/metadata-copies.js'
import {
  addressesOf,
  areVotersProven,
  byLogEnd,
  type ComparedNode,
  type ControllerOnHost,
  hasWholeLog,
  listensElsewhere,
  type NodeOnHost,
} from '../../kafka/cluster/nodes.js'
import { UNCLEAN_SETTING } from '../../kafka/cluster/override-requests.js'
import { isDynamic, type VoterEntry } from '../../kafka/cluster/voter-set.js'
import type { ControllerListener, NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'
import { parseEndpoint } from '../../kafka/config/endpoint.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { bestOf, configuredVotersOf, type Found, leadsOf, votersOf } from './found-node.js'

// Each KRaft node has a copy of the metadata log. This file picks the best copy, whose node is the witness, and takes
// the cluster id and the voters from it. Each other copy is a prefix of it, or has another history: it has diverged, as
// when formatted controllers elect each other. Such a node gets a `problem`, and its vote does not count.

function copyOf(node: Found): Found & MetadataCopy {
  const [isController, directoryId] = [hasControllerRole(node.settings.values), node.meta?.directoryId ?? null]
  const isIllegible = node.log.end === null && node.log.damage !== null
  return { ...node, isController, directoryId, isWhole: isWhole(node.log), ...(isIllegible && { isIllegible }) }
}

/**
 * The node whose disk names the cluster and its voters. A node that was formatted with another cluster id may have run
 * for long, so the cluster is the one whose topics the most nodes know.
 */
function witnessOf(found: readonly Found[]): Found | undefined {
  const named = found.filter(({ meta }) => meta?.clusterId != null)
  const [first] = [...Map.groupBy(named, ({ meta }) => meta?.clusterId).values()]
    .flatMap((nodes) => {
      const best = bestCopyOf(nodes.map(copyOf))
      return best === undefined ? [] : { best, weight: nodes.filter(({ log }) => hasUserTopics(log)).length }
    })
    .sort((a, b) => b.weight - a.weight || byLogEnd(b.best.log.end, a.best.log.end))
  return first?.best ?? named.find((node) => votersOf(node).length > 0)
}

/**
 * Compares the copies of the metadata log, and returns the cluster that the nodes make up, or else a message that says
 * why they make up none. It reads nothing itself.
 * @param problems why each host that is missing in `found` could not be read
 */
export function clusterOf(found: readonly Found[], problems: ReadonlyMap<number, string>): NodesRead | string {
  const named = found.filter(({ meta }) => meta?.clusterId != null)
  const witness = witnessOf(found)
  const [clusterId, voters] = [witness?.meta?.clusterId, witness === undefined ? [] : votersOf(witness)]
  if (witness === undefined || clusterId == null || voters.length === 0) {
    const unlisted = found.find(({ config, log }) => lacksStaticVoters(config, log))
    if (unlisted !== undefined)
      return `node ${unlisted.id} has the disk of a static quorum, but its settings name no voters; restore controller.quorum.voters, and do not format the disk`
    const moved = found.find(({ formerDirs }) => formerDirs !== undefined)
    if (moved?.formerDirs !== undefined)
      return `the directories of node ${moved.id} are empty, and its data is in ${moved.formerDirs.join(', ')}; restore the old mount or the old log.dirs and metadata.log.dir, and do not format or start the node`
    const lost = named.length === 0 ? bestOf(found) : undefined
    if (lost?.metadataDir != null)
      return `node ${lost.id} has its logs, but no meta.properties that names its cluster; ${lostIdentityAdvice(lost.metadataDir, lost.id, lost.log, lost.hasOneDir)}`
    return 'the hosts show neither a KRaft quorum nor zookeeper.connect; name the settings with --server-properties'
  }
  const ofCluster = named.filter((node) => node.meta?.clusterId === clusterId && isWhole(witness.log))
  const standings = new Map(ofCluster.map((node) => [node.id, standingOf(copyOf(node), copyOf(witness), voters)]))
  const unreadText = (id: number): string => problems.get(id) ?? 'its host is not known'
  const problemOf = (node: Found): string | null => {
    if (node.process === null) return unreadText(node.id)
    const own = node.meta?.clusterId ?? null
    if (own !== null && own !== clusterId) return `its disk is of cluster ${own}`
    const { standing = 'best', partsAt } = standings.get(node.id) ?? {}
    if (standing === 'fork' && copyOf(node).isIllegible) return 'its metadata log is damaged from its first batch on'
    if (standing !== 'best' && partsAt === undefined) return "its metadata log has another voter set than the cluster's"
    if (standing !== 'best') return `its metadata log parts from that of node ${witness.id} at offset ${partsAt}`
    return isReplaced(node, voters) ? 'its disk was replaced, and a dynamic quorum counts no vote of the new one' : null
  }
  const isVoter = (id: number): boolean => voters.some((voter) => voter.id === id)
  const voting = found.filter((node) => isVoter(node.id) && problemOf(node) === null)
  const best = bestOf(voting)
  const comparedOf = (id: number): ComparedNode => {
    const node = found.find((one) => one.id === id)
    const hasNewerTopics = node === witness && best !== undefined && hasTopicsBeyond(witness.log, best.log)
    return {
      isVoter: isVoter(id),
      process: node?.process ?? null,
      log: node === undefined ? null : logOf(node),
      problem: node === undefined ? unreadText(id) : problemOf(node),
      ...standings.get(id),
      ...(hasNewerTopics && { hasNewerTopics }),
    }
  }
  const isProven = areVotersProven([...new Set([...found, ...voters].map(({ id }) => id))].map(comparedOf))
  const image = (isWhole(witness.log) && !isProven ? witness : best)?.log.image ?? null
  const leads = [...leadsOf(witness), ...leadsOf(best ?? witness)]
  const ids = new Set(
    [...leads, ...found.filter(({ settings }) => image === null || hasControllerRole(settings.values))].map(
      ({ id }) => id,
    ),
  )
  const staticOf = staticSettingsOf(found)
  const controllers = new Map(
    found.flatMap((node) =>
      hasControllerRole(node.settings.values) ? [[node.id, controllerOf(node, voters, found)]] : [],
    ),
  )
  const nodes = [...ids].map((id): NodeOnHost => {
    const node = found.find((one) => one.id === id)
    const registered = image?.brokers.find((broker) => broker.id === id)
    const [entry, controller] = [voters.find((voter) => voter.id === id), controllers.get(id)]
    const recorded = node?.log.voters ?? []
    const isOwn = node !== undefined && hasBrokerRole(node.settings.values) && canSetRoles(node.settings)
    const seen = {
      id,
      host: node?.host ?? leads.find((lead) => lead.id === id)?.host ?? null,
      ...comparedOf(id),
      isBroker:
        registered !== undefined || (node?.process == null ? image === null : hasBrokerRole(node.settings.values)),
      isUnfenced: registered?.fenced === false,
      isFencedSoon: registered?.fenced === false && image?.fencesWithoutBrokers === true,
      ...(node !== undefined && diskOf(node, clusterId)),
      ...(node?.process != null && isReplaced(node, voters) && { isReplaced: true as const }),
      ...(entry && { entry }),
      ...(controller && { controller }),
      ...(isDynamic(recorded) &&
        listensElsewhere([...controllers.values()], recorded) && {
          hasOnlyFormerAddresses: true as const,
        }),
      metadataDir: node?.metadataDir ?? null,
      rolesFile: isOwn && node.metadataDir !== null ? node.settings.file : null,
      ...(image?.configs.uncleanOf([id], staticOf) === false && { hasUncleanOff: true as const }),
    }
    return { ...seen, isCurrent: hasWholeLog(seen) && byLogEnd(seen.log, best?.log.end ?? null) >= 0 }
  })
  // A voter whose host cannot be read may run, and become the active controller.
  const electing = nodes.filter((node) => node.isVoter && (node.process === null || node.problem === null))
  return {
    clusterId,
    nodes: nodes.sort((a, b) => a.id - b.id),
    listener: controllerListenerOf(best ?? witness),
    ...withStaticSettings(image, electing, staticOf),
  }
}

function logOf({ log }: Found): NodeOnHost['log'] {
  const end = intactEndOf(log)
  return end && { ...end, isDamaged: !isWhole(log) }
}

function isReplaced({ id, log, meta }: Found, voters: readonly VoterEntry[]): boolean {
  const expected = voters.find((voter) => voter.id === id)?.directoryId ?? null
  return expected !== null && (intactEndOf(log) === null || (meta?.directoryId ?? expected) !== expected)
}

function diskOf({ meta, isBlank, missingDirs }: Found, clusterId: string): Pick<NodeOnHost, 'disk' | 'missingDirs'> {
  if (meta === null) return isBlank ? { disk: 'blank', ...(missingDirs && { missingDirs }) } : {}
  return (meta.clusterId ?? clusterId) === clusterId ? {} : { disk: 'foreign' }
}

/**
 * A listener that is bound to every address advertises the machine's own name, so the name is taken from the voter set,
 * or is that of the host that was read.
 */
function controllerOf(
  { id, host, settings }: Found,
  voters: readonly VoterEntry[],
  found: readonly Found[],
): ControllerOnHost {
  const { values } = settings
  const [name] = controllerListenerNamesIn(values)
  const own = ['advertised.listeners', 'listeners']
    .flatMap((key) => listenersIn(values, key, true).map(parseListener))
    .find((listener) => listener.name === name)
  const [listed] = voters.find((voter) => voter.id === id)?.listeners ?? []
  const named = own === undefined || own.host.includes('${') ? null : boundHostOf(own)
  const at = named ?? listed?.host ?? host
  const listener = own === undefined || at === null ? null : { ...own, host: at }
  const hasMoved = listener !== null && listed !== undefined && formatAddress(listed) !== formatAddress(listener)
  const [listedAs] = isDynamic(voters)
    ? []
    : (configuredVotersOf({ settings }).find((one) => one.id === id)?.listeners ?? [])
  const reached = { listener, ...(listedAs && { listedAs }) }
  const isNamedBy = (node: Found): boolean =>
    controllerAddressesIn(node.settings.values).some((address) => addressesOf(reached).includes(address))
  const isBootstrap = listener !== null && found.every((node) => node.process === null || isNamedBy(node))
  return {
    ...reached,
    ...(isBootstrap && { isBootstrap }),
    ...(hasMoved && isDynamic(voters) && { movedFrom: listed }),
  }
}

/** A loopback address in the settings of another machine is left out, because it would lead to this one. */
export function controllerListenerOf({
  host,
  settings: { values },
}: Pick<Found, 'host'> & { readonly settings: Pick<NodeSettings, 'values'> }): ControllerListener {
  const [name = 'PLAINTEXT'] = controllerListenerNamesIn(values)
  const addresses = controllerAddressesIn(values)
    .map(parseEndpoint)
    .filter((at) => typeof at !== 'string')
    .filter((at) => !isLoopback(at.host) || isLoopback(host ?? ''))
  return { addresses, protocol: protocolOf({ name }, values) }
}

function staticSettingsOf(found: readonly Found[]): StaticSetting {
  return (node, key) => {
    const settings = found.find(({ id }) => id === node)?.settings
    if (settings?.file == null) return null
    const value = settings.values.get(key)?.trim() ?? (key === UNCLEAN_SETTING ? 'false' : null)
    // Only the node's own process can resolve the reference of a config provider.
    return value?.includes('${') ? null : value
  }
}

/** Completes the metadata log's settings with the nodes' files. Without that log, a file's value may be overridden. */
function withStaticSettings(
  image: MetadataImage | null,
  voters: readonly NodeOnHost[],
  staticOf: StaticSetting,
): Pick<NodesRead, 'image' | 'uncleanLeaderElection'> {
  if (image === null) return { image, uncleanLeaderElection: null }
  const [voterIds, brokerIds] = [voters.map(({ id }) => id), image.brokers.map(({ id }) => id)]
  const unclean = image.configs.uncleanOf(voterIds, staticOf)
  const topicConfigs = image.configs.topicConfigs([...image.topicConfigs.keys()], unclean, brokerIds, staticOf)
  return { image: { ...image, topicConfigs }, uncleanLeaderElection: unclean }
}

import { isWhole, type MetadataLog } from '../../disks/inspection/metadata-log.js'
import type { Identity } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { listOf, type NodeConfig, type NodeSettings } from '../../hosts/layout.js'
import { byLogEnd, type NodeOnHost } from '../../kafka/cluster/nodes.js'
import { isDynamic, staticVotersIn, type VoterEntry } from '../../kafka/cluster/voter-set.js'
import type { Lead } from '../../kafka/cluster/with-controllers/from-hosts.js'

const VOTERS_SETTING = 'controller.quorum.voters'

/** What one host shows of its node. Without a `process`, it is what a copy of the node's metadata directory shows. */
export interface Found extends Pick<NodeOnHost, 'id' | 'host' | 'metadataDir' | 'missingDirs' | 'process'> {
  readonly disks: Disks
  readonly settings: NodeSettings
  readonly config: NodeConfig | null
  readonly hasOneDir: boolean
  /** Whether all of its directories are missing or blank, and it has no `formerDirs`. */
  readonly isBlank: boolean
  /** If it is not formatted, the directories in and around its own that have Kafka's data. */
  readonly formerDirs?: readonly string[]
  /** The meta.properties of its metadata directory, or else of another of its directories. */
  readonly meta: Identity | null
  readonly log: MetadataLog
}

/**
 * Gives a copied metadata directory the controller.quorum.voters of the nodes that were found on hosts. A copy has no
 * settings of its own, and a static quorum names its voters only there.
 */
export function withVotersOf(found: readonly Found[], copy: Found): Found {
  const voters = found.flatMap(({ settings }) => [...settings.values].filter(([key]) => key === VOTERS_SETTING))
  return { ...copy, settings: { ...copy.settings, values: new Map(voters) } }
}

/** The voters that a node knows, if any. A dynamic quorum has them in the metadata log, and ignores the setting. */
export function votersOf({ log, settings }: Pick<Found, 'log' | 'settings'>): readonly VoterEntry[] {
  const configured = configuredVotersOf({ settings })
  return isDynamic(log.voters) || configured.length === 0 ? (log.voters ?? []) : configured
}

/**
 * The voters in controller.quorum.voters. They are looked for even if the log names others, since the node may have
 * been formatted as a quorum of its own.
 */
export function configuredVotersOf({ settings }: Pick<Found, 'settings'>): VoterEntry[] {
  return staticVotersIn(listOf(settings.values.get(VOTERS_SETTING)))
}

export function leadTo({ id, listeners }: Pick<VoterEntry, 'id' | 'listeners'>): Lead & { readonly id: number } {
  return { id, host: listeners[0]?.host ?? null }
}

/** Hints (leads) at where the other nodes are: the ids and hosts of the brokers and voters that this node knows. */
export function leadsOf(node: Found): (Lead & { readonly id: number })[] {
  const brokers = node.log.image?.brokers ?? []
  return [
    ...brokers.flatMap(({ id, listeners }) => listeners.map(({ host }) => ({ id, host }))),
    ...votersOf(node).map(leadTo),
  ]
}

/** The node with the most recent undamaged metadata log. */
export function bestOf(found: readonly Found[]): Found | undefined {
  return found.filter(({ log }) => isWhole(log)).toSorted((a, b) => byLogEnd(b.log.end, a.log.end))[0]
}

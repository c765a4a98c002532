import { whyNotDesignated } from '../assessment/plan/election-method.js'
import type { SupervisorPermission } from '../hosts/supervisors/deployment.js'
import type { ReplicaLogInfoState } from '../kafka/cluster/answers.js'
import type { Capabilities } from '../kafka/cluster/cluster.js'
import { groupBy } from '../lib/groups.js'
import type { ClusterCheck, PermissionCheck } from '../recovery/read/check-cluster.js'
import type { HostCheck } from '../recovery/read/check-hosts.js'
import { type Document, facts, section, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { votersView } from './voters.js'

const STATES: Readonly<Record<ReplicaLogInfoState, string>> = {
  notConfigured: 'not configured',
  notOffered: 'not offered',
  unknown: 'not tried: no answer, or no partition to ask for',
  proven: 'used',
  refused: 'refused, not asked again',
}

const NO_HOSTS = "With --host-prefix 'ssh {host} sudo -n', check also tests the hosts and remembers their settings."

const COLUMNS: readonly Column<PermissionCheck>[] = [
  { title: 'PERMISSION', cell: ({ name }) => name },
  { title: 'GRANTED', cell: ({ granted }) => (granted === null ? 'unknown' : granted ? 'yes' : 'NO') },
  { title: 'NEEDED', cut: 'middle', cell: ({ needed }) => needed },
]

/** What the cluster offers, each permission, and the commands that add the missing ones. */
export function checkReport({ snapshot, capabilities, permissions, problems }: ClusterCheck): Document {
  const { mode, elr, brokers, method } = capabilities
  const voters = votersView(snapshot)
  const fixes = permissions.flatMap(({ granted, fix }) => (granted === false ? { line: `  ${fix}` } : []))
  return [
    ...sentences([
      `mode ${mode}, ELR ${elr ? 'on' : 'off'}, answered by ${brokers.length === 0 ? 'no broker' : idsOf(brokers)}`,
      `election method: ${method ?? 'none is detected (not known to be KRaft mode): name one with --election-method'}`,
      ...replicaLogTexts(capabilities),
    ]),
    { line: '' },
    ...(voters.length === 0 ? [] : [...voters, { line: '' }]),
    ...table(COLUMNS, permissions),
    ...sentences([unknownText(permissions)], 'unknown'),
    ...sentences(permissions.map(optionalText), 'warning'),
    ...section('To add what is missing:', fixes),
    ...sentences([...new Set(problems.map(({ text }) => `problem: ${text}`))], 'warning'),
  ]
}

export function missingPermissionText({ name, purpose }: SupervisorPermission): string {
  return `The permission "${name}" is MISSING. It is needed ${purpose}.`
}

export function kubernetesReport(permissions?: readonly SupervisorPermission[]): Document {
  if (permissions === undefined) return []
  const missing = permissions.filter(({ granted }) => !granted).map(missingPermissionText)
  const last = missing.length === 0 ? 'Your Role has every permission.' : 'docs/kubernetes.md has the Role.'
  return section('Kubernetes:', sentences([...missing, last]))
}

/** Brokers with the same result share a line. */
export function hostsReport(checks: readonly HostCheck[]): Document {
  if (checks.length === 0) return sentences([NO_HOSTS])
  const lines = [...groupBy(checks, ({ name }) => name)].flatMap(([name, all]) =>
    [
      ...groupBy(all, ({ works, detail }) => `${works ? 'ok' : works === null ? 'not tested' : 'FAILS'}: ${detail}`),
    ].map(([text, alike]) => [`${name} ${alike.map(({ broker }) => broker).join(',')}`, text] as const),
  )
  return section('Hosts, by node:', facts(...lines), sentences(['No start or stop command was run.']))
}

function idsOf(brokers: Capabilities['brokers']): string {
  return `brokers ${brokers.map(({ id }) => id).join(',')}`
}

/** How logs are read, and why offered designated leaders are not used. Nothing where neither was in question. */
function replicaLogTexts(capabilities: Capabilities): string[] {
  const { brokers, replicaLogInfoApiKey: key, method } = capabilities
  const offered = brokers.some(({ designatedElection }) => designatedElection)
  if (key === null && !offered) return []
  const byState = groupBy(brokers, ({ replicaLogInfoState }) => replicaLogInfoState)
  const each = [...byState].map(([state, some]) => `${STATES[state]} (${idsOf(some)})`).join('; ')
  const use = key === null ? 'has no configured key (unstable.getReplicaLogInfoApiKey)' : `(key ${key}): ${each}`
  const isUnused = offered && method !== 'designated'
  return [
    `replica logs: ListOffsets and Fetch; GetReplicaLogInfo ${use}`,
    ...(isUnused ? [`designated leaders are not used: ${whyNotDesignated(capabilities)}`] : []),
  ]
}

function optionalText({ name, needed, granted, optional }: PermissionCheck): string | null {
  if (!optional || granted !== false) return null
  return `${name} is missing, so a recovery is unable ${needed}. That step is optional, and does not fail this check.`
}

/** A missing authorizer can be the reason only where nothing at all was reported. */
function unknownText(permissions: readonly PermissionCheck[]): string | null {
  const unknown = permissions.filter(({ granted }) => granted === null)
  if (unknown.length === 0) return null
  const why =
    unknown.length === permissions.length
      ? 'The brokers reported no permissions (no authorizer, or an old version of Kafka)'
      : `The cluster reported the others, but not ${unknown.length === 1 ? 'this one' : 'these'}`
  return `unknown: ${why}. This is not a refusal: everything may work.`
}

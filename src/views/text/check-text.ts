import { whyNotDesignated } from '../../assessment/plan/election-method.js'
import type { ReplicaLogInfoState } from '../../kafka/cluster/answers.js'
import type { Capabilities } from '../../kafka/cluster/cluster.js'
import { groupBy } from '../../lib/groups.js'
import type { ClusterCheck, PermissionCheck } from '../../recovery/read/check-cluster.js'
import { columns } from './columns.js'
import { ids } from './words.js'

const STATES: Readonly<Record<ReplicaLogInfoState, string>> = {
  notConfigured: 'not configured',
  notOffered: 'not offered',
  unknown: 'not tried: no answer, or no partition to ask for',
  proven: 'used',
  refused: 'refused, not asked again',
}

/** How logs are read, and why designated leaders are not used where brokers offer them. Nothing where neither was ever in question. */
function replicaLogInfoText(capabilities: Capabilities): string[] {
  const { brokers, replicaLogInfoApiKey: key, method } = capabilities
  const offered = brokers.some(({ designatedElection }) => designatedElection)
  if (key === null && !offered) return []
  const byState = groupBy(brokers, ({ replicaLogInfoState }) => replicaLogInfoState)
  const each = [...byState].map(([state, of]) => `${STATES[state]} (brokers ${ids(of.map(({ id }) => id))})`).join('; ')
  return [
    key === null
      ? 'replica logs: ListOffsets and Fetch; GetReplicaLogInfo has no configured key (unstable.getReplicaLogInfoApiKey)'
      : `replica logs: ListOffsets and Fetch; GetReplicaLogInfo (key ${key}): ${each}`,
    ...(method === 'designated' || !offered
      ? []
      : [`designated leaders are not used: ${whyNotDesignated(capabilities)}`]),
  ]
}

/** What the cluster offers, each permission, and the line that adds what is missing. */
export function checkText({ capabilities, permissions, problems }: ClusterCheck, width: number | null): string[] {
  const missing = permissions.filter(({ granted }) => granted === false)
  return [
    `mode ${capabilities.mode}, ELR ${capabilities.elr ? 'on' : 'off'}, answered by ${capabilities.brokers.length === 0 ? 'no broker' : `brokers ${ids(capabilities.brokers.map(({ id }) => id))}`}`,
    `election method: ${capabilities.method ?? 'none by itself (not known to be KRaft mode): name one with --election-method'}`,
    ...replicaLogInfoText(capabilities),
    '',
    ...columns(
      [{ title: 'PERMISSION' }, { title: 'GRANTED' }, { title: 'NEEDED', mayCut: true }],
      permissions.map(({ name, granted, needed }) => [
        name,
        granted === null ? 'unknown' : granted ? 'yes' : 'NO',
        needed,
      ]),
      width,
    ),
    ...unknownLines(permissions),
    ...(missing.length === 0 ? [] : ['', 'To add what is missing:', ...missing.map(({ fix }) => `  ${fix}`)]),
    ...(problems.length === 0 ? [] : ['', ...new Set(problems.map(({ text }) => `problem: ${text}`))]),
  ]
}

/** That there is no authorizer may be the reason only where nothing at all was reported. */
function unknownLines(permissions: readonly PermissionCheck[]): string[] {
  const unknown = permissions.filter(({ granted }) => granted === null)
  if (unknown.length === 0) return []
  const why =
    unknown.length === permissions.length
      ? 'The brokers reported no permissions (no authorizer, or an old version of Kafka)'
      : `The cluster reported the others, but not ${unknown.length === 1 ? 'this one' : 'these'}`
  return [`unknown: ${why}. This is not a refusal: everything may work.`]
}

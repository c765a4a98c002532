import type { ClusterSnapshot } from '../kafka/cluster/snapshot.js'
import { counted } from '../lib/text/wording.js'

/** The first line about a cluster: its id, whether it is simulated, the broker states and the time of reading. */
export function clusterHeading(snapshot: ClusterSnapshot, name: string | null, readOnly: boolean): string {
  const states = (['up', 'unreachable', 'fenced', 'down'] as const).flatMap((state) => {
    const brokers = snapshot.brokers.filter((broker) => broker.state === state)
    if (brokers.length === 0) return []
    return state === 'up'
      ? `${brokers.length} up`
      : `${brokers.length} ${state.toUpperCase()} (${brokers.map(({ id }) => id).join(' ')})`
  })
  return [
    ...(name === null ? [] : [name]),
    snapshot.clusterId,
    ...(snapshot.simulated ? ['SIMULATED'] : []),
    ...(readOnly ? ['READ-ONLY'] : []),
    `${counted(snapshot.brokers.length, 'broker')}: ${states.join(', ')}`,
    snapshot.controller === 'none' ? 'NO CONTROLLER' : `controller ${snapshot.controller ?? 'unknown'}`,
    `read ${snapshot.readAt.toISOString()}`,
  ].join('  ')
}

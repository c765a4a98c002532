import { scenarioOf } from '../simulator/client.js'
import { type Incident, PLAIN_OPERATOR } from './incident.js'
import type { Fate, Move } from './world.js'

/** An incident that a test spells out, on brokers 1, 2 and 3. */
export interface Case {
  /** The assignment of each partition of topic t. Each replica is in /a, or in the directory after its id. */
  readonly partitions: readonly (readonly (number | readonly [number, string])[])[]
  readonly config?: Record<string, string>
  readonly history: readonly Move[]
  readonly mountsIntact?: boolean
  readonly operator?: Partial<typeof PLAIN_OPERATOR>
  /** The number of offsets that a follower copies in a second. Absent: it catches up at once. */
  readonly catchUpOffsetsPerSecond?: number
  /** What differs from a quiet recovery with ELR. */
  readonly recovery?: Partial<
    Pick<
      Incident,
      | 'mode'
      | 'mishaps'
      | 'supervised'
      | 'mountsOnRequest'
      | 'ignoresOffers'
      | 'reachesHosts'
      | 'faults'
      | 'restartsDownBrokers'
    >
  >
}

export const write = (records: number, partition = 0): Move => ({ appendRecords: { topic: 't', partition, records } })
export const stop = (broker: number): Move => ({ brokerDown: broker })
export const kill = (broker: number): Move => ({ brokerDown: { broker, kill: true } })
export const start = (broker: number): Move => ({ brokerUp: broker })
export const fate = (broker: number, is: Fate, path?: string): Move => ({
  fate: { broker, is, ...(path ? { path } : {}) },
})
export const elect = (leader: number): Move => ({ elect: { topic: 't', partition: 0, leader } })
export const replace = (broker: number, path = '/a'): Move => ({ replaceLogDir: { broker, path, electedAtOnce: true } })

/** Brokers 1, 2 and 3 are left with 15, 13 and 10 records, and all are down. */
export const LAGGING = [write(10), stop(3), write(3), stop(2), write(2), kill(1)]

export function incidentOfCase(written: Case): Incident {
  const { partitions, config = {}, history, mountsIntact = false, operator, catchUpOffsetsPerSecond } = written
  const healthy = partitions.map((replicas, partition) => {
    const placed = replicas.map((replica) => (typeof replica === 'number' ? ([replica, '/a'] as const) : replica))
    const assignment = placed.map(([broker]) => broker)
    const logs = placed.map(([broker, logDir]) => [
      broker,
      { logDir, logStartOffset: 0, logEndOffset: 0, epochs: [[0, 0]] },
    ])
    return {
      partition,
      assignment,
      leader: assignment[0]!,
      leaderEpoch: 0,
      isr: assignment,
      logs: Object.fromEntries(logs),
    }
  })
  const brokers = [1, 2, 3].map((id) => ({ id, logDirs: ['/a', '/b'] }))
  const scenario = scenarioOf({
    brokers,
    topics: [{ name: 't', config, partitions: healthy }],
    catchUpOffsetsPerSecond,
  })
  const quiet = {
    ...PLAIN_OPERATOR,
    ...operator,
    offlineRecords: [],
    hasProducers: false,
    balancesLeaders: false,
    mishaps: [],
  }
  return { seed: 0, mode: 'elr', scenario, history, mountsIntact, ...quiet, ...written.recovery }
}

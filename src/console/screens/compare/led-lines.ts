import {
  type ClusterSnapshot,
  leaderText,
  type PartitionState,
  partitionName,
} from '../../../kafka/cluster/snapshot.js'
import { isUnderMinIsr } from '../../../kafka/replication/in-sync.js'
import type { Line } from '../../engine/layout/line.js'
import { sentenceLines } from '../../engine/layout/sentence.js'
import { missingText } from '../listing/led-columns.js'

/** A partition that has a leader: there is nothing to compare, but which replicas are missing. */
export function ledLines(state: PartitionState, snapshot: ClusterSnapshot | null, width: number): Line[] {
  const { leader, leaderEpoch, isr, replicas } = state
  const led = leader === null ? 'has no leader' : `has a leader: ${leaderText(leader)}`
  const missing = missingText(state, new Map(snapshot?.brokers.map((broker) => [broker.id, broker])))
  const refuses = snapshot !== null && isUnderMinIsr(state, snapshot)
  return [
    ...sentenceLines(
      `${partitionName(state)} ${led}, epoch ${leaderEpoch}, ISR ${isr.join(' ')}. No election is needed.`,
      width,
      'ok',
    ),
    ...(missing === '' ? [] : sentenceLines(`Of replicas ${replicas.join(' ')} not in sync: ${missing}.`, width)),
    ...(refuses ? sentenceLines('The partition is under min ISR: writes with acks=all fail.', width, 'warning') : []),
  ]
}

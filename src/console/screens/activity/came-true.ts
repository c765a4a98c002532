import { TRUNCATED_SEGMENTS_SHORT_ADVICE } from '../../../incident/detectors/alarm-lines.js'
import { unavailableReplicasOf } from '../../../incident/detectors/led-to-read.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { counted } from '../../../lib/text/wording.js'
import { clockText } from '../../../views/layout/amounts.js'
import type { ConsoleData } from '../../model/console-data.js'

/**
 * What alarms warned of and has happened while this console is open, the newest first, one line for each broker: for as long as that broker
 * leads any of it. All looks healthy then, nothing is offline any more, and a stop or a start that would do at other times costs the last copies.
 */
export function cameTrueLines({
  notices,
  watched,
  wipedKnownAt,
}: Pick<ConsoleData, 'notices' | 'watched' | 'wipedKnownAt'>): string[] {
  const states = watched.snapshot?.partitions ?? []
  const brokers = new Map(watched.snapshot?.brokers.map(({ id, state }) => [id, state]) ?? [])
  const told = new Set<number>()
  const lines: string[] = []
  for (let index = notices.length - 1; index >= 0; index -= 1) {
    const notice = notices[index]
    if (notice?.kind !== 'alarmCameTrue' || told.has(notice.broker)) continue
    if (wipedKnownAt !== null && notice.at <= wipedKnownAt) break
    told.add(notice.broker)
    const { broker, at } = notice
    // Where other replicas are unavailable they are whole: then an alarm says what to do.
    const led = notice.partitions.filter((one) => {
      const state = findPartition(states, one)
      return state?.leader === broker && unavailableReplicasOf(state, brokers).length === 0
    })
    const [only] = led
    if (only === undefined) continue
    const what = led.length === 1 ? partitionName(only) : counted(led.length, 'partition')
    lines.push(
      `${clockText(at, true)} TOO LATE: broker ${broker} leads ${what} with its empty log, and the others truncate theirs to match. ${TRUNCATED_SEGMENTS_SHORT_ADVICE}`,
    )
  }
  return lines
}

import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ViewEntry } from '../../state/ui-state.js'

export const PARTITIONS_SCREEN = 'partitions'
export const TOPICS_SCREEN = 'topics'

/** Which partitions a list has. Empty: the offline ones and those under min ISR; a filter also finds all others. */
export interface PartitionScope {
  /** Leaves out those that have a leader. */
  readonly isOffline?: boolean | undefined
  readonly topic?: string | undefined
  /** Those with a replica on this broker. */
  readonly broker?: number | undefined
  /** With `broker`: all whose replica is offline because of this directory, also those that have a leader. */
  readonly logDir?: string | undefined
}

export function openPartitions(control: ConsoleControl<ConsoleData>, scope: PartitionScope): void {
  const given = Object.entries(scope).filter(([, value]) => value !== undefined && value !== false)
  control.open(PARTITIONS_SCREEN, Object.fromEntries(given.map(([name, value]) => [name, String(value)])))
}

export function scopeOf({ params: { isOffline, topic, broker, logDir } }: ViewEntry): PartitionScope {
  return {
    isOffline: isOffline !== undefined,
    topic,
    broker: broker === undefined ? undefined : Number(broker),
    logDir,
  }
}

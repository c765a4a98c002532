import type { Reading } from '../../incident/state/reading.js'
import type { ClusterSnapshot, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { changedBrokers, leftNotices, logDirNotices, type Notice } from './notices.js'
import { OpenAlarms } from './open-alarms.js'
import type { Merged } from './tracker.js'

const NOTICES_KEPT = 2_000

/** Turns what a watch sees into the notices of the console's timeline, and keeps the newest. */
export class NoticeLog {
  readonly #alarms = new OpenAlarms()
  readonly #dirs = new Map<string, 'failed' | 'good'>()
  #all: readonly Notice[] = []

  /** @param isElecting whether this program is electing the partition at the moment */
  constructor(private readonly isElecting: (partition: TopicPartition) => boolean) {}

  /** Oldest first. It stays the same list until a notice is added. */
  get all(): readonly Notice[] {
    return this.#all
  }

  /** Notes that reading the cluster has begun to fail. Null means that it works again. */
  takeFailure(failure: string | null): void {
    const at = new Date()
    this.#add([failure === null ? { at, kind: 'readWorksAgain' } : { at, kind: 'readFailed', text: failure }])
  }

  /** Notes how a snapshot differs from the one `before`. What the first snapshot shows is no change. */
  takeSnapshot(snapshot: ClusterSnapshot, before: ClusterSnapshot | null, { appeared, left }: Merged): void {
    const at = snapshot.readAt
    const brokers = changedBrokers((before ?? snapshot).brokers, snapshot.brokers)
    this.#add([
      ...brokers.map((change): Notice => ({ at, kind: 'broker', ...change })),
      ...logDirNotices(this.#dirs, snapshot.logDirs ?? [], at),
      ...(before === null || appeared.length === 0 ? [] : [{ at, kind: 'wentOffline', partitions: appeared } as const]),
      ...leftNotices(left, snapshot, this.isElecting),
    ])
  }

  /** Notes the alarms that were raised, have ended or have come true. */
  async takeAlarms(reading: Reading): Promise<void> {
    this.#add(await this.#alarms.update(reading))
  }

  #add(notices: readonly Notice[]): void {
    if (notices.length > 0) this.#all = [...this.#all, ...notices].slice(-NOTICES_KEPT)
  }
}

import type { LogDir } from '../../kafka/cluster/snapshot.js'

/** A log directory fails once its disk is full, so from this share on it is reported, and no replica moves to it. */
export const NEARLY_FULL = 0.95

interface Disk {
  readonly path: string
  logs: number
  /** The bytes that fit until the disk is nearly full. Null if the broker does not report its size, as before Kafka 3.3. */
  room: number | null
}

/** The space that the brokers have for new replicas, less what the planned moves take. */
export class DiskSpace {
  readonly #disks = new Map<number, Disk[]>()

  constructor(logDirs: readonly LogDir[] | null) {
    const reported = (logDirs ?? []).filter(({ state }) => state !== 'unknown')
    for (const [broker, dirs] of Map.groupBy(reported, (dir) => dir.broker)) {
      const disks = dirs
        .filter(({ state, cordoned }) => state === 'online' && !cordoned)
        .map(({ path, replicaCount, totalBytes, usableBytes }) => ({
          path,
          logs: replicaCount ?? 0,
          room: totalBytes === null || usableBytes === null ? null : usableBytes - (1 - NEARLY_FULL) * totalBytes,
        }))
      this.#disks.set(broker, disks)
    }
  }

  /** The bytes that the broker's next new replica may have. Null if unknown, and negative if it takes no replica at all. */
  roomOn(broker: number): number | null {
    if (this.#disks.get(broker)?.length === 0) return -1
    const room = this.#nextDisk(broker)?.room ?? null
    return room === null ? null : Math.max(0, room)
  }

  /** False only if a known size exceeds a known room. The preview says what is unknown. */
  fits(broker: number, bytes: number | null): boolean {
    return (bytes ?? 0) <= (this.roomOn(broker) ?? Infinity)
  }

  /** Books the bytes that a replica still copies. `logDir` is its directory, if the broker has created it already. */
  take(broker: number, bytes: number | null, logDir?: string): void {
    const disk =
      logDir === undefined ? this.#nextDisk(broker) : this.#disks.get(broker)?.find(({ path }) => path === logDir)
    if (disk === undefined) return
    if (logDir === undefined) disk.logs += 1
    if (disk.room !== null) disk.room -= bytes ?? 0
  }

  /** Kafka puts a new replica into the directory with the fewest logs, however full that is (LogManager.nextLogDirs). */
  #nextDisk(broker: number): Disk | undefined {
    return this.#disks.get(broker)?.toSorted((a, b) => a.logs - b.logs || (a.room ?? 0) - (b.room ?? 0))[0]
  }
}

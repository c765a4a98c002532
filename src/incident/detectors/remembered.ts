import { isDeepStrictEqual } from 'node:util'
import { type ClusterSnapshot, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Declaration } from './declarations.js'
import { emptiedByReplacement } from './emptied-by-replacement.js'
import type { LogsOfReading } from './held-logs.js'
import { type SeenEmpty, sameSeen, withLossKnown } from './seen-empty.js'
import { seenEmptyNow } from './seen-empty-now.js'
import type { WipedPartition } from './seen-partition.js'
import type { ShownEmpty } from './sightings.js'
import { sameDisks, stillUnread, type UnreadDisk, withNewer } from './unread-disks.js'
import { furthestHeld } from './wiped-partition.js'

/** What is kept about one cluster from run to run. A hint, never a proof. */
export interface Remembered {
  /** `host:port` at which it was reached or which its brokers gave: they name it while no broker answers. Ascending. */
  readonly servers: readonly string[]
  /** By broker. */
  readonly seenEmpty: readonly SeenEmpty[]
  /** Until an operator acknowledges them. */
  readonly wiped: readonly WipedPartition[]
  /** Logs that elections left unread, until their broker is in sync, they are saved, or an operator acknowledges them. By broker. */
  readonly unreadDisks: readonly UnreadDisk[]
  /** What is known of brokers' disks that the cluster cannot show. Absent: nothing. */
  readonly declarations?: readonly Declaration[]
  /** It could not be kept on the disk: it lasts as long as this run. */
  readonly unsaved?: true
  /** Why it cannot be read or kept, one line: an alarm. Absent: it can, or none was wanted. */
  readonly trouble?: string
}

export const NOTHING_REMEMBERED: Remembered = { servers: [], seenEmpty: [], wiped: [], unreadDisks: [] }

/** Keeps it between runs, for each cluster. A port. */
export type SeenEmptyStorage = ClusterStore<Remembered>

/** What is kept about a cluster. A memory that cannot be read is not the same as none: a broker that was stopped with emptied disks may be in it. */
export async function recall(memory: SeenEmptyStorage | null, clusterId: string): Promise<Remembered> {
  return memory === null
    ? NOTHING_REMEMBERED
    : memory.load(clusterId).catch((error: unknown) => ({ ...NOTHING_REMEMBERED, trouble: unreadable(error) }))
}

/** With the replicas that the controllers know to be emptied. */
export function withReplacedDisks(
  remembered: Remembered,
  snapshot: Parameters<typeof emptiedByReplacement>[0],
): Remembered {
  const added = emptiedByReplacement(snapshot, remembered.seenEmpty, remembered.declarations)
  return added.length === 0 ? remembered : { ...remembered, seenEmpty: [...remembered.seenEmpty, ...added] }
}

/** With the wipes that the incident record has shown, and without those of partitions that it knows to be `unwritten`. */
export function withWipes(
  remembered: Remembered,
  shown: readonly WipedPartition[],
  unwritten: ReadonlySet<string>,
): Remembered {
  const kept = remembered.wiped.filter((one) => furthestHeld(one) > 0 || !unwritten.has(partitionName(one)))
  if (shown.length === 0 && kept.length === remembered.wiped.length) return remembered
  const epochs = new Map(shown.map((one) => [partitionName(one), one.leaderEpoch]))
  return { ...remembered, seenEmpty: withLossKnown(remembered.seenEmpty, epochs), wiped: [...kept, ...shown] }
}

/** Whether there is anything to keep. */
export function isNothing({ seenEmpty, wiped, unreadDisks, declarations = [] }: Omit<Remembered, 'servers'>): boolean {
  return seenEmpty.length + wiped.length + unreadDisks.length + declarations.length === 0
}

function unreadable(error: unknown): string {
  return `What was seen of this cluster before cannot be read: ${errorText(error)}. A broker that was stopped with emptied disks looks like any other then. NOW repair that file, or move it away if you know which disks are original. Start no broker before that.`
}

function notKept(error: unknown): string {
  return `What is seen of emptied disks cannot be kept: ${errorText(error)}. Once their broker is stopped nothing shows them any more. NOW write down what this says, and set KAFKA_RECOVERY_HOME to a folder that can be written. Start no broker before that.`
}

/**
 * What is to be remembered, with the memory brought up to date: it is read before, since other runs write it, too. `last`: what
 * this run has seen; it counts as well, since the memory may be one that cannot be read or kept (a full disk).
 */
export async function remember(
  memory: SeenEmptyStorage | null,
  last: Remembered,
  shown: ShownEmpty,
  snapshot: Pick<ClusterSnapshot, 'clusterId' | 'partitions' | 'topicConfigs' | 'readAt' | 'brokers' | 'controllers'>,
  logs: LogsOfReading,
): Promise<Remembered> {
  const unsaved = (now: Remembered, trouble?: string): Remembered =>
    isNothing(now) && trouble === undefined
      ? now
      : { ...now, unsaved: true, ...(trouble === undefined ? {} : { trouble }) }
  const declared = last.declarations === undefined ? {} : { declarations: last.declarations }
  const withoutFile = (): Remembered =>
    withReading({ ...NOTHING_REMEMBERED, ...declared }, last, true, shown, snapshot, logs)
  if (memory === null) return unsaved(withoutFile())
  let now = null as Remembered | null
  try {
    await memory.update(snapshot.clusterId, (kept) => {
      now = withReading(kept, last, last.unsaved === true, shown, snapshot, logs)
      const same = sameRemembered(kept, now) && (isNothing(now) || kept.servers.join() === now.servers.join())
      return same ? kept : now
    })
    return now ?? NOTHING_REMEMBERED
  } catch (error) {
    if (now !== null) return unsaved(now, notKept(error))
    const seen = withoutFile()
    return isNothing(seen) ? { ...seen, trouble: unreadable(error) } : unsaved(seen, unreadable(error))
  }
}

/**
 * The stored value with one reading added. `notInFile`: the findings in `last` were never stored. Otherwise those
 * that the file lacks were acknowledged by another run, and must not come back.
 */
function withReading(
  kept: Remembered,
  last: Remembered,
  notInFile: boolean,
  shown: ShownEmpty,
  snapshot: Parameters<typeof remember>[3],
  logs: LogsOfReading,
): Remembered {
  // What was kept is the newer of the two.
  const before = [...last.seenEmpty, ...kept.seenEmpty]
  const { seenEmpty, wiped: fresh } = seenEmptyNow(before, shown, snapshot, logs, snapshot.readAt)
  const wiped = stillThere([...(notInFile ? last.wiped : []), ...kept.wiped, ...fresh], snapshot)
  const unreadDisks = stillUnread(
    notInFile ? withNewer(last.unreadDisks, kept.unreadDisks) : kept.unreadDisks,
    snapshot,
  )
  const now = { ...kept, seenEmpty, wiped, unreadDisks }
  if (isNothing(now)) return NOTHING_REMEMBERED
  const addresses = snapshot.brokers.flatMap(({ host, port }) => (host && port !== null ? [`${host}:${port}`] : []))
  return { ...now, servers: [...new Set([...kept.servers, ...addresses])].sort() }
}

/** More than there are consequences of consequences. */
const MOST_ROUNDS = 4

/**
 * Looks and remembers until nothing is added: what is remembered of a directory may show another of its logs to be emptied, which is to be remembered,
 * too. `look`: what shows with this in memory. @returns the last of both
 */
export async function rememberAll<Shown extends ShownEmpty>(
  memory: SeenEmptyStorage | null,
  before: Remembered,
  look: (remembered: Remembered) => Shown | Promise<Shown>,
  logsOf: (shown: Shown) => LogsOfReading,
  snapshot: Parameters<typeof remember>[3],
): Promise<{ readonly remembered: Remembered; readonly shown: Shown }> {
  let remembered = withReplacedDisks(before, snapshot)

  let shown = await look(remembered)
  for (let round = 0; round < MOST_ROUNDS; round += 1) {
    const last = remembered
    remembered = await remember(memory, last, shown, snapshot, logsOf(shown))
    if (sameRemembered(last, remembered)) break
    shown = await look(remembered)
  }
  return { remembered, shown }
}

function sameRemembered(a: Remembered, b: Remembered): boolean {
  return (
    sameSeen(a.seenEmpty, b.seenEmpty) &&
    a.wiped.length === b.wiped.length &&
    sameDisks(a.unreadDisks, b.unreadDisks) &&
    isDeepStrictEqual(a.declarations ?? [], b.declarations ?? []) &&
    a.trouble === b.trouble
  )
}

/** Each once; not those that were deleted since, or created again. */
function stillThere(
  wiped: readonly WipedPartition[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
): WipedPartition[] {
  if (wiped.length === 0) return []
  const byName = new Map(wiped.map((one) => [partitionName(one), one]))
  return partitions.flatMap((state) => {
    const one = byName.get(partitionName(state))
    return one !== undefined && sameTopic(one, state.topicId) ? [one] : []
  })
}

/** Forgets the wiped partitions of which an operator said that they are known. @returns which those were */
export async function acknowledgeWiped(
  memory: SeenEmptyStorage,
  clusterId: string,
): Promise<readonly WipedPartition[]> {
  let known: readonly WipedPartition[] = []
  await memory.update(clusterId, (kept) => {
    known = kept.wiped
    return known.length === 0 ? kept : { ...kept, wiped: [] }
  })
  return known
}

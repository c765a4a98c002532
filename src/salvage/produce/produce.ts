import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { lockFolder } from '../../lib/files/folder-lock.js'
import type { ProcessTable } from '../../lib/files/process-table.js'
import { Pace } from '../../lib/pace.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { cannotBegin } from '../folder/folder-error.js'
import type { Finding } from './findings.js'
import { addLeftOut, type LeftOut, nothingLeftOut } from './findings.js'
import type { HistoryFolder } from './history-folders.js'
import { type Entry, JournalWriter, ProducedBefore } from './produce-journal.js'
import { PartitionProducer, type ProducedPartition } from './produce-partition.js'
import type { ProducePlan } from './produce-plan.js'
import { lanes, savedAmount, sharedReads } from './side-by-side.js'
import { type ClusterToProduce, ProduceError } from './target.js'

export interface ProduceOptions {
  /** The timeout of each request. */
  readonly requestTimeoutMs: number
  readonly stop: AbortSignal
  /** Gets the number of records of each stored batch, and 0 when a partition begins to send. */
  readonly onStored: (records: number) => void
}

export interface ProduceReport {
  /** The results, sorted by topic and partition. */
  readonly partitions: readonly ProducedPartition[]
  /** The number of records that this run and earlier ones have stored. */
  readonly records: number
  /** How many of `records` other runs have stored. */
  readonly byEarlierRuns: number
  readonly leftOut: Readonly<LeftOut>
  readonly durationMs: number
}

/**
 * Runs a planned replay. If it is interrupted at any point, the next run continues after the records that were stored.
 * @throws RefusedError if another process uses the folder, and SalvageFolderError or InputFileError if the folder
 * cannot be written. Nothing has been sent in these cases.
 */
export async function produceSaved(
  cluster: ClusterToProduce,
  { folders, routes, choice }: ProducePlan,
  { clock, processes }: { readonly clock: Clock; readonly processes: ProcessTable },
  { requestTimeoutMs: timeoutMs, stop, onStored }: ProduceOptions,
): Promise<ProduceReport> {
  const startedMs = clock.monotonicMs()
  const releases: (() => Promise<void>)[] = []
  const writers = new Map<HistoryFolder, JournalWriter>()
  try {
    for (const folder of folders) {
      const path = folder.salvage.folder
      try {
        releases.push(await lockFolder(path, processes))
        const { nextSeq } = await ProducedBefore.read(path)
        if (nextSeq !== folder.journal.nextSeq) {
          throw new RefusedError('running', `${path}: another run has produced of it since: run it again`)
        }
        if (folder.isNamed) writers.set(folder, await JournalWriter.open(path, nextSeq))
      } catch (error) {
        // A folder that was not named may be read-only. No run can produce from it then, so it needs no lock.
        if (folder.isNamed || error instanceof RefusedError) throw cannotBegin(path, error, 'nothing was sent')
      }
    }
    // Each named folder gets the entries of its partitions, so that it can later be produced without the others.
    const journal = async (entry: Entry): Promise<void> => {
      for (const [folder, writer] of writers) if (folder.partitions.has(entry.route.from)) await writer.append(entry)
    }
    // A killed run may have overwritten a newer value in a compacted topic, which now exists only in the preview's
    // memory. Journal it at once, before the partition has to wait for its turn.
    await Promise.all(
      routes.map(({ route, history }) =>
        history?.races.journalTo((facts) => journal({ type: 'followed', route, ...facts })),
      ),
    ).catch((error: unknown) => {
      throw new ProduceError(errorText(error))
    })
    const pace = new Pace(clock, choice.replayRate || null, () => stop.aborted)
    const options = { clock, pace, startedMs, timeoutMs, journal, stop, onStored }
    const [reads, inLane] = [sharedReads(cluster, timeoutMs), lanes()]
    const producing = routes.map((route) => {
      // A compacted partition is treated as a large one, of which few run at once and share their reads. That shortens
      // the time between checking a key and sending its old value, in which the application could write the key.
      const hasKeys = route.isOwnTopic && route.limits?.isCompacted === true
      const bytes = hasKeys ? Number.POSITIVE_INFINITY : savedAmount('bytes', route.saved, folders)
      return inLane(bytes, () => new PartitionProducer(reads, route, options).run())
    })
    const partitions = await Promise.all(producing)
    const leftOut = nothingLeftOut()
    for (const one of partitions) addLeftOut(leftOut, one.leftOut)
    const records = partitions.reduce((sum, one) => sum + one.records, 0)
    const byEarlierRuns = partitions.reduce((sum, one) => sum + one.byEarlierRuns, 0)
    return { partitions, records, byEarlierRuns, leftOut, durationMs: Math.round(clock.monotonicMs() - startedMs) }
  } finally {
    await Promise.allSettled([...writers.values()].map((writer) => writer.close()))
    for (const release of releases) await release()
  }
}

/** The findings of a run, or of its preview, including those of partitions that an earlier run has finished. */
export function findingsIn({ routes, finished }: ProducePlan, report?: ProduceReport): (TopicPartition & Finding)[] {
  const current = report?.partitions.map(({ from, findings }) => ({ saved: from, findings })) ?? routes
  return [...current, ...finished].flatMap(({ saved: { topic, partition }, findings }) =>
    findings.map((found) => ({ topic, partition, ...found })),
  )
}

import type { Disks } from '../../hosts/disks.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'
import { bytesText } from '../../lib/text/bytes.js'
import { errorText } from '../../lib/text/error-text.js'
import { type CopyContext, stagedPath, UnfinishedExchange } from './exchange.js'
import { type HeldDirs, stagingFoldersIn } from './held-dirs.js'
import { keptPath } from './journal.js'
import { fileSystemOf, shareFileSystem } from './kept-log.js'
import { machineOf } from './owned-files.js'
import type { TargetFolder } from './replica-folder.js'
import {
  type CopyCheck,
  type CopyOptions,
  type PartitionCheck,
  PartitionRefusal,
  type PartitionResult,
  type Space,
} from './request.js'

/**
 * What a copy of logs between brokers, or its undo, does for one partition. It writes `bytes` into the target's log
 * directory, and moves the log that was there (the displaced log) out.
 */
export interface PartitionWork {
  readonly target: TargetFolder
  readonly bytes: number
  readonly displacedBytes: number
  /** Where the displaced log goes. A killed run may have left a part of it there. */
  readonly keptAt?: string
  /** The part of `displacedBytes` that leaves its file system. */
  readonly leavingBytes?: number
  /** The folder beside the log directory that keeps the log, unless the copy's own folder does. */
  readonly keptIn?: string | undefined
  readonly perform: (context: CopyContext) => Promise<void>
}

/** Where the target's log is preserved, and how many bytes that moves. */
export type Preservation = Required<Omit<PartitionWork, 'bytes' | 'perform'>>

export async function planPreservation(
  target: TargetFolder,
  folder: string,
  entry: TopicPartition & Pick<PartitionWork, 'keptIn'>,
  which: 'displaced' | 'copied',
): Promise<Preservation> {
  const { keptIn } = entry
  const keptAt = keptPath(keptIn ?? folder, entry, which)
  const leavingBytes = (await shareFileSystem(target.dir.files, target.path, keptAt)) ? 0 : target.bytes
  return { target, displacedBytes: target.bytes, keptAt, keptIn, leavingBytes }
}

/** The plan for one partition. `work` is null if the partition is refused. */
export type Job = PartitionCheck & { readonly work: PartitionWork | null }

/** Bytes that stay free for checkpoints, the journal and directory entries. */
const RESERVE_BYTES = 1024 * 1024
/** Kafka rebuilds indexes of 20 bytes for each 4,096 bytes of a segment, by default. */
const INDEX_OVERHEAD_FACTOR = 1.005

/** Plans one partition after the other; a refusal or a file error concerns that partition alone. */
export async function planJobs<T extends TopicPartition>(
  partitions: readonly T[],
  plan: (partition: T) => Promise<PartitionWork>,
): Promise<Job[]> {
  const jobs: Job[] = []
  for (const wanted of partitions) {
    const { topic, partition } = wanted
    try {
      const work = await plan(wanted)
      jobs.push({ topic, partition, refusal: null, bytes: work.bytes, displacedBytes: work.displacedBytes, work })
    } catch (error) {
      jobs.push({ topic, partition, refusal: reasonOf(error), bytes: 0, displacedBytes: 0, work: null })
    }
  }
  return jobs
}

/** Describes a refusal or a system error, and rethrows any other error. */
function reasonOf(error: unknown): string {
  if (error instanceof PartitionRefusal || (error instanceof Error && 'code' in error)) return errorText(error)
  throw error
}

/** Totals the jobs for the preview. @throws RefusedError if a file system has too little space */
export async function checkJobs(
  disks: Disks,
  jobs: readonly Job[],
  folder: string,
): Promise<Omit<CopyCheck, 'clusterId' | 'target' | 'isHeld'>> {
  const space = await spaceFor(disks, jobs, folder)
  for (const { path, neededBytes, freeBytes } of space) {
    if (neededBytes <= freeBytes) continue
    const sizes = `${bytesText(freeBytes)} free, and ${bytesText(neededBytes)} are needed`
    throw new RefusedError('step', `The file system of ${path} has ${sizes}. Free space first, but delete no segment.`)
  }
  return {
    bytes: jobs.reduce((sum, { bytes }) => sum + bytes, 0),
    displacedBytes: jobs.reduce((sum, { displacedBytes }) => sum + displacedBytes, 0),
    writtenBytes: jobs.reduce((sum, { work }) => sum + bytesWrittenBy(work), 0),
    keptIn: [...new Set(jobs.flatMap(({ work }) => work?.keptIn ?? []))],
    space,
    partitions: jobs.map(({ work: _, ...check }) => check),
  }
}

function bytesWrittenBy(work: PartitionWork | null): number {
  return (work?.bytes ?? 0) + (work?.leavingBytes ?? 0)
}

/**
 * Computes the peak disk use on each file system. The old and the new log both take space in the log directory until
 * the exchange. Files that a killed run left behind count as free space, because this run removes them.
 */
async function spaceFor(disks: Disks, jobs: readonly Job[], folder: string): Promise<Space[]> {
  const systems = new Map<string, { path: string; freeBytes: number; used: number; peak: number }>()
  const use = async (path: string, bytes: number) => {
    const { id, existing } = await fileSystemOf(disks, path)
    const system = systems.get(id) ?? { path, freeBytes: (await disks.space(existing)).freeBytes, used: 0, peak: 0 }
    system.used += bytes
    system.peak = Math.max(system.peak, system.used)
    systems.set(id, system)
    return system
  }
  const allocatedIn = (path: string): Promise<number> => machineOf(disks, path).allocatedIn(path)
  for (const { work } of jobs) {
    if (work === null) continue
    const { target, keptAt, leavingBytes = 0 } = work
    await use(target.dir.path, Math.ceil(work.bytes * INDEX_OVERHEAD_FACTOR))
    await use(folder, keptAt === undefined || leavingBytes === 0 ? 0 : leavingBytes - (await allocatedIn(keptAt)))
    await use(target.dir.path, -leavingBytes)
  }
  for (const dir of new Set(jobs.flatMap(({ work }) => work?.target.dir.path ?? []))) {
    const system = await use(dir, 0)
    for (const staging of await stagingFoldersIn(disks, dir)) system.freeBytes += await allocatedIn(staging)
  }
  return [...systems.values()].map(({ path, freeBytes, peak }) => ({
    path,
    neededBytes: peak + RESERVE_BYTES,
    freeBytes,
  }))
}

/** Performs the jobs in order, until it is stopped or an exchange stays unfinished. */
export async function runJobs<Done extends string>(
  jobs: readonly Job[],
  done: Done,
  held: HeldDirs & { readonly folder: string },
  { stop, onProgress, now = () => new Date() }: CopyOptions,
): Promise<PartitionResult<Done>[]> {
  const totalBytes = jobs.reduce((sum, { work }) => sum + bytesWrittenBy(work), 0)
  const results: PartitionResult<Done>[] = []
  let doneBytes = 0
  for (const { topic, partition, refusal, work } of jobs) {
    if (work === null) results.push({ topic, partition, outcome: 'refused', reason: refusal ?? '' })
    else if (stop?.aborted || results.some(({ outcome }) => outcome === 'unfinished')) {
      results.push({ topic, partition, outcome: 'notReached' })
    } else {
      const end = doneBytes + bytesWrittenBy(work)
      const advance = (bytes: number): void => {
        doneBytes = Math.min(end, doneBytes + bytes)
        onProgress?.(Math.floor(doneBytes), totalBytes)
        stop?.throwIfAborted()
      }
      const context = { ...held, now, advance }
      try {
        await work.perform(context)
        results.push({ topic, partition, outcome: done })
      } catch (error) {
        if (error instanceof UnfinishedExchange) {
          results.push({ topic, partition, outcome: 'unfinished', reason: error.message })
        } else if (stop?.aborted && error === stop.reason) {
          results.push({ topic, partition, outcome: 'notReached' })
          continue
        } else results.push({ topic, partition, outcome: 'refused', reason: reasonOf(error) })
      }
      // If this fails, the next partition is refused, because its staged folder exists.
      const staged = stagedPath(context, work.target)
      await machineOf(held.disks, staged)
        .remove(staged)
        .catch(() => {})
      doneBytes = end
      onProgress?.(doneBytes, totalBytes)
    }
  }
  return results
}

import { lstat, readdir, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'
import { bytesText } from '../../lib/text/bytes.js'
import { errorText } from '../../lib/text/error-text.js'
import { existingPart } from './broker-dirs.js'
import { stagedPath, UnfinishedExchange, type Workplace } from './exchange.js'
import { type ScratchOf, stagingIn } from './held-dirs.js'
import { BLOCK_BYTES, type TargetFolder } from './replica-folder.js'
import {
  type CopyCheck,
  type CopyOptions,
  type PartitionCheck,
  PartitionRefusal,
  type PartitionResult,
  type Space,
} from './request.js'

/** What a copy or an undo does for one partition. */
export interface Work {
  readonly target: TargetFolder
  readonly bytes: number
  readonly displacedBytes: number
  /** Where the displaced log goes. A killed run may have left a part of it there. */
  readonly keptAt?: string
  readonly perform: (place: Workplace) => Promise<void>
}

/** `work` is null for a refused partition. */
export type Job = PartitionCheck & { readonly work: Work | null }

/** Left free for checkpoints, the journal and directory entries. */
const RESERVE_BYTES = 1024 * 1024
/** Kafka rebuilds indexes of 20 bytes for each 4,096 bytes of a segment, by default. */
const WITH_INDEXES = 1.005

/** Plans one partition after the other; a refusal or a file error concerns that partition alone. */
export async function planJobs<T extends TopicPartition>(
  partitions: readonly T[],
  plan: (partition: T) => Promise<Work>,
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

/** @throws what is neither a refusal nor the system's error */
function reasonOf(error: unknown): string {
  if (error instanceof PartitionRefusal || (error instanceof Error && 'code' in error)) return errorText(error)
  throw error
}

/** @throws RefusedError for too little space */
export async function checkJobs(
  jobs: readonly Job[],
  folder: string,
): Promise<Omit<CopyCheck, 'clusterId' | 'target'>> {
  const space = await spaceFor(jobs, folder)
  for (const { path, neededBytes, freeBytes } of space) {
    if (neededBytes <= freeBytes) continue
    const sizes = `${bytesText(freeBytes)} free, and ${bytesText(neededBytes)} are needed`
    throw new RefusedError('step', `The file system of ${path} has ${sizes}. Free space first.`)
  }
  return {
    bytes: jobs.reduce((sum, { bytes }) => sum + bytes, 0),
    displacedBytes: jobs.reduce((sum, { displacedBytes }) => sum + displacedBytes, 0),
    space,
    partitions: jobs.map(({ work: _, ...check }) => check),
  }
}

/** The peak use of each file system, less what a killed run left. A displaced log leaves its log directory only after the exchange. */
async function spaceFor(jobs: readonly Job[], folder: string): Promise<Space[]> {
  const systems = new Map<number, { path: string; freeBytes: number; used: number; peak: number }>()
  const use = async (path: string, bytes: number): Promise<void> => {
    const existing = await existingPart(path)
    const [{ dev }, { bavail, bsize }] = [await stat(existing), await statfs(existing)]
    const system = systems.get(dev) ?? { path, freeBytes: bavail * bsize, used: 0, peak: 0 }
    system.used += bytes
    system.peak = Math.max(system.peak, system.used)
    systems.set(dev, system)
  }
  for (const { work } of jobs) {
    if (work === null) continue
    await use(work.target.dir.path, Math.ceil(work.bytes * WITH_INDEXES))
    await use(folder, work.displacedBytes - (work.keptAt === undefined ? 0 : await allocatedIn(work.keptAt)))
    await use(work.target.dir.path, -work.displacedBytes)
  }
  for (const dir of new Set(jobs.flatMap(({ work }) => work?.target.dir.path ?? []))) {
    const system = systems.get((await stat(dir)).dev)
    if (system !== undefined) for (const staging of await stagingIn(dir)) system.freeBytes += await allocatedIn(staging)
  }
  return [...systems.values()].map(({ path, freeBytes, peak }) => ({
    path,
    neededBytes: peak + RESERVE_BYTES,
    freeBytes,
  }))
}

/** The disk space of all that is below a folder; 0 if there is none. Bytes. */
async function allocatedIn(folder: string): Promise<number> {
  const names = await readdir(folder, { recursive: true }).catch(() => [])
  const found = await Promise.all(names.map((name) => lstat(join(folder, name)).catch(() => null)))
  return found.reduce((sum, entry) => sum + (entry?.blocks ?? 0) * BLOCK_BYTES, 0)
}

/** Performs the jobs in order, until it is stopped or an exchange stays unfinished. */
export async function runJobs<Done extends string>(
  jobs: readonly Job[],
  done: Done,
  { folder, scratchOf }: { readonly folder: string; readonly scratchOf: ScratchOf },
  { stop, onProgress, now = () => new Date() }: CopyOptions,
): Promise<PartitionResult<Done>[]> {
  const totalBytes = jobs.reduce((sum, { bytes, displacedBytes }) => sum + bytes + displacedBytes, 0)
  const results: PartitionResult<Done>[] = []
  let doneBytes = 0
  for (const { topic, partition, refusal, work } of jobs) {
    if (work === null) results.push({ topic, partition, outcome: 'refused', reason: refusal ?? '' })
    else if (stop?.aborted || results.some(({ outcome }) => outcome === 'unfinished')) {
      results.push({ topic, partition, outcome: 'notReached' })
    } else {
      const end = doneBytes + work.bytes + work.displacedBytes
      const advance = (bytes: number): void => {
        doneBytes = Math.min(end, doneBytes + bytes)
        onProgress?.(doneBytes, totalBytes)
        stop?.throwIfAborted()
      }
      const place = { folder, scratchOf, now, advance }
      try {
        await work.perform(place)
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
      await rm(stagedPath(place, work.target), { recursive: true, force: true }).catch(() => {})
      doneBytes = end
      onProgress?.(doneBytes, totalBytes)
    }
  }
  return results
}

import { rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { localFiles } from '../files/local-files.js'
import { checkpointText, readOffsetCheckpoint } from '../log-dir/checkpoints.js'
import { ownershipIn, textFile, writeVerified } from './owned-files.js'
import { PartitionRefusal } from './request.js'

const FILES = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  cleanedTo: 'cleaner-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
} as const

type Kind = keyof typeof FILES
const KINDS = Object.keys(FILES) as Kind[]

/** A partition's entries in the four checkpoints of a log directory. Null: no entry, which Kafka reads as 0. */
export type Offsets = Readonly<Record<Kind, number | null>>

/** @param name the partitionName */
export async function readOffsets(dir: string, name: string): Promise<Offsets> {
  const offsets: [Kind, number | null][] = []
  for (const kind of KINDS) {
    offsets.push([kind, (await readOffsetCheckpoint(localFiles, join(dir, FILES[kind]), () => {})).get(name) ?? null])
  }
  return Object.fromEntries(offsets) as Offsets
}

/** Offsets that suit both logs. One that is too low costs Kafka work; one that is too high skips or deletes records. */
export function lowerOf(first: Offsets, second: Offsets): Offsets {
  const lower = (a: number | null, b: number | null): number | null =>
    a === null || b === null ? null : Math.min(a, b)
  return Object.fromEntries(KINDS.map((kind) => [kind, lower(first[kind], second[kind])])) as Offsets
}

/**
 * Sets one partition's entries. Each file that changes is replaced atomically.
 * @param scratch a directory on the same file system
 */
export async function writeOffsets(dir: string, name: string, offsets: Offsets, scratch: string): Promise<void> {
  for (const kind of KINDS) {
    const path = join(dir, FILES[kind])
    const entries = new Map(
      await readOffsetCheckpoint(localFiles, path, () => {
        throw new PartitionRefusal(`${path} is damaged or unreadable`)
      }),
    )
    const offset = offsets[kind]
    if ((entries.get(name) ?? null) === offset) continue
    if (offset === null) entries.delete(name)
    else entries.set(name, offset)
    const lines = [...entries].map(([partition, value]) => `${partition.replace(/-(?=\d+$)/, ' ')} ${value}`)
    const written = join(scratch, FILES[kind])
    await rm(written, { force: true })
    await writeVerified(
      textFile(FILES[kind], checkpointText(lines)),
      written,
      await stat(path).catch(() => ownershipIn(dir)),
    )
    await rename(written, path)
  }
  await syncFolder(dir)
}

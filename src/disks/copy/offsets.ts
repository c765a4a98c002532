import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Files, unusable } from '../../hosts/files.js'
import { checkpointText, readOffsetCheckpoint } from '../log-dir/checkpoints.js'
import { ownershipIn } from '../log-dir/entries.js'
import { machineOf, writeText } from './owned-files.js'
import { PartitionRefusal } from './request.js'

const CHECKPOINT_FILES = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  cleanedTo: 'cleaner-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
} as const

type Kind = keyof typeof CHECKPOINT_FILES
const KINDS = Object.keys(CHECKPOINT_FILES) as Kind[]

/**
 * A partition's entries in the four checkpoints of a log directory. A missing entry is null, and Kafka reads it as 0.
 */
export type CheckpointOffsets = Readonly<Record<Kind, number | null>>

/** Reads the checkpoint entries of a partition. @param name such as `orders-0` */
export async function readOffsets(files: Files, dir: string, name: string): Promise<CheckpointOffsets> {
  const offsets: [Kind, number | null][] = []
  for (const kind of KINDS) {
    offsets.push([
      kind,
      (await readOffsetCheckpoint(files, join(dir, CHECKPOINT_FILES[kind]), () => {})).get(name) ?? null,
    ])
  }
  return Object.fromEntries(offsets) as CheckpointOffsets
}

/**
 * Returns checkpoints that are safe for both logs. An offset that is too low only costs Kafka work, while one that is
 * too high makes it skip or delete records.
 */
export function lowerCheckpoints(first: CheckpointOffsets, second: CheckpointOffsets): CheckpointOffsets {
  const lower = (a: number | null, b: number | null): number | null =>
    a === null || b === null ? null : Math.min(a, b)
  return Object.fromEntries(KINDS.map((kind) => [kind, lower(first[kind], second[kind])])) as CheckpointOffsets
}

/**
 * Sets one partition's entries. Each file that changes is replaced atomically.
 * @param scratch a directory on the same file system
 */
export async function writeOffsets(
  disks: Disks,
  dir: string,
  name: string,
  offsets: CheckpointOffsets,
  scratch: string,
): Promise<void> {
  const machine = machineOf(disks, dir)
  for (const kind of KINDS) {
    const path = join(dir, CHECKPOINT_FILES[kind])
    const entries = new Map(
      await readOffsetCheckpoint(disks, path, () => {
        throw new PartitionRefusal(`${path} is damaged or unreadable`)
      }),
    )
    const offset = offsets[kind]
    if ((entries.get(name) ?? null) === offset) continue
    if (offset === null) entries.delete(name)
    else entries.set(name, offset)
    const lines = [...entries].map(([partition, value]) => `${partition.replace(/-(?=\d+$)/, ' ')} ${value}`)
    const written = join(scratch, CHECKPOINT_FILES[kind])
    await machine.remove(written)
    const owner = (await disks.stat(path).catch(unusable)) ?? (await ownershipIn(disks, dir))
    await writeText({ disks, owner }, written, checkpointText(lines))
    await machine.rename(written, path)
  }
  await machine.sync(dir)
}

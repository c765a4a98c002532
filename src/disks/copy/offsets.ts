import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Files, unusable } from '../../hosts/files.js'
import { checkpointText, readOffsetCheckpoint } from '../log-dir/checkpoints.js'
import { ownershipIn } from '../log-dir/entries.js'
import { machineOf, writeText } from './owned-files.js'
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
export async function readOffsets(files: Files, dir: string, name: string): Promise<Offsets> {
  const offsets: [Kind, number | null][] = []
  for (const kind of KINDS) {
    offsets.push([kind, (await readOffsetCheckpoint(files, join(dir, FILES[kind]), () => {})).get(name) ?? null])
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
export async function writeOffsets(
  disks: Disks,
  dir: string,
  name: string,
  offsets: Offsets,
  scratch: string,
): Promise<void> {
  const machine = machineOf(disks, dir)
  for (const kind of KINDS) {
    const path = join(dir, FILES[kind])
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
    const written = join(scratch, FILES[kind])
    await machine.remove(written)
    const owner = (await disks.stat(path).catch(unusable)) ?? (await ownershipIn(disks, dir))
    await writeText({ disks, owner }, written, checkpointText(lines))
    await machine.rename(written, path)
  }
  await machine.sync(dir)
}

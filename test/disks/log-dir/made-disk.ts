import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type OpenOptions, openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import type { ElectedPartition } from '../../../src/election/files/report-file.js'
import { type DiskReadOptions, findRecordsOnlyOnDisk } from '../../../src/salvage/from-disk/lost-on-disk.js'
import { checkReplicas } from '../../../src/salvage/from-disk/saved-replicas.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { salvageFolder, savedValues, take } from '../../salvage/take/salvage-bench.js'

/** Contents by path. Null leaves a file out. */
export type DiskFiles = Record<string, string | Buffer | null>

/** A log directory with these files, removed after the test. */
export function madeDisk(files: DiskFiles, broker = 1, suffix = '-disk'): string {
  const disk = salvageFolder() + suffix
  const all: DiskFiles = { 'meta.properties': `cluster.id=played\nnode.id=${broker}\n`, ...files }
  for (const [name, content] of Object.entries(all)) {
    mkdirSync(dirname(join(disk, name)), { recursive: true })
    if (content !== null) writeFileSync(join(disk, name), content)
  }
  return disk
}

export const fileAt = (offset: number, suffix = '.log', folder = 't-0') =>
  `${folder}/${String(offset).padStart(20, '0')}${suffix}`
export const checkpoint = (...lines: string[]) => `0\n${lines.length}\n${lines.join('\n')}\n`
/** `end` is exclusive. */
export const offsets = (from: number, end: number) => Array.from({ length: end - from }, (_, index) => from + index)

/** Partition t-0, whose elected leader has epoch 5 up to `logEndOffset`. */
export function electedAt(logEndOffset: number, logStartOffset = 0): ElectedPartition {
  const epochs = [{ epoch: 5, startOffset: logStartOffset }]
  const leaderLog = { topicId: 'AAAA', logStartOffset, logEndOffset, epochs, epochCoverage: 'whole' } as const
  return { topic: 't', partition: 0, leader: 9, leaderLog }
}

/** Saves from disks, and returns the result for any partition. Records are known by the offset in their value. */
export async function takeDisks(
  disks: readonly string[],
  elected: readonly ElectedPartition[],
  folder = salvageFolder(),
  { disks: files, ...reading }: DiskReadOptions & OpenOptions = {},
) {
  const lost = await findRecordsOnlyOnDisk(
    await openLogDirs(disks, files && { disks: files }),
    { clusterId: 'played', elected },
    undefined,
    reading,
  )
  const { report } = await take(lost.disk, lost.plan, folder)
  const [manifest, values] = [await readManifest(folder), await savedValues(folder)]
  const saved = (await checkReplicas(lost, manifest.missing)).filter(({ isSaved }) => isSaved)
  return (partition = 0) => ({
    saved: (values.get(partition) ?? []).map((value) => Number(value.split('-')[1])).sort((a, b) => a - b),
    missing: manifest.missing
      .filter((hole) => hole.partition === partition)
      .flatMap(({ ranges }) => ranges.flatMap(({ from, to }) => offsets(from, to + 1))),
    incomplete: report.partitions.find((taken) => taken.partition === partition)?.incomplete,
    savedBrokers: saved.filter((replica) => replica.elected.partition === partition).map(({ broker }) => broker),
    warnings: lost.warnings,
  })
}

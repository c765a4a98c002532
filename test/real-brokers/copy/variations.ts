import { appendFileSync, cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { segmentName } from '../../disks/copy/disks.js'
import type { Settings } from '../harness/server-properties.js'

/** The partition's folders on the dead and on the stopped broker, and the dead broker's log directories. */
interface Folders {
  readonly source: string
  readonly target: string
  readonly sourceDirs: readonly string[]
  readonly targetDirs: readonly string[]
}

export interface Variation {
  readonly config?: Settings
  /** DeleteRecords on the last leader, which only the source sees. */
  readonly logStart?: number
  readonly spoil?: (folders: Folders) => void
}

const EPOCHS = 'leader-epoch-checkpoint'
const FIRST = segmentName(0)
/** A new segment for nearly each batch. */
const ROLLING = { 'segment.ms': '1' }

const filesOf = (folder: string, suffix: string) =>
  readdirSync(folder)
    .filter((name) => name.endsWith(suffix))
    .sort()
    .map((name) => join(folder, name))

function without(suffix: string): (folders: Folders) => void {
  return ({ source }) => {
    const files = filesOf(source, suffix)
    if (files.length === 0) throw new Error(`${source} has no ${suffix}`)
    for (const file of files) rmSync(file)
  }
}

/** These fail if the folder is copied by hand. Each has a control topic, `naive-NAME`. */
export const HARMFUL: Record<string, Variation> = {
  'no-metadata': { spoil: without('partition.metadata') },
  'no-epochs': { spoil: without(EPOCHS) },
  'survivors-epochs': { spoil: ({ source, target }) => cpSync(join(target, EPOCHS), join(source, EPOCHS)) },
  'no-txnindex': { spoil: without('.txnindex') },
}

/** By topic. Each must end as an exact copy. */
export const VARIATIONS: Record<string, Variation> = {
  whole: {},
  ...HARMFUL,
  'other-log-dir': {
    spoil({ source, target, sourceDirs, targetDirs }) {
      renameSync(source, join(sourceDirs[1 - targetDirs.indexOf(dirname(target))]!, basename(source)))
    },
  },
  'torn-tail': {
    spoil: ({ source }) => appendFileSync(join(source, FIRST), readFileSync(join(source, FIRST)).subarray(0, 70)),
  },
  'no-snapshots': { config: ROLLING, spoil: without('.snapshot') },
  'damaged-helpers': {
    config: ROLLING,
    spoil({ source }) {
      for (const file of ['index', '.snapshot', EPOCHS].flatMap((suffix) => filesOf(source, suffix))) {
        writeFileSync(file, 'damaged')
      }
    },
  },
  // A copy over the old files would leave this segment in the middle of the new one.
  'other-segments': {
    spoil({ target }) {
      const [first, second] = batchesIn(readFileSync(join(target, FIRST)))
      for (const file of filesOf(target, 'index')) rmSync(file)
      writeFileSync(join(target, FIRST), first!.bytes)
      writeFileSync(join(target, segmentName(second!.baseOffset)), second!.bytes)
    },
  },
  'cleaner-files': {
    config: ROLLING,
    spoil({ source }) {
      cpSync(join(source, FIRST), join(source, `${FIRST}.swap`))
      renameSync(join(source, FIRST), join(source, `${FIRST}.deleted`))
      writeFileSync(`${filesOf(source, '.log').at(-2)}.cleaned`, 'half')
    },
  },
  compacted: { config: { ...ROLLING, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' } },
  preallocated: { config: { preallocate: 'true', 'segment.bytes': '1048576' } },
  'open-transaction': {},
  'start-inside-batch': { logStart: 7 },
  // Beyond the end of the target's log, and between the two aborted records.
  'start-inside-transaction': { config: ROLLING, logStart: 11 },
  'start-at-end': { logStart: 17 },
  'higher-start-on-target': {
    spoil({ target }) {
      const file = join(dirname(target), 'log-start-offset-checkpoint')
      const lines = [...readFileSync(file, 'utf8').trim().split('\n').slice(2), 'higher-start-on-target 0 8']
      writeFileSync(file, `0\n${lines.length}\n${lines.join('\n')}\n`)
    },
  },
}

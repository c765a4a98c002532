import type { EpochStart } from '../../kafka/cluster/replica-log.js'
import { epochAt } from '../../kafka/replication/truncation.js'
import { type BatchHeader, type Extent, NO_EPOCH, type OffsetBounds } from './intact-batches.js'

/** Adjacent batches of one leader epoch. Every offset of a run is in a batch, or was removed by compaction. */
export interface Run extends Extent {
  readonly batches: number
}

/** What a segment's batches are checked against. */
export interface RunRules extends OffsetBounds {
  readonly fileBytes: number
  readonly isCompacted: boolean
  /** The entries of leader-epoch-checkpoint, or none if that file is unusable. */
  readonly epochs: readonly EpochStart[]
}

/** In a compacted log, only this many of the newest runs stay separate, so that memory does not grow with the gaps. */
const OPEN_RUNS = 16

/**
 * Groups the intact batches of a segment into ascending runs. Base offset and leader epoch are outside the CRC, so a
 * batch is left out when its neighbours or the epoch checkpoint contradict them.
 */
export class BatchRuns {
  /** Whether the batches themselves show that the segment was compacted. */
  showsCompaction = false
  private readonly runs: Run[] = []
  private current: Run | null = null

  constructor(private readonly rules: RunRules) {}

  add({ at, end, from, to, epoch, records }: BatchHeader): void {
    if (records <= to - from) this.showsCompaction = true
    const run = { at, end, from, to, epoch, batches: 1 }
    const { current } = this
    if (current !== null && isJoinable(current, run) && current.to + 1 === from) this.current = joined(current, run)
    else {
      if (current !== null) this.close(current)
      this.current = run
    }
  }

  finish(): readonly Run[] {
    if (this.current !== null) this.close(this.current)
    this.current = null
    const skips = this.runs.map((_, index) => this.skipsAround(index))
    // One wrong base offset cannot open a gap on both sides of its batch.
    if (skips.some((sides) => sides.length === 2 && !sides.includes(0))) this.showsCompaction = true
    if (this.rules.isCompacted || this.showsCompaction) return this.runs
    // Without compaction, a lone batch that fits no neighbour has a damaged base offset, unless `isAnchored` confirms
    // it.
    return this.runs.filter((run, index) => {
      const sides = skips[index] ?? []
      return run.batches > 1 || sides.length === 0 || sides.includes(0) || this.isAnchored(run)
    })
  }

  /** The offsets skipped between a run and each neighbour that it touches in the file. */
  private skipsAround(index: number): number[] {
    const before = this.runs[index - 1] ?? { end: 0, to: this.rules.baseOffset - 1 }
    const [run, after] = [this.runs[index], this.runs[index + 1]]
    if (run === undefined) return []
    return [
      ...(before.end === run.at ? [run.from - before.to - 1] : []),
      ...(after?.at === run.end ? [after.from - run.to - 1] : []),
    ]
  }

  private close(run: Run): void {
    // Only the first batch can have offset 0. In any other, zeros have overwritten the base offset.
    if (run.batches === 1 && run.from === 0 && run.at > 0) return
    const { epochs, fileBytes } = this.rules
    const isExplained = run.end === fileBytes && isLastEpochDropped(run, epochs)
    // Several batches that agree with each other outweigh the checkpoint.
    if (run.batches === 1 && !isExplained && !fitsEpochs({ ...run, to: run.from }, epochs)) return
    appendAscending(this.runs, run, (rival) => this.isAnchored(rival))
    const index = this.runs.length - OPEN_RUNS
    if (!this.rules.isCompacted || index < 0) return
    const [first, second] = [this.runs[index], this.runs[index + 1]]
    if (first === undefined || second === undefined || !isJoinable(first, second)) return
    this.runs.splice(index, 2, joined(first, second))
  }

  /** Whether a run begins the file at the segment's base offset, or plausibly ends it. That confirms its offsets. */
  private isAnchored({ at, end, from, to, batches }: Run): boolean {
    const { baseOffset, endOffset, fileBytes } = this.rules
    return (at === 0 && from === baseOffset) || (end === fileBytes && (to + 1 === endOffset || batches > 1))
  }
}

/**
 * Appends a run, and keeps offsets and leader epochs ascending. If the run contradicts earlier ones, one side has a
 * damaged header, and is dropped. A side that `isAnchored` confirms wins, and otherwise the side with more batches.
 *
 * Example: offsets 0-99 are followed by one batch that claims 5100-5109, and then by nine batches with 110-199. The
 * nine batches outnumber the one, so it is dropped.
 */
export function appendAscending(runs: Run[], run: Run, isAnchored: (run: Run) => boolean = () => false): void {
  const kept = runs.findLastIndex(({ to, epoch }) => to < run.from && epoch <= run.epoch) + 1
  const rivals = runs.slice(kept)
  const overlapping = rivals.filter(({ to }) => to >= run.from)
  if (overlapping.some(isAnchored)) return
  const lead = run.batches - rivals.reduce((sum, { batches }) => sum + batches, 0)
  // If the rivals' offsets are the wrong ones, their real offsets must fit before this run.
  const displaced = overlapping.reduce((sum, { from, to }) => sum + to - from + 1, 0)
  const leavesRoom = (runs[kept - 1]?.to ?? -1) + displaced < run.from
  const wins = (overlapping.length > 0 && isAnchored(run)) || lead > 0 || (lead === 0 && leavesRoom)
  if (wins) runs.splice(kept, rivals.length, run)
}

export function fitsEpochs({ from, to, epoch }: Extent, epochs: readonly EpochStart[]): boolean {
  return epoch === NO_EPOCH || [from, to].every((offset) => (epochAt(epochs, offset) ?? epoch) === epoch)
}

/**
 * Whether Kafka has dropped the epoch of a log's last run from its checkpoint, as it does with every epoch that is not
 * below a new leader's. Example: offset 1 has epoch 4, and controllers that were restored from a backup elect the broker
 * in epoch 3. The checkpoint then has epoch 0 from offset 0 on, and epoch 3 from offset 2 on.
 */
export function isLastEpochDropped({ to, epoch }: Extent, epochs: readonly EpochStart[]): boolean {
  const last = epochs.at(-1)
  // If the checkpoint has only one entry, DeleteRecords may have moved that entry to the log end instead.
  return epochs.length > 1 && last?.startOffset === to + 1 && last.epoch <= epoch
}

function isJoinable(first: Run, second: Run): boolean {
  return first.end === second.at && first.epoch === second.epoch
}

function joined({ at, from, epoch, batches }: Run, second: Run): Run {
  return { at, end: second.end, from, to: second.to, epoch, batches: batches + second.batches }
}

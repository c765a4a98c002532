import { chunks } from '../../lib/groups.js'
import { MalformedBatchError } from '../records/malformed-batch-error.js'
import { batchesIn } from '../records/read-batches.js'
import { PartitionMap } from './partition-map.js'
import type { EpochStretch } from './record-epoch-search.js'
import type { FetchedRecords, FetchLimits, WantedRecords } from './records.js'

/** The first partition of a response gets a whole batch, by default up to 1 MB. The others get what fits. */
const PARTITIONS_PER_REQUEST = 100
const BYTES_PER_PARTITION = 64 * 1024

/** The limits of one request for the leader epochs of batches. */
export function stretchLimits(timeoutMs: number): FetchLimits {
  return {
    maxBytes: PARTITIONS_PER_REQUEST * BYTES_PER_PARTITION,
    maxBytesPerPartition: BYTES_PER_PARTITION,
    timeoutMs,
  }
}

/**
 * Fetches a few batches from one offset of each log of a broker, to learn their leader epochs. Each batch gives one
 * stretch: its offsets and its epoch. `stretches` is empty unless the answer has records. A log that had no room in an
 * answer is left out, so the caller asks for it again.
 */
export async function* fetchStretches<Wanted extends WantedRecords>(
  wanted: readonly Wanted[],
  fetch: (some: readonly Wanted[]) => Promise<readonly FetchedRecords[]>,
): AsyncGenerator<{
  readonly asked: Wanted
  readonly answer: FetchedRecords
  readonly stretches: readonly EpochStretch[]
}> {
  for (const some of chunks(wanted, PARTITIONS_PER_REQUEST)) {
    const answers = new PartitionMap<FetchedRecords>()
    for (const answer of await fetch(some)) answers.set(answer, answer)
    for (const asked of some) {
      const answer = answers.get(asked)
      if (answer === undefined) continue
      yield { asked, answer, stretches: answer.kind === 'records' ? stretchesIn(answer.bytes, asked.offset) : [] }
    }
  }
}

function stretchesIn(bytes: Buffer, asked: number): EpochStretch[] {
  const found: EpochStretch[] = []
  try {
    for (const { leaderEpoch, baseOffset, lastOffset } of batchesIn(bytes)) {
      if (lastOffset >= asked) found.push({ epoch: leaderEpoch, from: baseOffset, to: lastOffset })
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
    // Messages from before Kafka 0.11 have no epochs.
    if (found.length === 0) found.push({ epoch: -1, from: asked, to: asked })
  }
  return found
}

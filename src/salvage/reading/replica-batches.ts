import type { ClusterRecords } from '../../kafka/cluster/records.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../kafka/records/read-batches.js'
import type { Clock } from '../../lib/clock.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'

/** A replica's log could not be read. The message is one line. */
class ReplicaReadError extends Error {
  override readonly name = 'ReplicaReadError'
}

export interface ReplicaReadOptions {
  readonly clock: Clock
  /** The timeout of each request. */
  readonly timeoutMs: number
  /** Maximum size of a response, by default 4 MiB. */
  readonly maxBytes?: number
  readonly signal?: AbortSignal
}

const MAX_BYTES = 4 * 1024 * 1024
const MIN_BYTES = 64 * 1024
const RETRY: RetryPolicy = { retries: 6, firstDelayMs: 200, maxDelayMs: 3000 }

/**
 * Streams a replica's record batches, from the batch that holds offset `from` to the log end. This makes the broker
 * read its disk.
 * @throws ReplicaReadError
 */
export async function* replicaBatches(
  records: Pick<ClusterRecords, 'fetch'>,
  broker: number,
  { topic, partition }: TopicPartition,
  from: number,
  { clock, timeoutMs, maxBytes = MAX_BYTES, signal }: ReplicaReadOptions,
): AsyncGenerator<readonly RecordBatch[], void, undefined> {
  const name = partitionName({ topic, partition })
  let size = maxBytes
  let next = from
  let failures = 0
  for (;;) {
    signal?.throwIfAborted()
    const answer = await records
      .fetch(broker, [{ topic, partition, offset: next }], { maxBytes: size, timeoutMs })
      .then(
        ([only]) => only ?? 'the answer leaves this partition out',
        (error: unknown) => errorText(error),
      )
    let fault: string
    if (typeof answer === 'string') fault = answer
    else if (answer.kind === 'throttled') {
      // The quota counted the bytes that the throttled response would have held, so the same size might never pass.
      size = Math.max(Math.min(MIN_BYTES, maxBytes), Math.floor(size / 2))
      await clock.sleep(answer.pauseMs)
      continue
    } else if (answer.kind === 'outOfRange') {
      throw new ReplicaReadError(`${name}: the log of broker ${broker} has no offset ${next} any more`)
    } else if (answer.kind === 'remote') {
      fault = `it cannot read offset ${next} from tiered storage: check that storage and remote.fetch.max.wait.ms`
    } else if (answer.kind === 'error') {
      fault = `it answered ${answer.text}`
      if (!answer.retriable) throw new ReplicaReadError(`${name}: broker ${broker}: ${fault}`)
    } else {
      if (answer.bytes.length === 0) return
      const batches = intactBatches(answer.bytes, `${name}: broker ${broker}`).filter((one) => one.lastOffset >= next)
      const last = batches.at(-1)
      if (last !== undefined) {
        failures = 0
        next = last.lastOffset + 1
        yield batches
        continue
      }
      fault = 'it sent no whole batch'
    }
    failures += 1
    if (failures > RETRY.retries) throw new ReplicaReadError(`${name}: broker ${broker}: ${fault}`)
    await clock.sleep(delayBeforeRetry(RETRY, failures))
  }
}

/**
 * Returns the batches before the first damaged one. The caller fetches the rest again.
 * @throws ReplicaReadError if the very first batch is damaged
 */
function intactBatches(bytes: Buffer, where: string): RecordBatch[] {
  const intact: RecordBatch[] = []
  try {
    for (const batch of batchesIn(bytes)) {
      if (!isIntact(batch)) throw new MalformedBatchError('broken', `a damaged batch at offset ${batch.baseOffset}`)
      intact.push(batch)
    }
  } catch (error) {
    if (!(error instanceof MalformedBatchError)) throw error
    if (intact.length === 0) throw new ReplicaReadError(`${where}: ${error.message}`)
  }
  return intact
}

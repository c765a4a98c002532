import { chunks } from '../../lib/groups.js'
import { ErrorCode } from '../protocol/error-codes.js'
import { Fetch } from '../protocol/rpc/fetch.js'
import { DEBUGGING_REPLICA_ID } from '../protocol/rpc/list-offsets.js'
import type { BrokerLink } from './broker-link.js'
import type { EpochAnswer } from './epoch-search.js'
import {
  BEYOND_EVERY_LOG,
  type BrokerReadOptions,
  type Fail,
  type LogReadings,
  nextProbes,
  PARTITIONS_PER_REQUEST,
  type Probe,
  remainingTime,
} from './log-reading.js'
import { knownOffsetFromWire, offsetFromWire } from './offset.js'
import type { PartitionState } from './snapshot.js'
import { groupByTopic } from './snapshot.js'

/**
 * Sends the probes of all epoch searches in rounds, until each search has finished.
 * @returns the partitions whose log changed meanwhile; they are removed from `readings`
 */
export async function searchEpochs(
  link: BrokerLink,
  readings: LogReadings,
  options: BrokerReadOptions,
  fail: Fail,
): Promise<PartitionState[]> {
  const moved: PartitionState[] = []
  const pace = new Pace()
  for (;;) {
    const probes = await nextProbes(readings, options, moved, ({ search }) => search)
    if (probes.length === 0) return moved
    await pace.run([...chunks(probes, pace.partitionsPerRequest)], options, (chunk) =>
      fetchEpochs(link, chunk, readings, options, fail),
    )
  }
}

/** Requests are not made smaller than this, since a request's fixed cost then exceeds that of its partitions. */
const MIN_PARTITIONS_PER_REQUEST = 10
/** A quota measures the last 11 s (quota.window.num, quota.window.size.seconds), so a longer pause gains nothing. */
const LONGEST_PAUSE_MS = 10_000

/**
 * Adapts the requests to a broker's quota.
 *
 * The broker processes a throttled fetch and charges it to the quota before it empties the response. Repeating the same
 * fetch as soon as allowed can therefore exceed the quota forever (watched for 60 s on 4.4.0, with a quota of 0.1 %).
 * So after the first throttling, requests are halved and sent one at a time, and the pauses grow.
 */
class Pace {
  partitionsPerRequest = PARTITIONS_PER_REQUEST
  #throttled = false
  #pauseFactor = 1

  /** @param fetch returns the throttle time in ms if the broker emptied its response, and otherwise 0 */
  async run<T>(
    requests: readonly (readonly T[])[],
    options: BrokerReadOptions,
    fetch: (chunk: readonly T[]) => Promise<number>,
  ): Promise<void> {
    if (!this.#throttled) {
      const pauses = await Promise.all(requests.map(fetch))
      const longest = Math.max(...pauses)
      if (longest > 0) await this.#slowDown(longest, requests[0]?.length ?? 0, options)
      return
    }
    for (const chunk of requests) {
      const pauseMs = await fetch(chunk)
      // What was not asked yet is asked in the next round.
      if (pauseMs > 0) return this.#slowDown(pauseMs, chunk.length, options)
      this.#pauseFactor = 1
    }
  }

  async #slowDown(pauseMs: number, asked: number, options: BrokerReadOptions): Promise<void> {
    this.#throttled = true
    this.partitionsPerRequest = Math.max(MIN_PARTITIONS_PER_REQUEST, Math.ceil(asked / 2))
    const waitMs = Math.min(pauseMs * this.#pauseFactor, Math.max(pauseMs, LONGEST_PAUSE_MS))
    this.#pauseFactor *= 2
    // If the pause would pass the deadline, skip it. The next request then fails at once, and names the quota.
    if (waitMs >= remainingTime(options)) return
    await new Promise<void>((resolve) => {
      setTimeout(resolve, waitMs).unref()
    })
  }
}

/** @returns the throttle time in ms if the broker emptied its response, and otherwise 0 */
async function fetchEpochs(
  link: BrokerLink,
  probes: readonly Probe[],
  readings: LogReadings,
  options: BrokerReadOptions,
  fail: Fail,
): Promise<number> {
  for (const probe of probes) {
    const reading = readings.get(probe)
    if (reading !== undefined) reading.asked = true
  }
  const topics = [...groupByTopic(probes)].map(([topic, group]) => ({
    topic,
    partitions: group.map(({ partition, probe }) => ({
      partition,
      // No log reaches this offset, so the broker answers with the end of epoch `probe`, and sends no records.
      fetchOffset: BEYOND_EVERY_LOG,
      lastFetchedEpoch: probe,
      partitionMaxBytes: 1,
    })),
  }))
  const { body, throttleTimeMs } = await link.request(
    Fetch,
    { replicaId: DEBUGGING_REPLICA_ID, maxWaitMs: 0, minBytes: 0, topics },
    { timeoutMs: remainingTime(options) },
  )
  for (const topic of body.responses) {
    for (const answer of topic.partitions) {
      const partition = { topic: topic.topic, partition: answer.partitionIndex }
      const reading = readings.get(partition)
      if (reading?.search == null || !reading.asked) continue
      reading.asked = false
      const epochAnswer = epochAnswerOf(answer)
      if (epochAnswer === null) {
        fail(partition, answer.errorCode)
        continue
      }
      reading.highWatermark = knownOffsetFromWire(answer.highWatermark) ?? reading.highWatermark
      reading.search.accept(epochAnswer)
    }
  }
  let pauseMs = 0
  for (const probe of probes) {
    const reading = readings.get(probe)
    if (reading?.asked !== true) continue
    // A client over its quota gets a response without partitions (FetchContext.getThrottledResponse; measured on
    // 4.4.0). The next round asks again after the pause, until the deadline.
    if (throttleTimeMs > 0 && body.errorCode === 0) {
      reading.asked = false
      pauseMs = throttleTimeMs
    }
    // Any other missing partition fails, or it would be asked for forever.
    else fail(probe, body.errorCode)
  }
  return pauseMs
}

function epochAnswerOf(answer: {
  errorCode: number
  divergingEpoch: { epoch: number; endOffset: bigint }
}): EpochAnswer | null {
  if (answer.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return { kind: 'above' }
  if (answer.errorCode !== 0 || answer.divergingEpoch.epoch < 0) return null
  const { epoch, endOffset } = answer.divergingEpoch
  return { kind: 'epoch', epoch, endOffset: offsetFromWire(endOffset) }
}

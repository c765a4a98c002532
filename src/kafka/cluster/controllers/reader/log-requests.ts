import { ErrorCode, errorName } from '../../../protocol/error-codes.js'
import { METADATA_TOPIC } from '../../../protocol/rpc/describe-quorum.js'
import { FetchMetadataLog, METADATA_TOPIC_ID } from '../../../protocol/rpc/fetch.js'
import { FetchSnapshot } from '../../../protocol/rpc/fetch-snapshot.js'
import type { BrokerLink } from '../../broker-link.js'
import { offsetFromWire } from '../../offset.js'

/** The bytes asked for in one request. A controller may send more, since one batch can have 8 MB. */
const CHUNK_BYTES = 4 * 1024 * 1024

/** A place in the metadata log: the next offset, and the epoch of the record before it. Also a snapshot's id. */
export interface LogPosition {
  readonly offset: number
  readonly epoch: number
}

export const LOG_BEGINNING: LogPosition = { offset: 0, epoch: 0 }

export interface Fetched {
  /** Null while a new leader has committed nothing. */
  readonly highWatermark: number | null
  readonly logStartOffset: number
  /** The newest snapshot. The controller names it instead of serving a position that is too old. */
  readonly snapshot: LogPosition | null
  /** Whether the position is not in the controller's log. */
  readonly diverges: boolean
  /** Record batches, which may reach beyond the high watermark. */
  readonly records: Buffer
}

/** A controller answered a request for its log with an error code. */
export class LogRefusedError extends Error {
  override readonly name = 'LogRefusedError'

  constructor(readonly code: number) {
    super(`the controller answered ${errorName(code)}`)
  }
}

/** Reads the metadata log of one controller as replica -1, which the quorum does not count as a member. */
export class LogRequests {
  /** The quorum's leader epoch, which Fetch and FetchSnapshot must send. It is learned from a refused fetch. */
  #leaderEpoch = 0
  /** The controller's node id, once it has served a fetch. */
  leaderId: number | null = null

  constructor(
    private readonly link: BrokerLink,
    private readonly timeoutMs: number,
  ) {}

  /**
   * @param epoch the epoch of the record before `offset`. Null sends the current epoch, which the controller accepts
   *   for any offset that it has.
   * @param clusterId if given, a controller of another cluster refuses the fetch
   * @throws LogRefusedError, TransportError
   */
  async fetch(offset: number, epoch: number | null, clusterId: string | null = null): Promise<Fetched> {
    const wanted = {
      partition: 0,
      currentLeaderEpoch: this.#leaderEpoch,
      fetchOffset: BigInt(offset),
      lastFetchedEpoch: Math.min(epoch ?? this.#leaderEpoch, this.#leaderEpoch),
      partitionMaxBytes: CHUNK_BYTES,
    }
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [wanted] }]
    const { body } = await this.link.request(
      FetchMetadataLog,
      { clusterId, maxWaitMs: 0, minBytes: 0, maxBytes: CHUNK_BYTES, topics },
      { timeoutMs: this.timeoutMs },
    )
    const answer = body.responses[0]?.partitions[0]
    if (answer?.errorCode === ErrorCode.FENCED_LEADER_EPOCH && answer.currentLeader.leaderEpoch > this.#leaderEpoch) {
      this.#leaderEpoch = answer.currentLeader.leaderEpoch
      return this.fetch(offset, epoch, clusterId)
    }
    // A quorum that was formatted again counts its epochs from the start.
    if (answer?.errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) this.#leaderEpoch = 0
    const { highWatermark, logStartOffset, snapshotId, divergingEpoch, currentLeader, records } = accepted(body, answer)
    if (currentLeader.leaderId >= 0) this.leaderId = currentLeader.leaderId
    return {
      highWatermark: highWatermark < 0n ? null : offsetFromWire(highWatermark),
      logStartOffset: offsetFromWire(logStartOffset),
      snapshot:
        snapshotId.endOffset < 0n ? null : { offset: offsetFromWire(snapshotId.endOffset), epoch: snapshotId.epoch },
      diverges: divergingEpoch.endOffset >= 0n,
      records: records ?? Buffer.alloc(0),
    }
  }

  /**
   * Reads a part of a snapshot. `size` is that of the whole snapshot. Call `fetch` first, which learns the leader
   * epoch.
   * @throws LogRefusedError, TransportError
   */
  async snapshotPart({ offset, epoch }: LogPosition, position: number): Promise<{ bytes: Buffer; size: number }> {
    const wanted = {
      partition: 0,
      currentLeaderEpoch: this.#leaderEpoch,
      snapshotId: { endOffset: BigInt(offset), epoch },
      position: BigInt(position),
    }
    const { body } = await this.link.request(
      FetchSnapshot,
      { maxBytes: CHUNK_BYTES, topics: [{ name: METADATA_TOPIC, partitions: [wanted] }] },
      { timeoutMs: this.timeoutMs },
    )
    const { unalignedRecords, size } = accepted(body, body.topics[0]?.partitions[0])
    return { bytes: unalignedRecords, size: offsetFromWire(size) }
  }
}

function accepted<Answer extends { errorCode: number }>(
  body: { errorCode: number },
  answer: Answer | undefined,
): Answer {
  if (body.errorCode !== 0) throw new LogRefusedError(body.errorCode)
  if (answer?.errorCode !== 0) throw new LogRefusedError(answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)
  return answer
}

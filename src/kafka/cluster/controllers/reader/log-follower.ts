import { sharedSlices } from '../../../../lib/slices.js'
import { ErrorCode } from '../../../protocol/error-codes.js'
import { decodeMetadataRecord, snapshotTime } from '../../../protocol/metadata-log/record-frame.js'
import { MalformedMessageError } from '../../../protocol/schema/bytes.js'
import type { RecordBatch } from '../../../records/batch.js'
import { batchesIn, isIntact } from '../../../records/read-batches.js'
import { recordsOf } from '../../../records/read-records.js'
import { MetadataReplay } from '../replay/replay.js'
import type { ReplayedPartition } from '../replay/replayed-partition.js'
import { uncleanElectionsIn } from '../replay/unclean-election.js'
import { LOG_BEGINNING, type LogPosition, LogRefusedError, type LogRequests } from './log-requests.js'

/** The most offsets before the newest snapshot that are replayed. An idle quorum writes 1.2 million records a week. */
const MAX_EARLIER_OFFSETS = 2_000_000
/** The time limit for replaying those offsets. If it runs out, the history starts at the newest snapshot. */
const EARLIER_LOG_MS = 10_000
/** The number of offsets at the log's end that are searched for unclean elections: 14 hours of an idle quorum. */
const SEARCHED_OFFSETS = 100_000
/** Kafka's largest metadata batch has 8 MB. A length far above it is damage, and is not buffered. */
const MAX_BATCH_BYTES = 64 * 1024 * 1024
/** The most snapshots that one read loads. Otherwise a log that is trimmed faster than it is read would never end. */
const MAX_RESTARTS = 3
const RECORDS_BETWEEN_PAUSES = 64

export type LogSource = Pick<LogRequests, 'fetch' | 'snapshotPart'>

/** A replay, and how far it has read. */
interface Cursor {
  readonly replay: MetadataReplay
  position: LogPosition
  /** The end offset of the snapshot that the replay began with, or 0 if it began without one. */
  readonly start: number
  /** Set once the log before the snapshot has been searched for unclean elections. */
  isSearched?: true
  /** The partitions that were not fully in sync in the snapshot. Their trouble began in the log before it. */
  readonly degradedAtStart: Set<ReplayedPartition>
  /** The degraded partitions whose earlier history is in the log, but was too long or too slow to read. */
  withUnreadHistory?: readonly ReplayedPartition[]
}

/** Keeps a replay at the high watermark of the metadata log. It holds one response at a time, never the log. */
export class LogFollower {
  #cursor: Cursor | null = null

  /** Whether a partition that is still not in sync has history in a part of the log that was not read. */
  get lacksHistory(): boolean {
    return this.#cursor?.withUnreadHistory?.some((partition) => !partition.isInSync) === true
  }

  /**
   * Replays the records that were committed since the last call. Calls must not overlap.
   * @param clusterId if given, a controller of another cluster refuses the fetch
   * @throws LogRefusedError, TransportError, UnknownRecordError, MalformedMessageError, MalformedBatchError
   */
  async catchUp(requests: LogSource, clusterId: string | null): Promise<MetadataReplay> {
    for (let restarts = 0; restarts <= MAX_RESTARTS; restarts++) {
      const cursor = this.#cursor ?? emptyCursor(LOG_BEGINNING)
      this.#cursor = cursor
      const end = await readLog(requests, cursor, { clusterId }).catch((error: unknown) => {
        // Only a batch that is half applied makes the replay useless. A failed request leaves it whole.
        if (cursor.position === HALF_APPLIED) this.#cursor = null
        throw error
      })
      if (end.kind === 'current') {
        this.#cursor = (await withEarlierHistory(requests, cursor, end.logStartOffset)) ?? cursor
        await addEarlierElections(requests, this.#cursor, end.logStartOffset)
        return this.#cursor.replay
      }
      this.#cursor = null
      if (end.snapshot !== null) this.#cursor = await readSnapshot(requests, end.snapshot)
    }
    throw new LogRefusedError(ErrorCode.OFFSET_OUT_OF_RANGE)
  }
}

/** A cursor's position while a batch is being applied. If it remains after an error, the replay has to start over. */
const HALF_APPLIED: LogPosition = { offset: -1, epoch: -1 }

function emptyCursor(position: LogPosition): Cursor {
  return { replay: new MetadataReplay(), position, start: 0, degradedAtStart: new Set() }
}

type LogEnd =
  | { readonly kind: 'current'; readonly logStartOffset: number }
  /** The controller's log no longer contains the position, or the deadline has passed. */
  | { readonly kind: 'lost'; readonly snapshot: LogPosition | null }

interface LogReading {
  readonly clusterId?: string | null
  /**
   * Up to this offset, fetches send the current epoch instead of the position's. The controller refuses an epoch below
   * that of its oldest snapshot.
   */
  readonly anyEpochUpTo?: number
  /** The deadline, on the clock of `performance.now()`. */
  readonly until?: number
}

/** Applies the committed batches up to the high watermark of the first response. */
async function readLog(requests: LogSource, cursor: Cursor, reading: LogReading): Promise<LogEnd> {
  const { clusterId = null, anyEpochUpTo = -1, until = Number.POSITIVE_INFINITY } = reading
  let target: number | null = null
  while (performance.now() < until) {
    const { offset, epoch } = cursor.position
    const fetched = await requests.fetch(offset, offset <= anyEpochUpTo ? null : epoch, clusterId)
    const { highWatermark, snapshot, logStartOffset } = fetched
    if (snapshot !== null || fetched.diverges) return { kind: 'lost', snapshot }
    if (highWatermark === null) throw new LogRefusedError(ErrorCode.LEADER_NOT_AVAILABLE)
    target ??= highWatermark
    for (const batch of batchesIn(fetched.records)) {
      if (batch.lastOffset >= highWatermark) break
      const next = cursor.position.offset
      if (batch.lastOffset < next) continue
      if (batch.baseOffset > next)
        throw new MalformedMessageError(`offsets ${next} to ${batch.baseOffset - 1} are missing`)
      cursor.position = HALF_APPLIED
      for (const _ of applyBatch(cursor.replay, batch, true)) if (sharedSlices.due()) await sharedSlices.pause()
      cursor.position = { offset: batch.lastOffset + 1, epoch: batch.leaderEpoch }
    }
    if (cursor.position.offset >= target) return { kind: 'current', logStartOffset }
    if (cursor.position.offset === offset) throw new MalformedMessageError(`no whole batch came for offset ${offset}`)
  }
  return { kind: 'lost', snapshot: null }
}

async function readSnapshot(requests: LogSource, id: LogPosition): Promise<Cursor> {
  const replay = new MetadataReplay()
  let rest: Buffer = Buffer.alloc(0)
  for (let position = 0, size = 1; position < size;) {
    const part = await requests.snapshotPart(id, position)
    if (part.bytes.length === 0 || rest.length > MAX_BATCH_BYTES) break
    size = part.size
    position += part.bytes.length
    rest = Buffer.concat([rest, part.bytes])
    for (const batch of batchesIn(rest)) {
      for (const _ of applyBatch(replay, batch, false)) if (sharedSlices.due()) await sharedSlices.pause()
      rest = rest.subarray(batch.bytes.length)
    }
    if (position === size && rest.length === 0 && replay.since !== null) {
      return { replay, position: id, start: id.offset, degradedAtStart: replay.degraded() }
    }
  }
  throw new MalformedMessageError(`the snapshot at offset ${id.offset} is incomplete`)
}

/** Applies a batch, and yields where the caller may pause. Of control batches, only a snapshot's header is used. */
function* applyBatch(replay: MetadataReplay, batch: RecordBatch, isLog: boolean): Generator<void> {
  if (!isIntact(batch)) throw new MalformedMessageError(`the batch at offset ${batch.baseOffset} fails its checksum`)
  if (isLog) replay.noteEpoch(batch)
  if (batch.isControl && isLog) return
  const at = isLog ? (batch.maxTimestamp ?? 0) : null
  if (at !== null) replay.advanceTo(at)
  for (const record of recordsOf(batch)) {
    if (batch.isControl) replay.since ??= snapshotTime(record)
    else {
      const decoded = decodeMetadataRecord(record.value ?? Buffer.alloc(0))
      if (decoded !== null) replay.apply(decoded, at)
    }
    if (record.offset % RECORDS_BETWEEN_PAUSES === 0) yield
  }
}

/**
 * Replays the log from its start if a partition was already degraded in the newest snapshot. A controller serves its
 * newest snapshot, which it writes every hour, but keeps the log before it for days. So the beginning of an outage that
 * is two hours old is only in that earlier log. This is tried once for each cursor.
 * @returns null if the earlier log adds nothing, or could not be read
 */
async function withEarlierHistory(requests: LogSource, cursor: Cursor, logStart: number): Promise<Cursor | null> {
  const degraded = [...cursor.degradedAtStart].filter((partition) => !partition.isInSync)
  cursor.degradedAtStart.clear()
  if (degraded.length === 0 || logStart >= cursor.start) return null
  // If the earlier log can be read, its cursor replaces this one.
  cursor.withUnreadHistory = degraded
  if (cursor.start - logStart > MAX_EARLIER_OFFSETS) return null
  const until = performance.now() + EARLIER_LOG_MS
  try {
    // Offset 0 always redirects to the snapshot. It holds the first leader's control record, so nothing is missed.
    const earlier =
      logStart === 0
        ? emptyCursor({ offset: 1, epoch: 0 })
        : await readSnapshot(requests, await oldestSnapshotId(requests, logStart, cursor.position.epoch))
    earlier.degradedAtStart.clear()
    const end = await readLog(requests, earlier, { until, anyEpochUpTo: logStart === 0 ? cursor.start : -1 })
    return end.kind === 'current' ? earlier : null
  } catch {
    // The image is complete without the earlier log, and `since` says where the history starts.
    return null
  }
}

/**
 * Searches the log before the snapshot for unclean elections, once for each cursor. A snapshot keeps no trace of an
 * election, and the newest one may be only seconds old.
 */
async function addEarlierElections(requests: LogSource, cursor: Cursor, logStart: number): Promise<void> {
  if (cursor.isSearched) return
  cursor.isSearched = true
  let offset = Math.max(logStart + 1, cursor.position.offset - SEARCHED_OFFSETS)
  try {
    for (let before = -1; before < offset && offset < cursor.start;) {
      before = offset
      for (const batch of batchesIn((await requests.fetch(offset, null)).records)) {
        if (batch.baseOffset >= cursor.start) return
        for (const election of uncleanElectionsIn(batch)) cursor.replay.uncleanElections.push(election)
        offset = batch.lastOffset + 1
        if (sharedSlices.due()) await sharedSlices.pause()
      }
    }
  } catch {
    // The image is complete without them, and no step depends on them.
  }
}

/**
 * The id of the oldest snapshot, which ends where the log starts. No answer reports its epoch, and FetchSnapshot must
 * not guess it: Kafka answers a wrong id with a NullPointerException, and logs that as an error. But a fetch is redirected
 * to a snapshot exactly if its epoch is below that one, so a binary search finds it. Beyond the log's end, a fetch
 * brings no records.
 */
async function oldestSnapshotId(requests: LogSource, logStart: number, newestEpoch: number): Promise<LogPosition> {
  let [lowest, highest] = [0, newestEpoch]
  while (lowest < highest) {
    const epoch = Math.floor((lowest + highest) / 2)
    if ((await requests.fetch(Number.MAX_SAFE_INTEGER, epoch)).snapshot === null) highest = epoch
    else lowest = epoch + 1
  }
  return { offset: logStart, epoch: lowest }
}

import { z } from 'zod'
import type { OwnLog } from '../../kafka/cluster/log-reading.js'
import { type ReplicaLog, UNKNOWN_LOSS_CAUSES, writtenEpoch } from '../../kafka/cluster/replica-log.js'
import { sharedEpochs } from '../../kafka/cluster/same-reads.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { isoTime } from '../../lib/iso-time.js'
import { brokerLists, orNone } from '../../lib/shared-lists.js'
import type { ReplicaCheck } from '../state/findings.js'
import { type SavedRanges, type SeenLog, type WatchedPartition, WITHHELD_CAUSES } from '../state/progress.js'
import { type Commit, type FollowedGroup, GROUP_OUTCOMES, type Truncation } from '../state/truncation.js'
import { lossesOfKeys, lossListOf, type UnknownLossKeys } from '../state/unknown-loss-list.js'

// The schema with which the incident file stores a partition whose records may be truncated (a watched partition). The
// types that the schemas name explain the fields.

/** A schema for every field of T. Zod drops unknown keys, so a forgotten optional field has to be a type error. */
export type Fields<T> = Record<keyof T, z.ZodType>

export const date = isoTime.transform((at) => new Date(at))
export const ids = z.array(z.int())
export const flag = z.literal(true).exactOptional()
const ranges = z.array(
  z.object({ from: z.int().min(0), to: z.int(), epoch: z.int().nullable() }).refine(({ from, to }) => from <= to),
)
export const topicPartition = { topic: z.string(), partition: z.int() }

const state = z.object({
  ...topicPartition,
  topicId: z.string().nullable(),
  leader: z.union([z.int(), z.literal('notOnListener'), z.null()]),
  leaderEpoch: z.int(),
  replicas: ids,
  isr: ids,
  elr: ids.nullable(),
  lastKnownElr: ids.nullable(),
  offlineReplicas: ids,
} satisfies Fields<PartitionState>)

const log = z.object({
  kind: z.literal('read'),
  broker: z.int(),
  logStartOffset: z.int(),
  logEndOffset: z.int(),
  lastWrittenEpoch: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('epoch'), epoch: z.int() }),
    z.object({ kind: z.literal('none') }),
    z.object({ kind: z.literal('unknown') }),
  ]),
  epochs: z.array(z.object({ epoch: z.int(), startOffset: z.int() })),
  epochCoverage: z.enum(['whole', 'partial', 'none']),
  historyStart: z.int().nullable().exactOptional(),
  hasMissingSegments: flag,
  highWatermark: z.int().nullable(),
  sizeBytes: z.number().nullable(),
  logDir: z.string().nullable(),
} satisfies Fields<ReplicaLog>)

const seenLog = z.object({
  log,
  leaderEpoch: z.int(),
  source: z.enum(['broker', 'disk']),
  isGrowing: flag,
  hasShrunk: flag,
  isDamaged: flag,
  isPartlyChecked: flag,
  salvageable: log.exactOptional(),
  formerEnd: z.int().exactOptional(),
  isEndIntact: flag,
} satisfies Fields<SeenLog>)

const commit = z.object({
  group: z.string(),
  offset: z.int().min(0),
  leaderEpoch: z.int().nullable(),
  metadata: z.string().exactOptional(),
  isActive: z.boolean(),
  shareStart: z.int().min(0).exactOptional(),
} satisfies Fields<Commit>)

const followedGroup = z.object({
  ...commit.shape,
  outcome: z.enum(GROUP_OUTCOMES),
  committed: z.int().min(0).nullable(),
  movedFrom: commit.exactOptional(),
} satisfies Fields<FollowedGroup>)

const truncation = z.object({
  leaderEpoch: z.int(),
  firstEpoch: z.int().exactOptional(),
  offset: z.int().min(0).nullable(),
  isUnclean: z.boolean(),
  isChecked: z.boolean(),
  isOfEarlierIncident: flag,
  logStartOffset: z.int().min(0).exactOptional(),
  groups: z.array(followedGroup),
  coordinated: z.array(z.string()).exactOptional(),
  writtenBefore: date.exactOptional(),
  lastKeptTimestamp: z.number().nullable().exactOptional(),
} satisfies Fields<Truncation>)

const saved = z.array(
  z.object({
    folder: z.string(),
    leaderEpoch: z.int(),
    ranges,
    isOfStep: z.literal(true).exactOptional(),
  } satisfies Fields<SavedRanges>),
)

export const check = z.object({
  leaderEpoch: z.int(),
  compared: ids,
  pending: ids,
  differences: z.array(z.object({ broker: z.int(), from: z.int(), to: z.int(), isDamaged: flag })),
} satisfies Fields<ReplicaCheck>)

const unknownLoss = z.union([
  z.object({ broker: z.int(), cause: z.enum(UNKNOWN_LOSS_CAUSES) }),
  z.object({ broker: z.null(), cause: z.literal('unseenElection'), leader: z.int(), at: date }),
])

export const watched = z.object({
  ...topicPartition,
  state: state.nullable(),
  logs: z.array(seenLog),
  replacedLogs: z.array(log).exactOptional(),
  held: ranges,
  cut: ranges,
  saved,
  earlier: z.object({ cut: ranges, replayed: ranges, saved }).exactOptional(),
  damaged: z.array(z.object({ broker: z.int(), ranges })).exactOptional(),
  givenUp: ranges,
  writtenOff: ranges.exactOptional(),
  deleted: ranges.exactOptional(),
  ofUnknownBranch: ranges.exactOptional(),
  ofDroppedEpochs: ranges.exactOptional(),
  servedAgain: z
    .object({
      from: z.int(),
      end: z.int().nullable(),
      provenEnd: z.int().exactOptional(),
      likelyEnd: z.int().exactOptional(),
    })
    .exactOptional(),
  deletionEvidence: z.object({ proven: ranges, likely: ranges }).exactOptional(),
  produced: ranges,
  leftOut: z.object({ deleted: ranges, expired: ranges }).exactOptional(),
  replayedElsewhere: ranges.exactOptional(),
  producedRecords: z.int().min(0),
  leftWrong: z
    .object({
      withheld: z.int().min(0),
      causes: z.array(z.enum(WITHHELD_CAUSES)).exactOptional(),
      overwritten: z.int().min(0),
      maybeOverwritten: z.int().min(0).exactOptional(),
    })
    .exactOptional(),
  unknownOn: ids.exactOptional(),
  unknownLosses: z.array(unknownLoss).exactOptional(),
  shownByCommits: z.int().min(0).exactOptional(),
  lostOn: ids.exactOptional(),
  lost: z.object({ at: date, leaderEpoch: z.int(), brokers: ids }).exactOptional(),
  mayDiffer: flag,
  check: check.exactOptional(),
  wasAcknowledgedRead: flag,
  isUnwritten: flag,
  commits: z.array(commit).exactOptional(),
  truncations: z.array(truncation).exactOptional(),
} satisfies Fields<WatchedPartition & Partial<UnknownLossKeys>>)

/** Parsing gives each partition its own copy of lists that most have in common, so those are shared again. */
export function watchedOf(stored: z.infer<typeof watched>): WatchedPartition {
  const { unknownOn: _, lostOn: __, ...parsed } = stored
  const { state: seen } = parsed
  const brokers = (list: readonly number[] | null): readonly number[] | null => list && brokerLists.of(list)
  const logs: OwnLog[] = parsed.logs.map(({ log }) => log)
  for (const log of logs) {
    if (log.lastWrittenEpoch.kind === 'epoch') log.lastWrittenEpoch = writtenEpoch(log.lastWrittenEpoch.epoch)
    log.epochs = sharedEpochs(log.epochs, logs[0]?.epochs ?? log.epochs)
  }
  return {
    ...parsed,
    state: seen && {
      ...seen,
      replicas: brokerLists.of(seen.replicas),
      isr: brokerLists.of(seen.isr),
      elr: brokers(seen.elr),
      lastKnownElr: brokers(seen.lastKnownElr),
      offlineReplicas: brokerLists.of(seen.offlineReplicas),
    },
    cut: orNone(parsed.cut),
    saved: orNone(parsed.saved),
    givenUp: orNone(parsed.givenUp),
    produced: orNone(parsed.produced),
    unknownLosses: lossListOf(parsed.unknownLosses ?? lossesOfKeys(stored)),
  }
}

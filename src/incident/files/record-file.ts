import { z } from 'zod'
import { type ReplicaLog, UNKNOWN_LOSS_CAUSES } from '../../kafka/cluster/replica-log.js'
import type { Broker, PartitionState } from '../../kafka/cluster/snapshot.js'
import type { Stored } from '../../lib/files/node-cluster-store.js'
import { chunks } from '../../lib/groups.js'
import { isoTime } from '../../lib/iso-time.js'
import { brokerLists, orNone } from '../../lib/shared-lists.js'
import { runAtOnce } from '../../lib/slices.js'
import { isJsonObject } from '../../lib/strict-json.js'
import type { Hold, Voter } from '../state/node-records.js'
import {
  type CopyTarget,
  type EarlierIncident,
  type FailedDir,
  type HandledDisk,
  type HostRead,
  type Progress,
  type RecoveryOptions,
  type ReplicaCheck,
  type SavedRanges,
  type SeenLog,
  STEP_RESULTS,
  type StepSummary,
  type TimelineEntry,
  type WatchedPartition,
  WITHHELD_CAUSES,
} from '../state/record.js'
import { startFaultSchema } from '../state/start-faults.js'
import { type Commit, type FollowedGroup, GROUP_OUTCOMES, type Truncation } from '../state/truncation.js'
import { keysOfLosses, lossesOfKeys, lossListOf, type UnknownLossKeys } from '../state/unknown-loss-list.js'
import { type NodeLists, withNodeLists, withNodeRecords } from './node-lists.js'
import { MAX_PLAIN_PARTITIONS, packed, unpacked } from './packed-partitions.js'

/** Format 2 differs from format 1 only in that its partitions are packed. */
export const PROGRESS_FORMAT = 2
const PLAIN_FORMAT = 1

/** A schema for every field of T. Zod drops unknown keys, so a forgotten optional field has to be a type error. */
type Fields<T> = Record<keyof T, z.ZodType>

const date = isoTime.transform((at) => new Date(at))
const ids = z.array(z.int())
const flag = z.literal(true).exactOptional()
const ranges = z.array(
  z.object({ from: z.int().min(0), to: z.int(), epoch: z.int().nullable() }).refine(({ from, to }) => from <= to),
)
const topicPartition = { topic: z.string(), partition: z.int() }

const broker = z.object({
  id: z.int(),
  host: z.string().nullable(),
  port: z.int().nullable(),
  rack: z.string().nullable(),
  state: z.enum(['up', 'fenced', 'down', 'unreachable']),
  error: z.string().nullable(),
} satisfies Fields<Broker>)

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
  offset: z.int().min(0).nullable(),
  isUnclean: z.boolean(),
  isChecked: z.boolean(),
  isOfEarlierIncident: flag,
  logStartOffset: z.int().min(0).exactOptional(),
  groups: z.array(followedGroup),
  coordinated: z.array(z.string()).exactOptional(),
} satisfies Fields<Truncation>)

const saved = z.array(z.object({ folder: z.string(), leaderEpoch: z.int(), ranges } satisfies Fields<SavedRanges>))

const check = z.object({
  leaderEpoch: z.int(),
  compared: ids,
  pending: ids,
  differences: z.array(z.object({ broker: z.int(), from: z.int(), to: z.int(), isDamaged: flag })),
} satisfies Fields<ReplicaCheck>)

const unknownLoss = z.union([
  z.object({ broker: z.int(), cause: z.enum(UNKNOWN_LOSS_CAUSES) }),
  z.object({ broker: z.null(), cause: z.literal('unseenElection'), leader: z.int(), at: date }),
])

const watched = z.object({
  ...topicPartition,
  state: state.nullable(),
  logs: z.array(seenLog),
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
  unknownOn: ids,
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
} satisfies Fields<WatchedPartition & UnknownLossKeys>)

const step = z.object({
  id: z.string(),
  kind: z.string(),
  title: z.string(),
  reason: z.string(),
  broker: z.int().nullable(),
  partitions: z.array(z.object(topicPartition)),
} satisfies Fields<StepSummary>)

const entry = z.object({
  at: date,
  text: z.string(),
  step: step.extend({ result: z.enum(STEP_RESULTS) }).nullable(),
} satisfies Fields<TimelineEntry>)

const failedDir = z.object({
  broker: z.int(),
  path: z.string(),
  partitions: z.array(z.string()),
} satisfies Fields<FailedDir>)

const disk = z.object({
  broker: z.int(),
  read: z.array(z.string()),
  isGivenUp: z.boolean(),
  isProvisional: flag,
  givenUp: z.array(z.string()).exactOptional(),
  compared: z.array(z.string()).exactOptional(),
  readAt: date.exactOptional(),
  inspectedAt: date.exactOptional(),
  brokerEpoch: z.int().exactOptional(),
  absent: z.array(z.string()).exactOptional(),
  stop: z.enum(['clean', 'unclean']).exactOptional(),
  isFlushed: z.literal(true).exactOptional(),
} satisfies Fields<HandledDisk>)

const copy = z.object({
  broker: z.int(),
  dirs: z.array(z.string()),
  partitions: z.array(z.string()),
  folder: z.string().exactOptional(),
  phase: z.enum(['named', 'tried', 'past']),
} satisfies Fields<CopyTarget>)

const voter = z.object({ id: z.int(), isAsked: flag, aloneSince: date.exactOptional() } satisfies Fields<
  Voter & { id: number }
>)

const hold = z.object({
  broker: z.int(),
  quietSince: date.nullable(),
  offset: z.int().nullable(),
  returns: z.int().min(0),
} satisfies Fields<Hold & { broker: number }>)

const look = z.object({
  broker: z.int(),
  logDir: z.string().nullable(),
  faults: z.array(startFaultSchema),
  via: z.string().nullable(),
  logs: z
    .array(
      z.object({
        topic: z.string(),
        partition: z.int(),
        end: z.int(),
        epochs: z.array(z.object({ epoch: z.int(), startOffset: z.int() })).exactOptional(),
        isTorn: flag,
      }),
    )
    .exactOptional(),
  isProvisional: z.literal(true).exactOptional(),
  at: date,
} satisfies Fields<HostRead>)

const options = z.object({
  salvageFolder: z.string().exactOptional(),
  topicsNotReplayed: z.array(z.string()).exactOptional(),
} satisfies Fields<RecoveryOptions>)

const progressFields = {
  id: isoTime.nullable(),
  finishedAt: date.nullable(),
  hasUnreportedLoss: flag,
  recordsElections: flag,
  servers: z.array(z.string()),
  brokers: z.array(broker),
  failedDirs: z.array(failedDir),
  partitions: z.array(watched),
  disks: z.array(disk),
  unreadBrokers: ids,
  truncatedBrokers: ids.exactOptional(),
  restartingBrokers: ids.exactOptional(),
  isRoutine: flag,
  ranAfter: z.array(z.object({ broker: z.int(), at: date })).exactOptional(),
  copies: z.array(copy).exactOptional(),
  silent: z.array(z.object({ broker: z.int(), since: date })),
  settings: z.array(z.object({ topic: z.string(), before: z.boolean().nullable() })),
  repairs: z
    .array(
      z.object({
        ...topicPartition,
        topicId: z.string().nullable(),
        differences: check.shape.differences,
        from: ids,
        kept: ids,
        to: ids,
        isRemoved: flag,
      }),
    )
    .exactOptional(),
  isUncleanOffByDefault: flag,
  isBlackout: flag,
  transactions: z
    .object({
      checkedAt: date,
      findings: z.array(
        z.object({
          ...topicPartition,
          kind: z.enum(['open', 'stuck', 'merged', 'maybeMerged', 'ending', 'unread', 'unsupported']),
          transactionalId: z.string().exactOptional(),
          offset: z.int().nullable(),
        }),
      ),
    })
    .exactOptional(),
  ledAgain: z
    .array(
      z.object({
        at: date,
        partitions: z.array(z.string()),
        wasAcknowledgedRead: flag,
        unwitnessedOn: z.int().exactOptional(),
      }),
    )
    .exactOptional(),
  lastOutageAt: date.exactOptional(),
  electionsJudgedUntil: date.exactOptional(),
  voters: z.array(voter).exactOptional(),
  holds: z.array(hold).exactOptional(),
  looks: z.array(look).exactOptional(),
  options: options.exactOptional(),
  groupsNotRead: z.array(z.string()).exactOptional(),
  asked: z.object({ step, at: date }).nullable(),
  timeline: z.array(entry),
} satisfies Fields<Omit<EarlierIncident, 'nodes'> & NodeLists>

const earlierIncident = z.object({ ...progressFields, partitions: z.preprocess(unpacked, progressFields.partitions) })

const contents = z.object({
  format: z.literal([PLAIN_FORMAT, PROGRESS_FORMAT]),
  clusterId: z.string(),
  ...progressFields,
  earlier: z.array(earlierIncident).exactOptional(),
})

/** A line is made, parsed and dropped as one: the text of a large record takes more memory than the record. */
const PARTITIONS_IN_A_LINE = 50
const LAST_LINE = ']}'
const NEWLINE = 0x0a

/** One JSON object, whose partitions come last and on lines of their own. */
export function* progressLines(
  clusterId: string,
  { partitions, earlier, ...own }: Progress,
  isPacked = partitions.length > MAX_PLAIN_PARTITIONS,
): Generator<string> {
  const rest = {
    ...withNodeLists(own),
    ...(earlier && { earlier: earlier.map(withNodeLists).map(withStoredPartitions) }),
  }
  const head = JSON.stringify({ format: isPacked ? PROGRESS_FORMAT : PLAIN_FORMAT, clusterId, ...rest, partitions: [] })
  yield head.slice(0, -LAST_LINE.length)
  let separator = '\n'
  for (const some of chunks(partitions, PARTITIONS_IN_A_LINE)) {
    const stored = some.map(storedPartition)
    yield separator + JSON.stringify(isPacked ? [packed(stored)] : stored).slice(1, -1)
    separator = ',\n'
  }
  yield `\n${LAST_LINE}\n`
}

function withStoredPartitions(incident: Pick<EarlierIncident, 'partitions'>): object {
  const stored = incident.partitions.map(storedPartition)
  const isPacked = stored.length > MAX_PLAIN_PARTITIONS
  return { ...incident, partitions: isPacked ? [...chunks(stored, PARTITIONS_IN_A_LINE)].map(packed) : stored }
}

/** Earlier releases read only the keys that follow from the unknown losses. */
function storedPartition(partition: WatchedPartition): object {
  return { ...partition, ...keysOfLosses(partition) }
}

export function progressText(clusterId: string, progress: Progress): string {
  return [...progressLines(clusterId, progress, false)].join('')
}

/** Null: some part of the file cannot be understood. The rest is not returned, since it would look complete. */
export function progressOf(bytes: Uint8Array): Stored<Progress> | null {
  return runAtOnce(parsingProgress(bytes))
}

/** `progressOf`, yielding where a caller can pause. */
export function* parsingProgress(bytes: Uint8Array): Generator<void, Stored<Progress> | null> {
  return (yield* parsingLines(bytes)) ?? storedOf(jsonOrNull(new TextDecoder().decode(bytes)))
}

/** Null: it is damaged, or not laid out as `progressLines` does it. */
function* parsingLines(bytes: Uint8Array): Generator<void, Stored<Progress> | null> {
  const decoder = new TextDecoder()
  let start = 0
  const nextLine = (): string => {
    const end = bytes.indexOf(NEWLINE, start)
    const line = end === -1 ? '' : decoder.decode(bytes.subarray(start, end))
    start = end === -1 ? bytes.length : end + 1
    return line
  }
  const first = nextLine()
  const head = first.endsWith(',"partitions":[') ? storedOf(jsonOrNull(first + LAST_LINE)) : null
  if (head === null) return null
  const partitions: WatchedPartition[] = []
  for (let goesOn = true; goesOn; ) {
    const line = nextLine()
    goesOn = line.endsWith(',')
    const some = watchedList().safeParse(unpacked(jsonOrNull(`[${goesOn ? line.slice(0, -1) : line}]`)))
    if (!some.success || some.data.length === 0) return null
    for (const partition of some.data) partitions.push(watchedOf(partition))
    yield
  }
  const isWhole = nextLine() === LAST_LINE && start === bytes.length
  return isWhole ? { ...head, value: { ...head.value, partitions } } : null
}

let compiled: typeof progressFields.partitions | undefined

/** Compiled on first use, which makes it several times faster. */
function watchedList(): typeof progressFields.partitions {
  compiled ??= z.compile(progressFields.partitions)
  return compiled
}

/** Parsing gives each partition its own copy of lists that most have in common, so those are shared again. */
function watchedOf(stored: z.infer<typeof watched>): WatchedPartition {
  const { unknownOn: _, lostOn: __, ...parsed } = stored
  const { state: seen } = parsed
  const brokers = (list: readonly number[] | null): readonly number[] | null => list && brokerLists.of(list)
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

function storedOf(json: unknown): Stored<Progress> | null {
  const parsed = contents.safeParse(isJsonObject(json) ? { ...json, partitions: unpacked(json.partitions) } : json)
  if (!parsed.success) return null
  const { format: _, clusterId, earlier, ...own } = parsed.data
  return { clusterId, value: { ...incidentOf(own), ...(earlier && { earlier: earlier.map(incidentOf) }) } }
}

function incidentOf(stored: z.infer<typeof earlierIncident>): EarlierIncident {
  return { ...withNodeRecords(stored), partitions: stored.partitions.map(watchedOf) }
}

function jsonOrNull(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}

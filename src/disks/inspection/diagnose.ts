import { dirname, join, relative } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import type { Layout } from '../../hosts/layout.js'
import {
  canDestroyRecords,
  isRemediable,
  KAFKA_REACTIONS,
  type KafkaReaction,
  type StartFault,
  startsWithoutItsData,
} from '../../incident/state/start-faults.js'
import { someNames } from '../../kafka/cluster/snapshot.js'
import { count } from '../../lib/text/wording.js'
import type { UnusableDir } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import { type BrokerFacts, brokerFactsOf, type StartCheckContext } from './broker-facts.js'
import type { FaultyPath, Remedy, StartCheck } from './check.js'
import type { LeftOutLogDir } from './former-dirs.js'
import type { Inspection } from './inspection.js'
import { KAFKA_VARIANTS } from './node.js'
import { SETTINGS_CHECKS } from './settings-checks.js'
import { START_CHECKS, type StartCheckCode } from './start-checks.js'
import { type LogDirFacts, readDiskFactsForStart } from './start-facts.js'

/** A fault with the files that have it, and the changes that remedy it. */
export interface DiagnosedFault extends StartFault {
  readonly code: StartCheckCode | 'noDirectory' | 'leftOutDirectory'
  readonly paths: readonly string[]
  readonly changes: readonly Change[]
}

/** What Kafka will do with the inspected directories. */
export interface StartDiagnosis {
  /** The faults, with the worst first. */
  readonly findings: readonly DiagnosedFault[]
  readonly start: NonNullable<Inspection['start']>
  /** Maps the path of each directory that is not mounted read-only to the folder that takes what a remedy moves. */
  readonly writable: ReadonlyMap<string, string>
  /** Whether the topic ids on disk were compared with a complete list of the cluster's partitions. */
  readonly isCompared: boolean
  /** Whether ZooKeeper mode was inferred from the disks alone, because the node's settings do not show it. */
  readonly isZookeeperAssumed: boolean
}

/** The context for a broker whose cluster cannot be read: only its id and its host's layout are known. */
export function startCheckContextWithoutCluster(broker: number, layout: Layout | null): StartCheckContext {
  return {
    broker,
    layout,
    clusterId: null,
    partitions: new Map(),
    hasAllPartitions: false,
    topicConfigs: new Map(),
    brokers: null,
    directoryIds: [],
    quorumEpochs: new Map(),
    hasRivalMetadata: false,
    voters: null,
    ranToTheEnd: false,
    spare: new Set(),
    saved: new Map(),
  }
}

const CHECKS = Object.entries(START_CHECKS) as [StartCheckCode, StartCheck][]

const EFFECTS: Readonly<Record<KafkaReaction, string>> = {
  destroys: ', so a start can destroy records',
  exits: ', so Kafka exits',
  offline: ', so Kafka takes the whole directory offline',
  empty: ', so Kafka serves an empty partition',
  unknown: ', so the outcome of a start is not known',
  unrecognised: ', so the outcome of a start is not known',
  starts: '',
}

const DELETED_RECORDS_RISK = 'Records that were deleted with DeleteRecords, and are still in a segment, reappear.'

/** Runs all start checks, and writes nothing. `unusable` holds the directories that could not even be listed. */
export async function diagnoseStart(
  files: Disks,
  inspection: Inspection,
  expected: StartCheckContext,
  unusable: readonly UnusableDir[],
  stop?: AbortSignal,
): Promise<StartDiagnosis> {
  const facts = brokerFactsOf(await readDiskFactsForStart(files, inspection, expected.layout, stop), expected)
  const all = [...unusable.map(noDirectory), ...facts.dirs.flatMap((dir) => findingsIn(dir, facts))]
  // A copy or a remedy keeps a broker from starting by replacing its meta.properties. Until that file is restored, no
  // other fault is reported.
  const held = all.filter(({ code }) => code === 'held')
  const findings = (held.length > 0 ? held : all).sort(
    (a, b) => KAFKA_REACTIONS.indexOf(a.reaction) - KAFKA_REACTIONS.indexOf(b.reaction),
  )
  const writable = facts.dirs.filter(({ space }) => !space.isReadOnly).map(({ path, aside }) => [path, aside] as const)
  return {
    findings,
    start: predictStart(findings, facts),
    writable: new Map(writable),
    isCompared: facts.hasAllPartitions,
    isZookeeperAssumed:
      facts.formattedFor === 'zookeeper' && facts.metadataDir?.metadata == null && facts.layout?.config?.mode == null,
  }
}

function noDirectory({ path, code }: UnusableDir): DiagnosedFault {
  return {
    code: 'noDirectory',
    reaction: 'unknown',
    directory: path,
    cause: `${path} ${code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`}, so Kafka exits or runs without its logs.`,
    remedy: 'Mount its volume. If an interrupted remedy has moved it, run undo-remedy.',
    cost: null,
    isAutomatic: false,
    paths: [path],
    changes: [],
  }
}

export function leftOutDirectory({ path, partitions }: LeftOutLogDir): DiagnosedFault {
  return {
    code: 'leftOutDirectory',
    reaction: 'empty',
    directory: path,
    cause: `${path} holds the records of ${someNames(partitions)} and is missing from log.dirs${EFFECTS.empty}.`,
    remedy:
      'Add it to log.dirs again. If the broker gets it from --override log.dirs, name its directories with --host-log-dirs.',
    cost: null,
    isAutomatic: false,
    paths: [path],
    changes: [],
  }
}

function findingsIn(dir: LogDirFacts, facts: BrokerFacts): DiagnosedFault[] {
  const all = findingsBy(dir, facts, true)
  if (!all.some(mayBeForeignDirectory)) return all
  // The settings name the wrong directory. Advice for its other faults, such as to format it or to move a foreign
  // folder out, would only make the empty start succeed.
  if (all.some(startsWithoutItsData))
    return findingsBy(dir, facts, false)
      .filter((one) => canDestroyRecords(one) || one.code in SETTINGS_CHECKS)
      .concat(all.filter(({ code }) => code === 'held'))
  // The disk may belong to another broker, so only the faults that raise this doubt are reported. If one of them has a
  // remedy, the faults that would destroy records are reported too, without remedies, so that they block the start.
  // Changed settings can be the reason for the doubt, so those faults stay as well.
  const destructive = all.some((one) => mayBeForeignDirectory(one) && isRemediable(one))
    ? findingsBy(dir, facts, false)
    : []
  return [
    ...all.filter((one) => mayBeForeignDirectory(one) || one.code === 'held' || one.code in SETTINGS_CHECKS),
    ...destructive.filter((one) => canDestroyRecords(one) && !(one.code in SETTINGS_CHECKS)),
  ]
}

function findingsBy(dir: LogDirFacts, facts: BrokerFacts, hasRemedies: boolean): DiagnosedFault[] {
  return CHECKS.flatMap(([code, check]) => {
    const found = check.find(dir, facts).map((hit) => (hasRemedies ? hit : { ...hit, remedy: null }))
    const hits = found.flatMap((hit) => judgeForKafkaKind(hit, check, dir, facts) ?? [])
    const alike = Map.groupBy(hits, ({ reaction, remedy }) => `${reaction} ${remedy === null} ${remedy?.accept}`)
    return [...alike.values()].flatMap(([first, ...more]) => (first ? findingOf(code, first, more, dir, facts) : []))
  })
}

/**
 * Whether the fault leaves it unproven that this is the broker's own directory, for example because the directory is
 * missing, or has another node's id. Its logs then cannot be taken for this broker's replicas. A fault with an
 * automatic remedy does not count.
 */
export function mayBeForeignDirectory(fault: StartFault): boolean {
  const { code, isAutomatic } = fault
  if (startsWithoutItsData(fault)) return true
  return !isAutomatic && ['otherCluster', 'otherNode', 'noMeta', 'unformatted', 'held', 'noDirectory'].includes(code)
}

type FaultyPathWithReaction = Required<FaultyPath>

/** Decides the reaction and remedy for this broker's kind of Kafka. Returns null if it is no fault for that kind. */
function judgeForKafkaKind(
  hit: FaultyPath,
  { reactions }: StartCheck,
  dir: LogDirFacts,
  facts: BrokerFacts,
): FaultyPathWithReaction | null {
  const [usual = null, ...others] = new Set(
    (facts.kafkaKind === null ? KAFKA_VARIANTS : [facts.kafkaKind]).map((line) => reactions[line]),
  )
  const remedy = hit.remedy !== null && isPermitted(hit.remedy, dir, facts) ? hit.remedy : null
  if (others.length > 0) {
    // The kind of Kafka is unknown and the kinds react differently, so no remedy can be proven right.
    return { ...hit, reaction: 'unknown', remedy: remedy && { accept: 'unprovenRemedy', ...remedy } }
  }
  if (usual === null) return null
  const reaction = hit.reaction ?? usual
  return { ...hit, reaction: reaction === 'offline' ? reactionToFailure(dir, facts) : reaction, remedy }
}

/** Predicts whether the broker exits or runs on if this directory fails during its start. */
function reactionToFailure(
  dir: LogDirFacts,
  { layout, dirs, metadataDir, kafkaKind, role }: BrokerFacts,
): KafkaReaction {
  // A broker halts if it loses the directory of its metadata log, or its only log directory.
  const isOnlyDir = layout?.logDirs.length === dirs.filter(({ isScanned }) => !isScanned).length + 1
  if (isOnlyDir || (dir === metadataDir && kafkaKind !== 'zookeeper')) return 'exits'
  // In ZooKeeper mode, Kafka 3.9 runs on without the directory and 2.8 exits. The disks do not show the version.
  if (kafkaKind === 'zookeeper') return 'unknown'
  // On 3.9, a combined broker and controller that was killed also refuses the partitions of its other directories. So
  // after an unclean stop, the outcome is known only for a node that is certainly not a controller.
  return role !== 'broker' && !dir.isCleanShutdown ? 'unknown' : 'offline'
}

/**
 * Whether the remedy is allowed. It must not write to a read-only mount. It also must not move a log directory, the
 * metadata directory or server.log, or any parent of these.
 */
function isPermitted({ changes }: Remedy, dir: LogDirFacts, { layout, dirs }: BrokerFacts): boolean {
  const configured = [
    ...(layout?.logDirs ?? []),
    layout?.serverLog ?? '',
    ...dirs.flatMap(({ path, realPath }) => [path, realPath]),
  ]
  const isConfigured = (path: string): boolean => configured.some((one) => `${one}/`.startsWith(`${path}/`))
  const moved = changes.filter(({ kind }) => kind === 'aside' || kind === 'rename').map(({ path }) => path)
  const spellings = moved.flatMap((path) => [path, join(dir.realPath, relative(dir.path, path))])
  return !dir.space.isReadOnly && !spellings.some(isConfigured)
}

function findingOf(
  code: StartCheckCode,
  first: FaultyPathWithReaction,
  more: readonly FaultyPathWithReaction[],
  dir: LogDirFacts,
  facts: BrokerFacts,
): DiagnosedFault {
  const check: StartCheck = START_CHECKS[code]
  const { reaction, remedy } = first
  const paths = [first, ...more].map(({ path }) => path)
  const words = (text: StartCheck['cost']): string | null =>
    typeof text === 'function' ? text(dir, facts, paths) : (text ?? null)
  const risk = remedy?.accept === 'deletedRecords' ? DELETED_RECORDS_RISK : remedy?.accept && words(check.risk)
  const others = more.length === 0 ? '' : ` (and ${count(more.length)} more)`
  return {
    code,
    reaction,
    directory: dir.path,
    cause: `${first.path}${others} ${check.is}${EFFECTS[reaction]}.`,
    remedy: words(remedy === null ? (check.byHand ?? check.remedy) : check.remedy),
    cost: (remedy && [risk, words(check.cost)].filter(Boolean).join(' ')) || null,
    isAutomatic: remedy !== null && remedy.accept === undefined,
    ...(remedy?.accept !== undefined && { accept: remedy.accept }),
    ...(check.endsOnceSecured && { endsOnceSecured: true }),
    paths,
    changes: [first, ...more].flatMap((hit) => hit.remedy?.changes ?? []),
  }
}

/**
 * Predicts whether the broker starts, given all faults together. One fault can mask another. Example: a foreign folder
 * makes Kafka exit, but not in a directory that it cannot lock, because it never lists that directory. So an exit is
 * certain only if no other fault masks it.
 */
function predictStart(findings: readonly DiagnosedFault[], { dirs }: BrokerFacts): StartDiagnosis['start'] {
  const has = (...reactions: KafkaReaction[]): boolean => findings.some(({ reaction }) => reactions.includes(reaction))
  const hides = (other: DiagnosedFault, exit: DiagnosedFault): boolean => {
    if (other.reaction === 'exits') return false
    const [, check] = CHECKS.find(([code]) => code === other.code) ?? []
    if (check?.isMetFirst === true) return other.directory === exit.directory || exit.code === 'twin'
    // Kafka stops loading a log at its first bad file.
    const folders = new Set(exit.paths.map((path) => dirname(path)))
    folders.delete(exit.directory)
    return other.reaction !== 'starts' && other.paths.some((path) => folders.has(dirname(path)))
  }
  const exits = findings.filter(({ reaction }) => reaction === 'exits')
  if (exits.some((exit) => !findings.some((other) => hides(other, exit)))) return 'exits'
  if (has('exits', 'destroys', 'unknown', 'unrecognised')) return 'unknown'
  const offline = new Set(findings.filter(({ reaction }) => reaction === 'offline').map(({ directory }) => directory))
  return offline.size > 0 && dirs.every(({ path, isScanned }) => !isScanned || offline.has(path)) ? 'exits' : 'starts'
}

/**
 * Orders the changes of all remedies so that each can be made. Changes of ownership come first. Other changes directly
 * inside a folder that a remedy moves are dropped, and the next diagnosis finds those faults again.
 */
export function orderedRemedyChanges(findings: readonly DiagnosedFault[]): Change[] {
  const moved = new Set(
    findings.flatMap(({ changes }) =>
      changes.flatMap(({ kind, path }) => (kind === 'aside' || kind === 'rename' ? path : [])),
    ),
  )
  const all = findings.flatMap(({ changes }) =>
    changes.filter(({ kind, path }) => kind === 'own' || !moved.has(dirname(path))),
  )
  return [...all.filter(({ kind }) => kind === 'own'), ...all.filter(({ kind }) => kind !== 'own')]
}

/** Adds the faults to an inspection, and marks which directories and logs Kafka will serve, if that is known. */
export function withDiagnosis(inspection: Inspection, { findings, start }: StartDiagnosis): Inspection {
  const unserved = new Set(
    findings.flatMap(({ code, reaction, paths }) => {
      if (code === 'setAside' || code === 'deletedTopic') return paths
      return reaction === 'empty' ? paths.map((path) => dirname(path)) : []
    }),
  )
  const directories = inspection.directories.map((directory) => {
    const isOffline = findings.some((one) => one.reaction === 'offline' && one.directory === directory.path)
    const online = start === 'starts' && !isOffline
    const logs = directory.logs.map((log) => ({
      ...log,
      served: online && log.role === 'current' && !unserved.has(`${directory.path}/${log.folder}`),
    }))
    return start === 'unknown' ? directory : { ...directory, logs, online }
  })
  return { ...inspection, directories, faults: findings.map(toStartFault), start }
}

export function toStartFault({ paths: _, changes: __, ...fault }: DiagnosedFault): StartFault {
  return fault
}

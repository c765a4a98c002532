import { dirname, join, relative } from 'node:path'
import { isDestructive, isRemediable, REACTIONS, type Reaction, type StartFault } from '../../incident/start-faults.js'
import { groupBy } from '../../lib/groups.js'
import { count } from '../../lib/text/wording.js'
import type { Files } from '../files/files.js'
import type { Layout } from '../files/layout.js'
import type { UnusableDir } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import type { Hit, Remedy, StartCheck } from './check.js'
import type { Inspection } from './inspection.js'
import { LINES } from './node.js'
import { type Expected, type Scene, sceneOf } from './scene.js'
import { type CheckCode, START_CHECKS } from './start-checks.js'
import { type DirFacts, readStartFacts } from './start-facts.js'

/** A fault with the files that have it, and the changes that remedy it. */
export interface Finding extends StartFault {
  readonly code: CheckCode | 'noDirectory'
  readonly paths: readonly string[]
  readonly changes: readonly Change[]
}

/** What Kafka will do with the inspected directories. */
export interface Diagnosis {
  /** Worst first. */
  readonly findings: readonly Finding[]
  readonly start: NonNullable<Inspection['start']>
  /** By each directory that a remedy can write to: its path without links. */
  readonly writable: ReadonlyMap<string, string>
  /** Whether the topic ids were compared with all of the cluster's. */
  readonly isCompared: boolean
}

/** What is known of a broker without a cluster. */
export function expectedOf(broker: number, layout: Layout | null): Expected {
  return {
    broker,
    layout,
    clusterId: null,
    partitions: new Map(),
    hasAllPartitions: false,
    topicConfigs: new Map(),
    brokers: null,
    directoryIds: [],
    voters: null,
    ranToTheEnd: false,
    spare: new Set(),
    saved: new Map(),
  }
}

const CHECKS = Object.entries(START_CHECKS) as [CheckCode, StartCheck][]

const EFFECTS: Readonly<Record<Reaction, string>> = {
  destroys: ', so a start can destroy records',
  exits: ', so Kafka exits',
  offline: ', so Kafka takes the whole directory offline',
  empty: ', so Kafka serves an empty partition',
  unknown: ', so the outcome of a start is not known',
  unrecognised: ', so the outcome of a start is not known',
  starts: '',
}

const REAPPEAR = 'Records that were deleted with DeleteRecords, and are still in a segment, reappear.'

/** It writes nothing. `unusable`: the broker's directories that the inspection lacks, since they cannot be listed. */
export async function diagnose(
  files: Files,
  inspection: Inspection,
  expected: Expected,
  unusable: readonly UnusableDir[],
  stop?: AbortSignal,
): Promise<Diagnosis> {
  const scene = sceneOf(await readStartFacts(files, inspection, expected.layout, stop), expected)
  const all = [...unusable.map(noDirectory), ...scene.dirs.flatMap((dir) => findingsIn(dir, scene))]
  // A hold hides whose disks they are, and all else is judged once it is released.
  const held = all.filter(({ code }) => code === 'held')
  const findings = (held.length > 0 ? held : all).sort(
    (a, b) => REACTIONS.indexOf(a.reaction) - REACTIONS.indexOf(b.reaction),
  )
  const writable = scene.dirs
    .filter(({ space }) => !space.isReadOnly)
    .map(({ path, realPath }) => [path, realPath] as const)
  return { findings, start: startOf(findings, scene), writable: new Map(writable), isCompared: scene.hasAllPartitions }
}

function noDirectory({ path, code }: UnusableDir): Finding {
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

function findingsIn(dir: DirFacts, scene: Scene): Finding[] {
  const all = findingsBy(dir, scene, true)
  if (!all.some(isForeign)) return all
  // Nothing else is changed on a disk that may belong elsewhere. What a start on it would destroy still holds the start.
  const destructive = all.some((one) => isForeign(one) && isRemediable(one)) ? findingsBy(dir, scene, false) : []
  return [...all.filter((one) => isForeign(one) || one.code === 'held'), ...destructive.filter(isDestructive)]
}

function findingsBy(dir: DirFacts, scene: Scene, hasRemedies: boolean): Finding[] {
  return CHECKS.flatMap(([code, check]) => {
    const found = check.find(dir, scene).map((hit) => (hasRemedies ? hit : { ...hit, remedy: null }))
    const hits = found.flatMap((hit) => judged(hit, check, dir, scene) ?? [])
    const alike = groupBy(hits, ({ reaction, remedy }) => `${reaction} ${remedy === null} ${remedy?.accept}`)
    return [...alike.values()].flatMap(([first, ...more]) => (first ? findingOf(code, first, more, dir, scene) : []))
  })
}

/** Whether the directory is not shown to be this broker's, so that its logs say nothing about the broker's replicas. */
export function isForeign({ code, isAutomatic }: Pick<StartFault, 'code' | 'isAutomatic'>): boolean {
  return !isAutomatic && ['otherCluster', 'otherNode', 'noMeta', 'unformatted', 'held', 'noDirectory'].includes(code)
}

type Judged = Required<Hit>

/** Applies what holds for every check: it counts only for the kinds of Kafka that it names. Null: not for this one. */
function judged(hit: Hit, { reactions }: StartCheck, dir: DirFacts, scene: Scene): Judged | null {
  const [usual = null, ...others] = new Set((scene.line === null ? LINES : [scene.line]).map((line) => reactions[line]))
  const remedy = hit.remedy !== null && isPermitted(hit.remedy, dir, scene) ? hit.remedy : null
  if (others.length > 0) {
    return { ...hit, reaction: 'unknown', remedy: remedy && { accept: 'unprovenRemedy', ...remedy } }
  }
  if (usual === null) return null
  const reaction = hit.reaction ?? usual
  return { ...hit, reaction: reaction === 'offline' ? reactionToFailure(dir, scene) : reaction, remedy }
}

/** What becomes of a broker if this directory fails while it starts. */
function reactionToFailure(dir: DirFacts, { layout, dirs, metadataDir, line, role }: Scene): Reaction {
  // A broker halts without the directory of its metadata log, and without its last log directory.
  const isOnlyDir = layout?.logDirs.length === dirs.filter(({ isScanned }) => !isScanned).length + 1
  if (isOnlyDir || (dir === metadataDir && line !== 'zookeeper')) return 'exits'
  // In ZooKeeper mode 3.9 goes on without the directory and 2.8 exits, and the disks do not tell the two apart.
  if (line === 'zookeeper') return 'unknown'
  // A combined node of 3.9 that was killed then refuses the partitions of its other directories too.
  return role !== 'broker' && !dir.isCleanShutdown ? 'unknown' : 'offline'
}

/** No remedy writes to a read-only mount, or moves a directory that a setting names, or a folder above one. */
function isPermitted({ changes }: Remedy, dir: DirFacts, { layout, dirs }: Scene): boolean {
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

function findingOf(code: CheckCode, first: Judged, more: readonly Judged[], dir: DirFacts, scene: Scene): Finding {
  const check: StartCheck = START_CHECKS[code]
  const { reaction, remedy } = first
  const words = (text: StartCheck['cost']): string | null =>
    typeof text === 'function' ? text(dir, scene) : (text ?? null)
  const risk = remedy?.accept === 'deletedRecords' ? REAPPEAR : remedy?.accept && words(check.risk)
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
    paths: [first, ...more].map(({ path }) => path),
    changes: [first, ...more].flatMap((hit) => hit.remedy?.changes ?? []),
  }
}

/**
 * Each reaction is that to one fault alone. Example: a foreign folder ends a start, but not in a directory that Kafka
 * may not lock, since it then never lists that directory. So an exit is certain only where no such fault can hide it.
 */
function startOf(findings: readonly Finding[], { dirs }: Scene): Diagnosis['start'] {
  const has = (...reactions: Reaction[]): boolean => findings.some(({ reaction }) => reactions.includes(reaction))
  const hides = (other: Finding, exit: Finding): boolean => {
    if (other.reaction === 'exits') return false
    const check: Partial<StartCheck> = other.code === 'noDirectory' ? {} : START_CHECKS[other.code]
    if (check.isMetFirst === true) return other.directory === exit.directory || exit.code === 'twin'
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
 * The changes of all findings, in an order in which each can be made: owners first, and nothing inside a folder that
 * another remedy moves. A later diagnosis finds what is left.
 */
export function changesOf(findings: readonly Finding[]): Change[] {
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

/** The inspection with its findings, and with the directories and folders that Kafka will use, where that is known. */
export function withDiagnosis(inspection: Inspection, { findings, start }: Diagnosis): Inspection {
  const unserved = new Set(
    findings.flatMap(({ code, reaction, paths }) =>
      code === 'setAside' ? paths : reaction === 'empty' ? paths.map((path) => dirname(path)) : [],
    ),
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
  return { ...inspection, directories, faults: findings.map(faultOf), start }
}

export function faultOf({ paths: _, changes: __, ...fault }: Finding): StartFault {
  return fault
}

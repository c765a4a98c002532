import { dirname } from 'node:path'
import { REACTIONS, type Reaction, type StartFault } from '../../incident/start-faults.js'
import { groupBy } from '../../lib/groups.js'
import { count } from '../../lib/text/wording.js'
import type { Files } from '../files/files.js'
import type { Change } from '../remedy/changes.js'
import type { Inspection } from './inspection.js'
import { type Expected, type Scene, sceneOf } from './scene.js'
import { type FaultCode, type Hit, START_CHECKS, type StartCheck } from './start-checks.js'
import { type DirFacts, readStartFacts } from './start-facts.js'

/** A fault with the files that have it, and the changes that remedy it. */
export interface Finding extends StartFault {
  readonly code: FaultCode
  readonly paths: readonly string[]
  readonly changes: readonly Change[]
}

/** What is known of a broker without a cluster. */
export function expectedOf(broker: number, isVoter: boolean | null = null): Expected {
  return {
    broker,
    clusterId: null,
    partitions: null,
    knownIds: new Map(),
    brokers: null,
    directoryIds: [],
    isVoter,
    spare: new Set(),
  }
}

const CHECKS = Object.entries(START_CHECKS) as [FaultCode, StartCheck][]

const EFFECTS: Readonly<Record<Reaction, string>> = {
  exits: ', so Kafka exits',
  offline: ', so Kafka takes the whole directory offline',
  empty: ', so Kafka serves an empty partition',
  starts: '',
}

/** What Kafka will do with the inspected directories, worst first. It writes nothing. */
export async function diagnose(
  files: Files,
  inspection: Inspection,
  expected: Expected,
  stop?: AbortSignal,
): Promise<Finding[]> {
  const scene = sceneOf(await readStartFacts(files, inspection, stop), expected)
  const found = scene.dirs.flatMap((dir) => {
    const all = CHECKS.flatMap(([code, check]) => {
      const alike = groupBy(check.find(dir, scene), (hit) => `${hit.reaction} ${hit.changes === null}`)
      return [...alike.values()].map((hits) => findingOf(code, hits, dir, scene))
    })
    // Nothing is changed on a disk that may belong elsewhere.
    return all.some(isForeign) ? all.filter(isForeign) : all
  })
  return found.sort((a, b) => REACTIONS.indexOf(a.reaction) - REACTIONS.indexOf(b.reaction))
}

/** Whether the directory is not shown to be this broker's, so that its logs say nothing about the broker's replicas. */
export function isForeign({ code, isAutomatic }: Pick<StartFault, 'code' | 'isAutomatic'>): boolean {
  return !isAutomatic && ['otherCluster', 'otherNode', 'noMeta', 'unformatted', 'held'].includes(code)
}

function findingOf(code: FaultCode, hits: readonly Hit[], dir: DirFacts, scene: Scene): Finding {
  const check: StartCheck = START_CHECKS[code]
  const own = hits[0]?.reaction ?? check.reaction
  // A broker halts without the directory of its metadata log.
  const reaction = own === 'offline' && dir.metadata !== null ? 'exits' : own
  const paths = hits.map(({ path }) => path)
  const isAutomatic = hits.every(({ changes }) => changes !== null)
  const words = (text: StartCheck['cost']): string | null =>
    typeof text === 'function' ? text(dir, scene) : (text ?? null)
  const more = paths.length === 1 ? '' : ` (and ${count(paths.length - 1)} more)`
  return {
    code,
    reaction,
    directory: dir.path,
    cause: `${paths[0]}${more} ${check.is}${EFFECTS[reaction]}.`,
    remedy: words(isAutomatic ? check.remedy : check.byHand),
    cost: isAutomatic ? words(check.cost) : null,
    isAutomatic,
    paths,
    changes: hits.flatMap(({ changes }) => changes ?? []),
  }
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
  const isInMoved = (path: string): boolean => moved.has(dirname(path))
  const all = findings.flatMap(({ code, changes }) =>
    changes.filter(({ kind, path }) => kind === 'own' || code === 'stray' || !isInMoved(path)),
  )
  return [...all.filter(({ kind }) => kind === 'own'), ...all.filter(({ kind }) => kind !== 'own')]
}

/** The inspection with its findings, and with the folders that Kafka will serve. */
export function withFindings(inspection: Inspection, findings: readonly Finding[]): Inspection {
  const unserved = new Set(
    findings.flatMap(({ code, reaction, paths }) =>
      code === 'setAside' ? paths : reaction === 'empty' ? paths.map((path) => dirname(path)) : [],
    ),
  )
  const isDown = (directory: string): boolean =>
    findings.some((one) => one.reaction === 'exits' || (one.reaction === 'offline' && one.directory === directory))
  const directories = inspection.directories.map((directory) => ({
    ...directory,
    logs: directory.logs.map((log) => ({
      ...log,
      served: log.role === 'current' && !isDown(directory.path) && !unserved.has(`${directory.path}/${log.folder}`),
    })),
  }))
  return { ...inspection, directories, faults: findings.map(faultOf) }
}

export function faultOf({ paths: _, changes: __, ...fault }: Finding): StartFault {
  return fault
}

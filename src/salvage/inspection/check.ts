import { join } from 'node:path'
import type { Reaction, RemedyCode } from '../../incident/start-faults.js'
import { shellWord } from '../../lib/text/command-text.js'
import type { Change } from '../remedy/changes.js'
import type { Line } from './node.js'
import type { Scene } from './scene.js'
import type { DirFacts, LogFacts } from './start-facts.js'

/** What the program can do about one file or folder. */
export interface Remedy {
  readonly changes: readonly Change[]
  /** The risk that the operator has to accept. Absent: the evidence excludes every other explanation of the fault. */
  readonly accept?: RemedyCode
}

/** One file or folder with a fault. */
export interface Hit {
  readonly path: string
  /** Absent: that of the check. */
  readonly reaction?: Reaction
  /** Null: it takes a person. */
  readonly remedy: Remedy | null
}

type Words = string | ((dir: DirFacts, scene: Scene) => string | null)

/** One kind of fault. A check is true only where test/kafka/starts has seen a real broker agree with it. */
export interface StartCheck {
  /** What each kind of Kafka does about it. Null: it is no fault there. */
  readonly reactions: Readonly<Record<Line, Reaction | null>>
  /** Follows the path in a sentence. */
  readonly is: string
  /** What the changes do. Absent: there are never any. */
  readonly remedy?: string
  /** The other explanation, under which an unproven remedy is wrong. */
  readonly risk?: Words
  /** What the remedy costs even where it is right. */
  readonly cost?: Words
  /** What a person does where there are no changes. */
  readonly byHand?: Words
  /** Kafka may give up the directory before it reads any log, and then never meets the other faults. */
  readonly isMetFirst?: true
  find(dir: DirFacts, scene: Scene): readonly Hit[]
}

export const MOVE = 'Move it out of the log directory.'

export function everywhere(reaction: Reaction): StartCheck['reactions'] {
  return { kraft: reaction, earlyKraft: reaction, zookeeper: reaction }
}

export function inKraft(reaction: Reaction): StartCheck['reactions'] {
  return { kraft: reaction, earlyKraft: reaction, zookeeper: null }
}

export function aside(path: string): Change {
  return { kind: 'aside', path }
}

/** Writes a file in place of the one that may be there. */
export function rewrite(path: string, text: string, exists: boolean, { user }: Scene): Change[] {
  const { uid, gid, mode } = user
  return [...(exists ? [aside(path)] : []), { kind: 'write', path, text, owner: { uid, gid, mode } }]
}

/** A remedy that is automatic with proof, and offered without. */
export function provenIf(isProven: boolean, changes: readonly Change[]): Remedy {
  return isProven ? { changes } : { changes, accept: 'unprovenRemedy' }
}

/** Beside the root of a volume lies another file system, which a container discards. So no record is moved there. */
export function ifRecordsMayMove({ isMountPoint }: DirFacts, remedy: Remedy): Remedy | null {
  return isMountPoint ? null : remedy
}

export function when(isFound: boolean, path: string, remedy: Remedy | null, reaction?: Reaction): Hit[] {
  return isFound ? [{ path, remedy, ...(reaction && { reaction }) }] : []
}

type OfLog<Result> = (log: LogFacts, scene: Scene, dir: DirFacts) => Result

/** For the logs that Kafka loads, whatever their suffix. */
export function ofEachLog(find: OfLog<readonly Hit[]>): StartCheck['find'] {
  return (dir, scene) => (dir.isScanned ? dir.logs.flatMap((log) => find(log, scene, dir)) : [])
}

/** @param file the one in the log's folder that has the fault */
export function eachLog(isFound: OfLog<boolean>, file = '', remedyOf?: OfLog<Remedy | null>): StartCheck['find'] {
  return ofEachLog((log, scene, dir) =>
    isFound(log, scene, dir) ? [{ path: join(log.path, file), remedy: remedyOf?.(log, scene, dir) ?? null }] : [],
  )
}

/** How to keep the records of a broker's disks before a start that can destroy them. */
export function saveAdvice({ dirs, layout }: Scene, logs: readonly LogFacts[] = []): string {
  const paths = dirs.filter(({ isScanned }) => isScanned).flatMap(({ path }) => ['--log-dir', path])
  const topics = [...new Set(logs.map(({ topic }) => topic))].flatMap((topic) => ['--topic', topic])
  const command = `"salvage take ${[...paths, ...topics].map(shellWord).join(' ')} --output FOLDER"`
  return layout === null ? command : `${command} and the same options as here`
}

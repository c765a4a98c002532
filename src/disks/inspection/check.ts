import { join } from 'node:path'
import type { Ownership } from '../../hosts/files.js'
import type { KafkaReaction, RemedyRiskCode } from '../../incident/state/start-faults.js'
import { shellWord } from '../../lib/text/command-text.js'
import type { Change } from '../remedy/changes.js'
import type { BrokerFacts } from './broker-facts.js'
import type { KafkaVariant } from './node.js'
import type { LogDirFacts, LogFacts } from './start-facts.js'

/** The file changes with which the program can fix a fault in one file or folder. */
export interface Remedy {
  readonly changes: readonly Change[]
  /** The risk that the operator has to accept. It is absent if the evidence proves that the remedy is right. */
  readonly accept?: RemedyRiskCode
}

/** One file or folder with a fault. */
export interface FaultyPath {
  readonly path: string
  /** Kafka's reaction to this particular path, if it differs from the check's usual reaction. */
  readonly reaction?: KafkaReaction
  /** Null if the operator has to fix the fault by hand. */
  readonly remedy: Remedy | null
}

/** `paths` are the faulty files or folders that the text is about. */
type MessageText = string | ((dir: LogDirFacts, facts: BrokerFacts, paths: readonly string[]) => string | null)

/** A check for one kind of fault. Trust its reactions only where test/real-brokers/starts confirms them on a real broker. */
export interface StartCheck {
  /** How each kind of Kafka reacts to the fault. Null means that it is no fault for that kind. */
  readonly reactions: Readonly<Record<KafkaVariant, KafkaReaction | null>>
  /** Describes the fault in words that follow the path in a sentence, such as "is damaged". */
  readonly is: string
  /** Describes the remedy to the operator. It is absent if the program never has one for this fault. */
  readonly remedy?: MessageText
  /** An unproven remedy assumes a cause for the fault. This text says what goes wrong if that assumption is false. */
  readonly risk?: MessageText
  /** Describes the side effects that the remedy has even when it is right. */
  readonly cost?: MessageText
  /** Instructions for the operator, for the cases in which the program has no remedy. */
  readonly byHand?: MessageText
  /** Set if this fault may make Kafka give up on the directory before it reads any log, which hides other faults. */
  readonly isMetFirst?: true
  /** Set if the fault stops mattering once another broker leads the partition, or once its records are saved. */
  readonly endsOnceSecured?: true
  find(dir: LogDirFacts, facts: BrokerFacts): readonly FaultyPath[]
}

export const MOVE_OUT_OF_LOG_DIR_TEXT = 'Move it out of the log directory.'

export function sameReactionInAllKafkaVariants(reaction: KafkaReaction): StartCheck['reactions'] {
  return { kraft: reaction, earlyKraft: reaction, zookeeper: reaction }
}

export function reactionOnlyInKraft(reaction: KafkaReaction): StartCheck['reactions'] {
  return { kraft: reaction, earlyKraft: reaction, zookeeper: null }
}

export function moveAsideChange(path: string): Change {
  return { kind: 'aside', path }
}

/** The changes that write a file, after moving any existing one aside. */
export function replaceFileChanges(
  path: string,
  text: string,
  exists: boolean,
  { user }: { readonly user: Ownership },
): Change[] {
  const { uid, gid, mode } = user
  return [...(exists ? [moveAsideChange(path)] : []), { kind: 'write', path, text, owner: { uid, gid, mode } }]
}

/** Builds a remedy that is automatic if it is proven right. Otherwise the operator has to accept a risk first. */
export function remedyAutomaticIfProven(isProven: boolean, changes: readonly Change[]): Remedy {
  return isProven ? { changes } : { changes, accept: 'unprovenRemedy' }
}

/** Returns a list with one faulty path if `isFound` is true, and an empty list otherwise. */
export function faultIf(isFound: boolean, path: string, remedy: Remedy | null, reaction?: KafkaReaction): FaultyPath[] {
  return isFound ? [{ path, remedy, ...(reaction && { reaction }) }] : []
}

type LogFunction<Result> = (log: LogFacts, facts: BrokerFacts, dir: LogDirFacts) => Result

/** Runs `find` on every log folder that Kafka loads, including -stray, -future and -delete folders. */
export function findFaultsInEachLog(find: LogFunction<readonly FaultyPath[]>): StartCheck['find'] {
  return (dir, facts) => (dir.isScanned ? dir.logs.flatMap((log) => find(log, facts, dir)) : [])
}

/** Reports a fault for each log that matches `isFound`. `file` names the faulty file within the log's folder. */
export function faultInEachLogWhere(
  isFound: LogFunction<boolean>,
  file = '',
  remedyOf?: LogFunction<Remedy | null>,
): StartCheck['find'] {
  return findFaultsInEachLog((log, facts, dir) =>
    isFound(log, facts, dir) ? [{ path: join(log.path, file), remedy: remedyOf?.(log, facts, dir) ?? null }] : [],
  )
}

/** Builds the command that saves a broker's records before a start that could destroy them. */
export function salvageCommandText({ dirs, layout }: BrokerFacts, logs: readonly LogFacts[] = []): string {
  const paths = dirs.filter(({ isScanned }) => isScanned).flatMap(({ path }) => ['--log-dir', path])
  const topics = [...new Set(logs.map(({ topic }) => topic))].flatMap((topic) => ['--topic', topic])
  const command = `"salvage take ${[...paths, ...topics].map(shellWord).join(' ')} --output FOLDER"`
  return layout === null ? command : `${command} and the same options as here`
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Action, StateQuestion } from '../../assessment/steps/step.js'
import { ANSWERS } from '../../assessment/steps/text.js'
import { DISK_STATES, type DiskState } from '../../incident/detectors/declarations.js'
import { disksIn } from '../../incident/disks.js'
import type { IncidentStores } from '../../incident/incident-stores.js'

/** What the operator says about a broker. */
export interface Statement {
  readonly broker: number
  readonly disks: DiskState
  /** Each is a log directory's path on the broker, or the path at which this machine can read one. */
  readonly logDirs: readonly string[]
  /** The broker's original disks are back in place, although it was seen with empty logs. */
  readonly isOldDiskBack: boolean
}

export interface DeclarePorts extends IncidentStores {
  /**
   * The broker and cluster that a directory of this machine belongs to. Rejects with one line if it is no log directory,
   * or if its broker runs and must not.
   */
  identify(
    path: string,
    options?: { readonly mayRun: boolean },
  ): Promise<{ readonly broker: number; readonly clusterId: string | null }>
}

/** Puts the questions of a `declare` step to the operator. Each resolves with null if the operator cancels. */
export interface Answerer {
  state(question: StateQuestion): Promise<DiskState | null>
  /** The paths at which this machine reads the broker's disks. `disks`: their state, as declared. */
  mounts(disks: DiskState): Promise<readonly string[] | null>
  /** The directories that were emptied, as the broker spells them. Empty: all. */
  emptiedDirs(): Promise<readonly string[] | null>
  /** The paths at which this machine writes a surviving broker's log directories. Empty: no copy is made. */
  copyDirs(): Promise<readonly string[] | null>
}

/** Asks what the step needs to know, and makes a statement of the answers. Null: the operator has cancelled. */
export async function askStatement(
  { broker, question, logDir }: Action & { readonly kind: 'declare' },
  { incident }: Pick<Assessment, 'incident'>,
  answerer: Answerer,
): Promise<Statement | null> {
  if (question === 'copy') {
    const logDirs = await answerer.copyDirs()
    return logDirs && { broker, disks: 'intact', logDirs, isOldDiskBack: false }
  }
  const disks =
    question === 'mount'
      ? (disksIn(incident)(broker).pending.at(-1)?.disks ?? 'intact')
      : await answerer.state(question)
  if (disks === null) return null
  // A broker that starts truncates before its log can be read, so an intact disk is worth reading too.
  const mayBeRead = question === 'mount' || disks === 'readable' || (disks === 'intact' && question !== 'returned')
  const paths = mayBeRead
    ? await answerer.mounts(disks)
    : question === 'down' && disks === 'emptied'
      ? await answerer.emptiedDirs()
      : []
  const failed = logDir === null || question === 'mount' ? [] : [logDir]
  return paths && { broker, disks, logDirs: [...failed, ...paths], isOldDiskBack: false }
}

/** Why and how to make a broker's disk readable on this machine. */
export function mountAdvice(broker: number | null, disks: DiskState): string {
  const how = 'mount or copy the disk here, read-only'
  const instead = 'If you cannot, stop here and run "kafka-recovery inspect --log-dir DIR --output FILE" on its host.'
  return disks === 'intact'
    ? `If you can, ${how}. Then nothing on it is cut unsaved when broker ${broker} starts. ${instead}`
    : `Keep broker ${broker} stopped, and ${how}. ${instead}`
}

/** The state that a typed word names. Null: the word is no answer to this question. */
export function typedState(question: StateQuestion, word: string): DiskState | null {
  return DISK_STATES.find((state) => state === word.trim() && state in ANSWERS[question]) ?? null
}

/** The paths of a typed list with commas. */
export function typedPaths(list: string): string[] {
  return list
    .split(',')
    .map((path) => path.trim())
    .filter((path) => path !== '')
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { ANSWERS } from '../../assessment/steps/text.js'
import { DISK_STATES, type DiskState } from '../../incident/detectors/declarations.js'
import { disksIn } from '../../incident/disks.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { Operator, Question } from './operator.js'
import type { Job } from './performing.js'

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

const HOW_TO_CHECK =
  'Not sure? On the host, run "ls -l" in each directory of log.dirs: an original disk has partition folders from before the outage. If the host does not answer and you cannot wait, say gone, and keep that broker stopped.'

/** Asks what a `declare` step needs to know, and makes a statement of the answers. Null: the operator has cancelled. */
export async function askStatement(
  { step, action, assessment }: Job<'declare'>,
  operator: Pick<Operator, 'ask'>,
): Promise<Statement | null> {
  const { broker, question, logDir } = action
  const ask = (about: Question['about'], label: string, advice: string, choices = {}): ReturnType<Operator['ask']> =>
    operator.ask({ step, assessment, about, label, advice, choices })
  const here = `Paths of the log directories of broker ${broker} on this machine, with commas`
  if (question === 'copy') {
    const logDirs = await ask('copyDirs', `${here} (empty: no copy):`, copyAdvice(step, assessment))
    return logDirs && { broker, disks: 'intact', logDirs, isOldDiskBack: false }
  }
  let disks: DiskState | undefined = disksIn(assessment.incident)(broker).pending.at(-1)?.disks ?? 'intact'
  if (question !== 'mount') {
    const choices = ANSWERS[question]
    const answer = await ask('state', `Type one of: ${Object.keys(choices).join(', ')}`, HOW_TO_CHECK, choices)
    disks = DISK_STATES.find((state) => state === answer?.[0])
  }
  if (disks === undefined) return null
  // A broker that starts truncates before its log can be read, so an intact disk is worth reading too.
  const mayBeRead = question === 'mount' || disks === 'readable' || (disks === 'intact' && question !== 'returned')
  const emptied = `Paths of the emptied directories on broker ${broker}, with commas (empty: all):`
  const paths = mayBeRead
    ? await ask('mounts', `${here} (empty: none):`, mountAdvice(broker, disks))
    : question === 'down' && disks === 'emptied'
      ? await ask('emptiedDirs', emptied, 'Spell each as in log.dirs.')
      : []
  const failed = logDir === null || question === 'mount' ? [] : [logDir]
  return paths && { broker, disks, logDirs: [...failed, ...paths], isOldDiskBack: false }
}

/** A typed line as the answer to a question. Null: it is none of the choices. */
export function typedAnswer({ about, choices }: Question, line: string): string[] | null {
  if (about === 'state') return Object.hasOwn(choices, line.trim()) ? [line.trim()] : null
  return line
    .split(',')
    .map((path) => path.trim())
    .filter((path) => path !== '')
}

/** Why and how to make a broker's disk readable on this machine. */
function mountAdvice(broker: number, disks: DiskState): string {
  const how = 'mount or copy the disk here, read-only'
  const instead = 'If you cannot, stop here and run "kafka-recovery inspect --log-dir DIR --output FILE" on its host.'
  return disks === 'intact'
    ? `If you can, ${how}. Then nothing on it is cut unsaved when broker ${broker} starts. ${instead}`
    : `Keep broker ${broker} stopped, and ${how}. ${instead}`
}

/** What the copy needs, and where the broker keeps its logs. */
export function copyAdvice({ action }: Step, { view: { snapshot }, incident }: Assessment): string {
  const [first, ...others] = action.kind === 'declare' ? (action.copy?.targets ?? []) : []
  if (first === undefined) return ''
  const { host, state } = snapshot.brokers.find(({ id }) => id === first.broker) ?? {}
  const paths = (snapshot.logDirs ?? []).filter(({ broker }) => broker === first.broker).map(({ path }) => path)
  const { mounts } = disksIn(incident)(first.broker)
  const instead = others.map(({ broker }) => `broker ${broker}`).join(' or ')
  return [
    'The copy writes to them, so they must be the disks themselves, not an image.',
    ...(paths.length === 0 ? [] : [`On ${host ?? 'its host'} they are ${paths.join(',')}.`]),
    ...(mounts.length === 0 ? [] : [`They were read at ${mounts.join(',')}.`]),
    ...(state === 'up' ? ['A later step stops that broker.'] : []),
    ...(instead === '' ? [] : [`You can name those of ${instead} instead.`]),
  ].join(' ')
}

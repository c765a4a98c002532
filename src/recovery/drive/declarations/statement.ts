import type { Assessment } from '../../../assessment/assessment.js'
import { answersTo } from '../../../assessment/steps/declare-text.js'
import type { DiskQuestion, DiskStateQuestion, Step } from '../../../assessment/steps/step.js'
import { DISK_ANSWERS, type DiskAnswer } from '../../../incident/detectors/declarations.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import { lookAt } from '../../../incident/disks/host-reads.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import { isController } from '../../../incident/nodes/node-state.js'
import { faultCausesText } from '../../../incident/state/start-faults.js'
import { someNames } from '../../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { capitalized } from '../../../lib/text/wording.js'
import type { QuestionReply, StepQuestion } from '../ports/operator.js'

/** What the operator states about a broker's disks. */
export interface DiskStatement {
  readonly broker: number
  readonly disks: DiskAnswer
  /** Each is a log directory's path on the broker, or the path at which this machine can read one. */
  readonly logDirs: readonly string[]
  /** The broker's original disks are back in place, although it was seen with empty logs. */
  readonly isOldDiskBack: boolean
}

export interface DiskDeclarationPorts extends IncidentStores {
  /** Takes the host that the operator names for a broker. Resolves to why it is not used, or to null. */
  readonly nameHost?: (broker: number, host: string, clusterId: string) => Promise<string | null>
  /** Returns a directory's broker and cluster. Rejects if it is no log directory, or its broker runs and `mayRun` is false. */
  identify(
    path: string,
    options: { readonly assessment: Assessment; readonly mayRun: boolean },
  ): Promise<{ readonly broker: number; readonly clusterId: string | null }>
}

const HOW_TO_CHECK =
  'Not sure? On the host, run "ls -l" in each directory of log.dirs: an original disk has partition folders from before the outage, and a new one has none or newer ones.'

const HOW_TO_MOUNT = [
  'Keep the broker stopped, and mount or copy its disk here, read-only. Then its start truncates nothing unsaved.',
  'If you cannot, run "kafka-recovery inspect --log-dir DIR --output FILE" on its host.',
]

const HOW_TO_CHECK_CONTROLLER =
  'Not sure? On the host, run "ls -l" in metadata.log.dir: an original disk has a folder __cluster_metadata-0 from before the outage.'

const HOW_TO_MOUNT_CONTROLLER = [
  'If its disk has survived, mount or copy it here, read-only, and say readable. It may have the newest metadata.',
]

const HOST_PREFIX_OFFER = "With --host-prefix 'ssh {host}', the program reads the disks itself"

/** Suggests --host-prefix where it would spare the operator the question about a broker that is down. Null elsewhere. */
export function suggestHostPrefixOption(
  { action }: Step,
  { reading }: Assessment,
  length: 'short' | 'long',
): string | null {
  if (action.kind !== 'declare' || action.question !== 'down' || reading.hostsVia !== undefined) return null
  if (length === 'short') return `${HOST_PREFIX_OFFER}.`
  return `${HOST_PREFIX_OFFER} instead of asking you, and saves the records that a start would truncate.`
}

type Advice = StepQuestion['advice']

const ADVICE: Readonly<Record<Exclude<DiskStateQuestion, 'down'>, Advice>> = {
  directory: {
    state: [
      'Not sure? On the host, run "ls -l" and "df" on the directory, and read "dmesg". A full disk, a lost mount or wrong permissions leave the data intact.',
      'If the disk is lost and will not be replaced, say gone.',
    ],
    paths: ['Mount or copy the directory here, read-only, and the restart truncates nothing unsaved.'],
  },
  returned: { state: [HOW_TO_CHECK], paths: [] },
}

function downAdvice(step: Step, broker: number, assessment: Assessment): Advice {
  const { faults = [] } = lookAt(assessment.incident.progress, broker, null) ?? {}
  if (faults.length > 0) return { state: [`Its disks show: ${faultCausesText(faults)}`], paths: [] }
  const offer = suggestHostPrefixOption(step, assessment, 'short') ?? []
  const [state, paths] = isController(assessment, broker)
    ? [HOW_TO_CHECK_CONTROLLER, HOW_TO_MOUNT_CONTROLLER]
    : [HOW_TO_CHECK, HOW_TO_MOUNT]
  return { state: [state, 'If the host does not answer and you cannot wait, say gone.'], paths: paths.concat(offer) }
}

/** Builds the question that a `declare` step asks. Null for any other kind of step. */
export function questionOfStep(step: Step, assessment: Assessment): StepQuestion | null {
  const { action } = step
  if (action.kind !== 'declare') return null
  const { broker, question, logDir } = action
  const asked = { step, action, assessment, refused: null }
  const here = 'where this machine can read the disk'
  switch (question) {
    case 'copy': {
      const paths = 'its log directories on this machine. To decline the copy, leave the path empty'
      return {
        ...asked,
        subject: `Copy to broker ${broker}`,
        choices: {},
        paths,
        advice: { state: [], paths: [copyTargetAdvice(step, assessment)] },
      }
    }
    case 'mount': {
      const { mounts } = brokerDisksLookup(assessment.incident)(broker)
      const advice =
        mounts.length === 0 || step.partitions.length === 0
          ? HOW_TO_MOUNT
          : [
              `The logs of ${someNames(step.partitions)} are not in ${mounts.join(', ')}. Mount or copy the broker's other log directories here, read-only.`,
            ]
      const paths = `${here}. If it cannot, leave the path empty`
      return { ...asked, subject: `Disk of broker ${broker}`, choices: {}, paths, advice: { state: [], paths: advice } }
    }
    default: {
      // A starting broker truncates its logs before they can be read over the network, so even an intact disk is worth
      // mounting.
      const paths = {
        down: `${here}; after emptied, name the emptied directories unless all are`,
        directory: here,
        returned: null,
      }
      return {
        ...asked,
        subject:
          logDir === null ? `${capitalized(action.ofQuorum ?? 'broker')} ${broker}` : `${logDir} on broker ${broker}`,
        choices: answersTo(question, action),
        paths: paths[question],
        advice: question === 'down' ? downAdvice(step, broker, assessment) : ADVICE[question],
      }
    }
  }
}

/** Whether paths go with this answer. `disks` null: the question asks only for paths. */
export function takesPaths(question: DiskQuestion, disks: QuestionReply['disks']): boolean {
  return (
    disks === null ||
    (question === 'down' && disks !== 'gone') ||
    (question === 'directory' && disks !== 'emptied' && disks !== 'gone')
  )
}

/** Turns a reply into a statement. @throws InputFileError if the reply has paths although its disk state takes none */
export function statementFromReply(
  { action, assessment, subject }: StepQuestion,
  { disks: given, paths }: QuestionReply,
): DiskStatement {
  const { broker, question, logDir } = action
  const known = question === 'mount' ? brokerDisksLookup(assessment.incident)(broker).pending.at(-1)?.disks : undefined
  const disks = given ?? known ?? 'intact'
  if (paths.length > 0 && !takesPaths(question, given))
    throw new InputFileError(`${subject}: "${disks}" takes no path; leave it out`)
  const failed = logDir === null || question === 'mount' ? [] : [logDir]
  return { broker, disks, logDirs: [...failed, ...paths], isOldDiskBack: false }
}

/** Parses the disk state and the comma-separated paths that the operator typed. Null if the state is not one of the choices. */
export function parseTypedReply({ choices }: StepQuestion, state: string, paths: string): QuestionReply | null {
  const disks = DISK_ANSWERS.find((known) => known === state && Object.hasOwn(choices, known)) ?? null
  if (disks === null && Object.keys(choices).length > 0) return null
  return { disks, paths: paths.split(',').flatMap((path) => path.trim() || []) }
}

/** Advice for the question about a copy's target: which directories to name, and where that broker keeps its logs. */
export function copyTargetAdvice({ action }: Step, { reading: { snapshot }, incident }: Assessment): string {
  const [first, ...others] = action.kind === 'declare' ? (action.copy?.targets ?? []) : []
  if (first === undefined) return ''
  const { host, state } = snapshot.brokers.find(({ id }) => id === first.broker) ?? {}
  const paths = (snapshot.logDirs ?? []).filter(({ broker }) => broker === first.broker).map(({ path }) => path)
  const { mounts } = brokerDisksLookup(incident)(first.broker)
  const instead = others.map(({ broker }) => `broker ${broker}`).join(' or ')
  return [
    'The copy writes to them, so they must be the disks themselves, not an image.',
    ...(paths.length === 0 ? [] : [`On ${host ?? 'its host'} they are ${paths.join(',')}.`]),
    ...(mounts.length === 0 ? [] : [`They were read at ${mounts.join(',')}.`]),
    ...(state === 'up' ? ['A later step stops that broker.'] : []),
    ...(instead === '' ? [] : [`You can name those of ${instead} instead.`]),
  ].join(' ')
}

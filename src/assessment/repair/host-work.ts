import { adviceToSaveReplacedDisks, type UnreadDiskSaveAdvice } from '../../incident/detectors/unread-disks-advice.js'
import type { RepairFacts } from './facts.js'
import type { RepairMethod } from './method.js'

/** A command of this program, a command on the broker's host, a line of its configuration, or an instruction. */
export type HostAction =
  | { readonly kind: 'program' | 'onHost'; readonly words: readonly string[] }
  | { readonly kind: 'config'; readonly line: string }
  | { readonly kind: 'words'; readonly text: string }

/** Work on the broker's host that the cluster cannot show. */
export interface HostWork {
  readonly id: 'readLog' | 'checkDisk' | 'swapDisk' | 'format' | 'editConfig'
  readonly title: string
  readonly why: string
  readonly how: readonly HostAction[]
  /** How to see that it worked. */
  readonly check: string
}

export const say = (text: string): HostAction => ({ kind: 'words', text })
const onHost = (...words: readonly string[]): HostAction => ({ kind: 'onHost', words })

export const STOP_BROKER = onHost('kafka-server-stop.sh')
export const START_BROKER = onHost('kafka-server-start.sh', '-daemon', 'SERVER.PROPERTIES')

/** Whether the broker has run with this directory emptied. */
export function isEmptied({ phase, seenEmptiedAt }: RepairFacts): boolean {
  return phase === 'emptyBack' || seenEmptiedAt !== null
}

/** How to find the cause. An emptied directory was not seen to fail, and its disk is not the one that may have. */
export function causeWork(repair: RepairFacts): HostWork[] {
  const { broker, path } = repair
  if (isEmptied(repair)) return []
  return [
    {
      id: 'readLog',
      title: `Read the log of broker ${broker}`,
      why: `It says why ${path} is offline: a full disk, permissions, an unexpected file, or a bad disk.`,
      how: [say(`in server.log, look for "Error while" and ${path}, and for the first I/O error before it`)],
      check: 'you know whether the disk itself is bad',
    },
    {
      id: 'checkDisk',
      title: 'Check the disk',
      why: 'A good disk keeps the data: only the cause has to be fixed, and nothing is rebuilt.',
      how: [onHost('df', '-h', path), onHost('dmesg', '--level=err,warn')],
      check: 'the directory can be read and written by the user that Kafka runs as, and has room',
    },
  ]
}

/** The work on the disk, between the broker's stop and its start. */
export function diskWork(repair: RepairFacts, method: RepairMethod): HostWork[] {
  if (method === 'remove') return [removeWork(repair)]
  if (method === 'keep') return [keepWork(repair)]
  const { snapshot, directories } = repair.assessment.reading
  const options = ['--ignore-formatted', '--cluster-id', snapshot.clusterId, '--config', 'SERVER.PROPERTIES']
  const isDone = isEmptied(repair)
  const format: HostWork = {
    id: 'format',
    title: 'Format the new directory',
    why: 'A KRaft broker refuses to start with a directory that has no meta.properties. --ignore-formatted leaves the others as they are.',
    how: [isDone ? say('nothing to do: the broker has run with it') : onHost('kafka-storage.sh', 'format', ...options)],
    check: `${repair.path}/meta.properties is there`,
  }
  const needsFormat = isDone ? directories?.mode === 'kraft' : directories?.mode !== 'zookeeper'
  return [replaceWork(repair), ...(needsFormat ? [format] : [])]
}

function keepWork(repair: RepairFacts): HostWork {
  const { broker, path } = repair
  const check = `${path} has its old contents and can be written`
  if (isEmptied(repair)) {
    return {
      id: 'swapDisk',
      title: `Put the old disk back at ${path}`,
      why: 'An emptied log is not the old disk. Only the old disk, with its meta.properties, has what was in it.',
      how: [say(`with broker ${broker} down, mount the old disk at ${path}`)],
      check,
    }
  }
  const copy = `copy all of ${path}, meta.properties included, to a new one (ddrescue, then rsync -a) and mount that`
  return {
    id: 'swapDisk',
    title: 'Remove the cause, and do NOT format the directory',
    why: 'Nothing is rebuilt then, and what only this directory holds comes back with it.',
    how: [say(`free space, fix permissions or the mount. If the disk is going bad, ${copy} in its place`)],
    check,
  }
}

function replaceWork(repair: RepairFacts): HostWork {
  const { path } = repair
  const mount = isEmptied(repair)
    ? 'this has happened: its log was seen empty'
    : `mount the new disk at ${path}: empty, and owned by the user that Kafka runs as`
  const saving = saveOldDisk(repair)
  const maySave = 'if the old one can be read, mount it elsewhere, read-only, and use salvage take --log-dir'
  return {
    id: 'swapDisk',
    title: `Replace the disk of ${path}`,
    why: 'The old disk may hold the only copy of what was never replicated.',
    how: [
      say(`${mount}. Label the old disk and keep it, unformatted, until all is in sync and checked`),
      // The steps save a disk that is declared readable.
      ...(saving.length > 0 || repair.declared === 'readable' ? saving : [say(maySave)]),
    ],
    check: `${path} is there, empty and writable`,
  }
}

/** The broker's log.dirs without this directory. Undefined: its configuration is unknown. */
export function otherLogDirs({ path, assessment }: RepairFacts): string[] | undefined {
  return assessment.reading.directories?.config?.logDirs.filter((dir) => dir !== path)
}

function removeWork(repair: RepairFacts): HostWork {
  const { path } = repair
  const left = otherLogDirs(repair)
  const edit: HostAction =
    left === undefined
      ? say(`in the broker's server.properties, take ${path} out of log.dirs`)
      : left.length === 0
        ? say(`${path} is its only directory, and a broker needs one: replace the disk instead`)
        : { kind: 'config', line: `log.dirs=${left.join(',')}` }
  return {
    id: 'editConfig',
    title: `Take ${path} out of log.dirs`,
    why: 'The other directories need room for the rebuilt replicas. The old directory must not come back later: the broker would not start ("Duplicate log directories").',
    how: [edit, ...saveOldDisk(repair)],
    check: 'server.properties names the other directories only',
  }
}

/** How to save what only the disk that is taken out holds. */
function saveOldDisk({ unreadOnDisk }: RepairFacts): HostAction[] {
  return adviceToSaveReplacedDisks(unreadOnDisk).flatMap(savingActions)
}

export function savingActions({ text, words }: Pick<UnreadDiskSaveAdvice, 'text' | 'words'>): HostAction[] {
  return [say(text), ...(words.length === 0 ? [] : [{ kind: 'program', words } as const])]
}

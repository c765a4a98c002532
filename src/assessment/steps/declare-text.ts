import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { brokerList } from '../../lib/text/wording.js'
import { unseenControllersText } from './quorum-text.js'
import type { DiskStateQuestion } from './step.js'
import { type ActionOf, partitionsText, type Words } from './words.js'

const REPEATED =
  'What was known about these disks no longer counts, since the broker may have run. Use no earlier copy of them.'

export function declareWords(
  {
    broker,
    question,
    logDir,
    copy,
    isEarly,
    isRepeated,
    unread = [],
    ofQuorum,
    isQuorumUp,
    hostProblem,
    blankDirs,
  }: ActionOf<'declare'>,
  partitions: readonly TopicPartition[],
): Words {
  if (ofQuorum !== undefined)
    return {
      title: `Declare the state of the disks of ${ofQuorum} ${broker}.`,
      reason: isQuorumUp
        ? 'Its host cannot be read. The quorum works without it, and the answer decides whether it is started.'
        : `No quorum is known to run, and the metadata log of this ${ofQuorum} cannot be read${hostProblem ? ` (${hostProblem})` : ''}. It may have later changes than any other copy. ${unseenControllersText(ofQuorum === 'controller')}`,
    }
  const names = partitionsText(partitions)
  const subject = partitions.length === 0 ? 'whether the broker can start' : `how ${names} can be recovered`
  const decides = `${isRepeated ? `${REPEATED} ` : ''}The answer decides ${subject}.`
  const offer = unread.length === 0 ? '' : offerToSave(`records of ${partitionsText(unread)}`)
  switch (question) {
    case 'down':
      return {
        title: `Declare the state of the disks of broker ${broker}.`,
        reason:
          blankDirs === undefined
            ? decides + offer
            : `No log is in ${blankDirs.join(', ')}. If a volume is not mounted there, mount it first: a start creates its logs again, empty. Otherwise say emptied if its data is lost, and intact if it was never used.`,
      }
    case 'directory':
      return { title: `Declare the state of ${logDir} on broker ${broker}.`, reason: decides + offer }
    case 'returned':
      return {
        title: `Declare whether broker ${broker} still has its original disks.`,
        reason:
          partitions.length === 0
            ? 'The cluster contradicts the last declaration.'
            : `Its logs of ${names} have no record from before the outage. Either none was written, or a disk was replaced.`,
      }
    case 'copy':
      return {
        title: `Name the log directories of broker ${broker}, to keep the original offsets.`,
        reason: `The best logs of ${names} are on the disk of ${brokerList(copy?.sources ?? [])}. If they are copied to a surviving replica, they need no replay.`,
      }
    case 'mount':
      return {
        title: `Declare where this machine can read the disk of broker ${broker}.`,
        reason: isEarly
          ? `A later step can truncate records${partitions.length === 0 ? '' : ` of ${names}`} that only this disk holds. If it is read now, the steps can be ordered to keep them.`
          : `The disk may hold the only copy of some records${partitions.length === 0 ? '' : ` of ${names}`}.`,
      }
  }
}

function offerToSave(records: string): string {
  return ` A start may truncate ${records}. They are saved first if you also give the disk's path.`
}

/**
 * One text for these questions about `nodes`, if their reasons differ only in the partitions that they name. Null if
 * each needs its own words.
 */
export function jointDeclareText(actions: readonly ActionOf<'declare'>[], nodes: string): string | null {
  if (actions.some(({ question, blankDirs }) => question !== 'down' || blankDirs !== undefined)) return null
  const why = actions.some(({ isRepeated }) => isRepeated) ? ` ${REPEATED}` : ''
  const hasUnread = actions.some(({ unread }) => unread?.length)
  return `Declare the state of the disks of ${nodes}.${why}${hasUnread ? offerToSave('records') : ''}`
}

/** The possible answers to each question about the state of disks, each with the explanation that the operator sees. */
export const DISK_STATE_ANSWERS: Readonly<Record<DiskStateQuestion, Partial<Record<DiskAnswer, string>>>> = {
  down: {
    intact: 'it can start with its original data',
    emptied: 'it, or a new broker with its id, will start with an empty disk',
    readable: 'it cannot start, and its disk can be read',
    gone: 'neither its data nor its id will return, so its replicas move',
    refilled: 'it has run on a new disk, which may hold new records',
  },
  directory: {
    intact: 'the cause can be fixed, and the data stays',
    emptied: 'the disk is replaced, and its data is lost',
    readable: 'the disk is replaced, and the old one can be read',
    gone: 'the disk is not replaced, so its replicas move',
  },
  returned: {
    intact: 'it runs on no replaced or formatted disk',
    emptied: 'it runs on a replaced or formatted disk',
  },
}

const CONTROLLER_ANSWERS: Partial<Record<DiskAnswer, string>> = {
  ...DISK_STATE_ANSWERS.down,
  emptied: 'it, or a new controller with its id, will start with an empty disk',
  gone: 'it will not return, so the quorum goes on without it',
}

/** The possible answers to this question, in words that fit its node. */
export function answersTo(
  question: DiskStateQuestion,
  { ofQuorum }: ActionOf<'declare'>,
): Partial<Record<DiskAnswer, string>> {
  return question === 'down' && ofQuorum === 'controller' ? CONTROLLER_ANSWERS : DISK_STATE_ANSWERS[question]
}

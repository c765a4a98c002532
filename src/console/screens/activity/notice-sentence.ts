import type { AlarmCode } from '../../../incident/detectors/alarm.js'
import { leaderText, partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { cutMiddle } from '../../../lib/text/cut-middle.js'
import { displayWidth } from '../../../lib/text/display-width.js'
import { terminalText } from '../../../lib/text/terminal-text.js'
import { brokerList } from '../../../lib/text/wording.js'
import type { Notice } from '../../../recovery/watch/notices.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Token } from '../../../views/layout/line.js'
import { partitionsText } from '../plan/draft/plan-words.js'

/** How many names a sentence lists; the others are counted. */
const NAMES = 3

/** What was noticed, as one sentence. Texts from the cluster are in it as they came: they are escaped when drawn. */
export function noticeSentence(notice: Notice): string {
  return sentence(notice, (partitions) => named(partitions, NAMES))
}

/**
 * The same within `width` columns: fewer names, then none, then shorter words. What happened is never cut off; only what is too long in
 * any case, as a text of the system, loses its end.
 */
export function noticeWithin(notice: Notice, width: number, ellipsis: string): string {
  const fits = (text: string) => displayWidth(terminalText(text)) <= width
  const whole = noticeSentence(notice)
  if (fits(whole)) return whole
  const one = partitionsOf(notice)
  const [only] = one
  if (only !== undefined && one.length === 1) {
    const room = width - displayWidth(sentence(notice, () => ''))
    if (room >= LEAST_NAME) return sentence(notice, () => cutMiddle(partitionName(only), room, ellipsis))
  }
  for (let names = Math.min(NAMES, one.length) - 1; names >= 1; names -= 1) {
    const text = sentence(notice, (partitions) => named(partitions, names))
    if (fits(text)) return text
  }
  const counted = sentence(notice, (partitions) => partitionsText(partitions.length))
  return [counted, shorter(notice)].find(fits) ?? short(notice, width, ellipsis)
}

/** A name of fewer columns says less than the number of partitions. */
const LEAST_NAME = 12

function partitionsOf(notice: Notice): readonly TopicPartition[] {
  return 'partitions' in notice ? notice.partitions : []
}

function sentence(notice: Notice, names: (partitions: readonly TopicPartition[]) => string): string {
  switch (notice.kind) {
    case 'leadersCameBack':
      return `${names(notice.partitions)} ${notice.partitions.length === 1 ? 'has' : 'have'} a leader again, ${leaderText(notice.leader)}${notice.byItself ? ', by itself' : ', elected here'}.`
    case 'wentOffline':
      return `${names(notice.partitions)} went OFFLINE.`
    case 'vanished':
      return `${names(notice.partitions)} ${notice.partitions.length === 1 ? 'is' : 'are'} not in the cluster any more, or not shown to this user.`
    case 'broker':
      return brokerSentence(notice)
    case 'logDir':
      return notice.now === 'failed'
        ? `Broker ${notice.broker}: a log directory FAILED: ${notice.path}`
        : `Broker ${notice.broker}: a log directory is online again: ${notice.path}`
    case 'alarmRaised':
      return `ALARM: ${notice.text}`
    case 'alarmEnded':
      // It may have ended because its broker was stopped: started too early, that wipes the others anyway.
      return notice.broker === null
        ? 'The alarm has cleared.'
        : `The alarm about broker ${notice.broker} has cleared. Keep a stopped broker down until a step (!) starts it.`
    case 'alarmCameTrue':
      return `TOO LATE, the alarm has come true: broker ${notice.broker} leads ${names(notice.partitions)}, ${notice.whole.length === 0 ? 'and the others lose the records that it lacks.' : `and ${brokerList(notice.whole)} lose their records if they start before broker ${notice.broker} is stopped.`}`
    case 'readFailed':
      return `Reading FAILED: ${notice.text}`
    case 'readWorksAgain':
      return 'Reading works again.'
  }
}

/** The long sentences in fewer words. */
function shorter(notice: Notice): string {
  switch (notice.kind) {
    case 'alarmRaised':
      return `ALARM: ${notice.broker === null ? '' : `broker ${notice.broker} `}${THREATS[notice.code]}`
    case 'alarmCameTrue':
      return `TOO LATE: broker ${notice.broker} leads ${wholeNumber(notice.partitions.length)}; ${notice.whole.length === 0 ? 'others lose.' : 'stop it.'}`
    default:
      return noticeSentence(notice)
  }
}

const THREATS: Readonly<Record<AlarmCode, string>> = {
  emptyLogLeads: 'leads with an EMPTY log; others still have records.',
  allLogsEmpty: 'is up and all its logs are EMPTY.',
  wiped: 'Records are lost on every replica.',
  emptyLogMayLead: 'is up with an EMPTY log and may wipe others.',
  shorterLogMayLead: 'may become leader and cut longer logs.',
  unreadLogMayLead: 'may become leader, and was not read.',
  uncleanElection: 'unclean elections are on: Kafka may elect a replica with less.',
  noQuorum: 'no controller quorum.',
  memoryFails: 'the incident record cannot be read or written.',
  declarationContradicted: 'contradicts what was declared about its disks.',
}

/** In a few words, for what no smaller number of names makes short. */
function short(notice: Notice, width: number, ellipsis: string): string {
  switch (notice.kind) {
    case 'leadersCameBack': {
      const { partitions, leader, byItself } = notice
      const what = ` led again by ${leader === 'notOnListener' ? 'a broker not on this listener' : leader}, ${byItself ? 'by itself' : 'elected here'}.`
      const [only] = partitions
      const room = width - what.length
      const named = only === undefined || partitions.length > 1 || room < LEAST_NAME ? null : partitionName(only)
      return `${named === null ? wholeNumber(partitions.length) : cutMiddle(named, room, ellipsis)}${what}`
    }
    case 'vanished':
      return `${partitionsText(notice.partitions.length)} deleted, or no longer visible.`
    case 'alarmRaised':
      return `ALARM${notice.broker === null ? '' : `, broker ${notice.broker}`}: ${DANGERS[notice.code]}`
    case 'alarmCameTrue':
      return `TOO LATE: ${notice.broker} leads ${wholeNumber(notice.partitions.length)}; ${notice.whole.length === 0 ? 'others lose.' : 'stop it.'}`
    default:
      return noticeSentence(notice)
  }
}

const DANGERS: Readonly<Record<AlarmCode, string>> = {
  emptyLogLeads: 'EMPTY log leads.',
  allLogsEmpty: 'all logs EMPTY.',
  wiped: 'records are lost.',
  emptyLogMayLead: 'EMPTY log, may wipe.',
  shorterLogMayLead: 'short log, may cut.',
  unreadLogMayLead: 'not read, may wipe.',
  uncleanElection: 'unclean elections are on.',
  noQuorum: 'no controller quorum.',
  memoryFails: 'incident record fails.',
  declarationContradicted: 'disks not as declared.',
}

export function noticeToken({ kind }: Notice): Token {
  switch (kind) {
    case 'alarmRaised':
    case 'alarmCameTrue':
      return 'danger'
    case 'wentOffline':
    case 'vanished':
    case 'readFailed':
      return 'warning'
    case 'leadersCameBack':
    case 'alarmEnded':
    case 'readWorksAgain':
      return 'ok'
    case 'broker':
    case 'logDir':
      return 'plain'
  }
}

function brokerSentence({ broker, from, to }: Extract<Notice, { kind: 'broker' }>): string {
  if (to === null) return `Broker ${broker} is no longer listed by the cluster.`
  const was = from === null ? '' : `, was ${from}`
  switch (to) {
    case 'up':
      return `Broker ${broker} is up${was}.`
    case 'fenced':
      return `Broker ${broker} is FENCED${was}.`
    case 'down':
      return `Broker ${broker} is DOWN${was}.`
    case 'unreachable':
      return `Broker ${broker} is UNREACHABLE: the metadata counts on it, but it does not answer${was}.`
  }
}

/** "orders-1", "orders-1, orders-2 and 38 more (40 partitions)". */
function named(partitions: readonly TopicPartition[], most: number): string {
  const names = partitions.slice(0, most).map(partitionName)
  if (partitions.length === names.length) {
    const last = names.pop() ?? ''
    return names.length === 0 ? last : `${names.join(', ')} and ${last}`
  }
  return `${names.join(', ')} and ${wholeNumber(partitions.length - names.length)} more (${wholeNumber(partitions.length)} partitions)`
}

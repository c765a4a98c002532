import type { AlarmCode } from '../../../incident/detectors/alarm.js'
import { leaderText, someNames } from '../../../kafka/cluster/snapshot.js'
import { brokerList } from '../../../lib/text/wording.js'
import type { Notice } from '../../../recovery/watch/notices.js'
import type { Token } from '../../../views/layout/line.js'

const ALARM_SUBJECTS: Readonly<Record<AlarmCode, string>> = {
  emptyLogLeads: 'an emptied leader',
  emptyLogMayLead: 'an empty log that could lead',
  shorterLogMayLead: 'a shorter log that could lead',
  unreadLogMayLead: 'an unread log that could lead',
  uncleanElection: 'unclean election',
  allLogsEmpty: 'empty logs',
  wiped: 'wiped records',
  noQuorum: "the controllers' quorum",
  memoryFails: 'the incident state',
  declarationContradicted: 'a contradicted declaration',
}

/** What was noticed. The event comes first and the names last, since a narrow row loses its end. Not escaped. */
export function noticeSentence(notice: Notice): string {
  switch (notice.kind) {
    case 'leadersCameBack':
      return `Online again, ${notice.byItself ? 'elected by Kafka' : 'elected here'}, on ${leaderText(notice.leader)}: ${someNames(notice.partitions)}.`
    case 'wentOffline':
      return `Went OFFLINE: ${someNames(notice.partitions)}.`
    case 'vanished':
      return `Deleted, or no longer visible to this user: ${someNames(notice.partitions)}.`
    case 'broker':
      return brokerSentence(notice)
    case 'logDir':
      return `Log directory ${notice.now === 'failed' ? 'FAILED' : 'online again'} on broker ${notice.broker}: ${notice.path}`
    case 'alarmRaised':
      return `ALARM: ${notice.text}`
    case 'alarmEnded':
      // It may have ended because its broker was stopped: started too early, that wipes the others anyway.
      return notice.broker === null
        ? `The alarm about ${ALARM_SUBJECTS[notice.code]} has cleared.`
        : `The alarm about broker ${notice.broker} has cleared (${ALARM_SUBJECTS[notice.code]}). Keep a stopped broker down until a step (!) starts it.`
    case 'alarmCameTrue': {
      const { broker, partitions, whole } = notice
      const effect =
        whole.length === 0
          ? 'the others lose the records that it lacks'
          : `${brokerList(whole)} lose their records if they start before broker ${broker} is stopped`
      return `TOO LATE: broker ${broker} leads ${someNames(partitions)}, and ${effect}.`
    }
    case 'readFailed':
      return `Reading FAILED: ${notice.text}`
    case 'readWorksAgain':
      return 'Reading works again.'
  }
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
  const why = to === 'unreachable' ? ': the metadata counts on it, but it does not answer' : ''
  return `Broker ${broker} is ${to === 'up' ? to : to.toUpperCase()}${was}${why}.`
}

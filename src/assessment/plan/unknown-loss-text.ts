import type { RecordedLoss } from '../../incident/state/progress.js'
import { isOfLog } from '../../incident/state/unknown-loss-list.js'
import { UNKNOWN_LOSS_CAUSES, type UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { brokersOf } from '../../kafka/replication/unknown-losses.js'
import { brokerList, unreadText, utcText } from '../../lib/text/wording.js'

/** A clause that says why a log on a disk gives only a lower bound. */
export const NOT_WHOLE = 'the log on disk is damaged or was emptied'

interface CauseWords {
  /** The cause as a clause of its own, for one broker and for several. Their names replace the %. */
  readonly why: readonly [one: string, many: string]
  /** The cause in a table's cell. */
  readonly brief: string
  /** What the `?` in a loss stands for. */
  legend(brokers: readonly number[]): string
}

const WORDS: Readonly<Record<UnknownLossCause, CauseWords>> = {
  diskLost: {
    why: ['% lost its disk', '% lost their disks'],
    brief: 'disk lost',
    legend: (brokers) => `? is what ${brokerList(brokers)} held before that data was lost`,
  },
  maybeShortened: {
    why: [
      'the log on % may be shortened, since that broker has returned without the end of a log',
      'the logs on % may be shortened, since those brokers have returned without the end of a log',
    ],
    brief: 'may be shortened',
    legend: (brokers) => `? is what ${brokerList(brokers)} held before, if that log was shortened`,
  },
  maybeEmptied: {
    why: [
      'the log on % has no record from before the outage, so it was either never written or emptied',
      'the logs on % have no record from before the outage, so they were either never written or emptied',
    ],
    brief: 'no older record',
    legend: (brokers) => `? is what ${brokerList(brokers)} held before, if that log was emptied`,
  },
  damaged: {
    why: ['the log on % is torn or damaged', 'the logs on % are torn or damaged'],
    brief: 'damaged',
    legend: (brokers) => `? is what ${brokerList(brokers)} may have held: ${NOT_WHOLE}`,
  },
  uncompared: {
    why: [
      "the log on % cannot be compared with the leader's, because leader epochs are missing",
      "the logs on % cannot be compared with the leader's, because leader epochs are missing",
    ],
    brief: 'no leader epochs',
    legend: () => '? is what cannot be compared: records without epochs',
  },
  unread: { why: ['the log on % was not read', 'the logs on % were not read'], brief: 'not read', legend: unreadText },
}

/** Explains why these losses are unknown, with one clause for each cause, the worst first. */
export function unknownLossText(losses: readonly RecordedLoss[], form: keyof CauseWords = 'legend'): string {
  const ofLogs = losses.filter(isOfLog)
  const clauses = UNKNOWN_LOSS_CAUSES.flatMap((cause) => {
    const brokers = brokersOf(ofLogs.filter((loss) => loss.cause === cause))
    if (brokers.length === 0) return []
    const { why, brief, legend } = WORDS[cause]
    if (form === 'legend') return legend(brokers)
    const names = brokerList(brokers)
    return form === 'brief' ? `${names}: ${brief}` : why[brokers.length === 1 ? 0 : 1].replace('%', names)
  })
  const times = losses.flatMap((loss) => (isOfLog(loss) ? [] : loss.at.getTime()))
  if (times.length === 0) return clauses.join('; ')
  const last = utcText(new Date(times.reduce((a, b) => Math.max(a, b))))
  const elections = times.length === 1 ? 'an unclean election' : 'unclean elections, the last'
  return [...clauses, form === 'brief' ? 'unseen election' : `no reading saw ${elections} at ${last}`].join('; ')
}

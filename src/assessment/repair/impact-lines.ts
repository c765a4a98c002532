import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { count, counted, offsetsText } from '../../lib/text/wording.js'
import type { RestartImpact } from './impact.js'
import { about, line, type RepairLine } from './repair-line.js'

/** What stopping the broker costs, and starting it with the directory empty or gone. */
export function impactLines(impact: RestartImpact): RepairLine[] {
  const { broker, away, quorum, metadataLog, emptiedLeads, noGoAhead } = impact
  const group = (text: string, some: readonly TopicPartition[], part: Partial<RepairLine> = {}) =>
    about(`${text}: ${count(some.length)}`, some, { indent: 1, ...part })
  const stopping = away
    ? []
    : [
        ...group('go offline, since no other broker is in sync', impact.goesOffline, {
          tone: 'warning',
        }),
        ...group('have no complete copy on another running broker', impact.onlyCopy, { tone: 'warning' }),
        ...group('come under min ISR', impact.underMinIsr, { tone: 'warning' }),
        ...group('may come under min ISR (configuration not read)', impact.minIsrUnknown),
        ...group('change their leader', impact.changesLeader),
      ]
  return [
    ...(away
      ? []
      : [
          line(`Stopping broker ${broker}:`),
          ...(stopping.length === 0
            ? [line('no partition loses its leader or falls under min ISR', { indent: 1 })]
            : stopping),
        ]),
    ...impact.uncleanFirst.map((text) => line(text, { indent: 1, tone: 'danger' })),
    ...quorumLines(quorum, broker),
    ...(metadataLog === null
      ? [line('whether the directory holds the metadata log is not known', { indent: 1, tone: 'warning' })]
      : []),
    ...(emptiedLeads.length === 0
      ? []
      : [
          line(
            `DANGER: if broker ${broker} starts with this directory empty or missing, it leads ${counted(emptiedLeads.length, 'partition')} with an empty log, and the other brokers delete their copies:`,
            {
              tone: 'danger',
              each: emptiedLeads.map((one) => `${partitionName(one)}: ${lossText(one.outcome.lost)}`),
            },
          ),
        ]),
    ...(noGoAhead === null ? [] : [line(noGoAhead, { tone: 'danger' })]),
  ]
}

function quorumLines(quorum: RestartImpact['quorum'], broker: number): RepairLine[] {
  switch (quorum.kind) {
    case 'none':
      return []
    case 'unknown':
      return [
        line(`whether the controller quorum holds without broker ${broker} is not known: ${quorum.reason}`, {
          indent: 1,
          tone: 'warning',
        }),
      ]
    case 'member':
      return [
        line(
          `broker ${broker} is one of ${counted(quorum.voters, 'controller')}, ${quorum.caughtUp} of them caught up, ${quorum.needed} needed: the quorum ${quorum.falls ? 'FALLS' : 'holds'} without it`,
          { indent: 1, tone: quorum.falls ? 'danger' : 'plain' },
        ),
      ]
  }
}

function lossText(lost: RestartImpact['emptiedLeads'][number]['outcome']['lost']): string {
  switch (lost.kind) {
    case 'nothing':
      return 'nothing is lost'
    case 'unknown':
      return 'what is lost is not known'
    case 'offsets':
    case 'all':
      if (lost.kind === 'all' && lost.atLeast === 0) return 'ALL its records are lost'
      return `${lost.kind === 'all' ? 'all that the others hold is lost: ' : ''}${lost.open ? `${count(lost.atLeast)} + ? offsets` : offsetsText(lost.atLeast)}`
  }
}

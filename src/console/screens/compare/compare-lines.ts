import type { ComparedReplica, Comparison, VersusBest } from '../../../assessment/comparison/comparison.js'
import { seenEmptyAway } from '../../../incident/detectors/seen-empty.js'
import {
  type ClusterSnapshot,
  leaderText,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../../kafka/cluster/snapshot.js'
import { isUnderMinIsr } from '../../../kafka/replication/in-sync.js'
import type { PredictedWinner } from '../../../kafka/replication/predicted-winner.js'
import { partialEpochsText } from '../../../kafka/replication/truncation.js'
import { capitalized } from '../../../lib/text/wording.js'
import { recordTimeKey } from '../../../recovery/read/last-record-time.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { bytesText, clockText, wholeNumber } from '../../../views/layout/amounts.js'
import { type ColumnSpec, columnWidths, rowSpans, titleSpans } from '../../../views/layout/columns.js'
import { type Line, type Span, selectedLine, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import type { Look } from '../../components/look.js'
import { ruleLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { keptStopped } from '../../steps/step-lines.js'
import { missingText } from '../listing/led-columns.js'
import { choiceText, partitionNotes, sinceText } from '../listing/partition-cells.js'
import { recordTimeText } from '../listing/record-times.js'
import type { Compared } from './compared.js'
import { pastLines, rulerLines } from './ruler-lines.js'
import { startLines, whatIfLines } from './what-if-lines.js'

export interface CompareParts {
  readonly name: string
  readonly compared: Compared
  /** "[3 of 40 in B]"; empty: it came from no list. */
  readonly place: string
  /** Broker under the cursor. */
  readonly cursor: number | null
  /** Sizes, directories, watermarks. */
  readonly details: boolean
}

/** All lines of the comparison, however many; `roomy`: with rules between its parts. */
export function compareLines(
  parts: CompareParts,
  data: ConsoleData,
  width: number,
  look: Look,
  roomy: boolean,
): Line[] {
  const { compared, place, name } = parts
  const placeLine = place === '' ? [] : sentenceLines(place, width, 'muted')
  switch (compared.kind) {
    case 'unknown':
      return [
        ...sentenceLines(
          data.outage === null ? 'Reading.' : `${name} is not in the cluster any more, or is not shown to this user.`,
          width,
          'warning',
        ),
        ...placeLine,
      ]
    case 'notOffline':
      return [...ledLines(compared.state, data.watched.snapshot, width), ...placeLine]
    case 'reading':
      return [...sentenceLines(`The logs of ${name} are being read.`, width), ...placeLine]
    case 'comparison':
      return comparisonLines(parts, compared, data, width, look, roomy)
  }
}

function comparisonLines(
  { place, cursor, details }: CompareParts,
  { comparison, partition, starts }: Extract<Compared, { kind: 'comparison' }>,
  data: ConsoleData,
  width: number,
  look: Look,
  roomy: boolean,
): Line[] {
  const rule: Line[] = roomy ? [ruleLine('', width, look.glyphs)] : []
  const { state, config } = comparison
  const { incident, view } = data.outage?.assessment ?? {}
  const seenEmpty = view === undefined ? [] : seenEmptyAway(incident?.remembered.seenEmpty ?? [], view.snapshot)
  const emptied = seenEmpty.filter(({ partitions }) =>
    partitions.some((one) => one.topic === state.topic && one.partition === state.partition),
  )
  const ids = (brokers: readonly number[] | null) =>
    brokers === null ? 'unknown' : brokers.length === 0 ? '-' : brokers.join(' ')
  const facts = [
    place,
    `no leader, epoch ${state.leaderEpoch}`,
    `ISR ${ids(state.isr)}`,
    `ELR ${ids(state.elr)}`,
    `last known ELR ${ids(state.lastKnownElr)}`,
    `min ISR ${config?.minInsyncReplicas ?? '?'}`,
    `cleanup ${config?.cleanupPolicy ?? '?'}`,
    `offline since ${sinceText(partition.since)}`,
  ].filter((fact) => fact !== '')
  const choice = data.draft?.entries.get(partitionName(partition))?.choice
  const byHand = choice?.kind === 'leader' ? choice.planned.designatedLeader : null
  const leftToYou = choice === undefined && partition.code !== null
  const explained = choice === undefined ? partition.code : null
  return [
    ...factLines(facts, width),
    ...rule,
    ...replicaTable(comparison, cursor, width, look, emptied),
    ...pastLines(comparison, width),
    ...emptied.flatMap(({ broker, seenAt }) =>
      sentenceLines(
        `Broker ${broker} was up with an EMPTY log of this partition at ${clockText(seenAt)}.`,
        width,
        'danger',
        '   ',
      ),
    ),
    ...(details ? [...rule, ...detailLines(comparison, data, width)] : []),
    ...(roomy ? [''] : []),
    ...rulerLines(comparison, width, look),
    ...comparison.replicas.flatMap(({ log, rank }) => {
      const text = log === null || rank === null ? null : partialEpochsText(log)
      return text === null ? [] : sentenceLines(`${capitalized(text)}.`, width, 'warning', '   ')
    }),
    ...rule,
    ...whatIfLines(comparison, cursor, width, look.glyphs, byHand, explained),
    ...startLines(starts, keptStopped(data.steps), width),
    ...(comparison.whyFirst === null ? [] : sentenceLines(comparison.whyFirst, width, 'plain', '   ')),
    ...sentenceLines(kafkaText(comparison.kafkaTakes, comparison.chosen, leftToYou), width, 'plain', '   '),
    ...sentenceLines(planText(partition, comparison, data), width, 'title'),
    ...partitionNotes(partition, data, 'compare').flatMap((text) => sentenceLines(text, width, 'muted')),
  ]
}

/** Facts side by side, three blanks between them; wrapped between facts. */
function factLines(facts: readonly string[], width: number): Line[] {
  const lines: string[] = []
  let line = ''
  for (const fact of facts) {
    const next = line === '' ? ` ${fact}` : `${line}   ${fact}`
    if (line !== '' && next.length > width) {
      lines.push(line)
      line = ` ${fact}`
    } else line = next
  }
  return [...lines, line]
}

function replicaTable(
  { replicas }: Comparison,
  cursor: number | null,
  width: number,
  look: Look,
  emptied: readonly { readonly broker: number }[],
): Line[] {
  const narrow = width < 76
  const hasDisk = replicas.some(({ onDisk }) => onDisk !== null)
  const racks = replicas.some(({ rack }) => rack !== null)
  const cells = replicas.map((replica) => {
    const { log, epoch } = replica
    return {
      broker: narrow ? String(replica.broker) : `${replica.broker}  ${replica.host ?? ''}`.trimEnd(),
      state: stateText(replica, narrow),
      epoch: epoch === null || epoch.kind === 'unknown' ? '?' : epoch.kind === 'none' ? '-' : String(epoch.epoch),
      start: log === null ? '' : wholeNumber(log.logStartOffset),
      end: log === null ? 'not read' : wholeNumber(log.logEndOffset),
      versus: emptied.some(({ broker }) => broker === replica.broker)
        ? 'SEEN EMPTY'
        : versusText(replica.versusBest, hasDisk),
      rack: replica.rack ?? '',
    }
  })
  const widest = (least: number, of: (cell: (typeof cells)[number]) => string) =>
    Math.max(least, ...cells.map((cell) => of(cell).length))
  const broker = widest(6, (cell) => cell.broker)
  const end = widest(8, (cell) => cell.end)
  const start = widest(5, (cell) => cell.start)
  const versus = widest(9, (cell) => cell.versus)
  const state = widest(14, (cell) => cell.state)
  const specs: ColumnSpec[] = [
    { title: 'broker', min: narrow ? 6 : Math.min(20, broker), want: 'rest', cut: 'middle' },
    ...(racks ? [{ title: 'rack', min: 4, want: 10, drop: 3 }] : []),
    { title: 'state', min: Math.min(state, narrow ? 16 : 20), want: state },
    { title: 'epoch', min: 5, want: 5, align: 'right', drop: 1 },
    { title: 'start', min: start, want: start, align: 'right', drop: 2 },
    { title: 'end', min: end, want: end, align: 'right' },
    { title: 'vs best', min: versus, want: versus, align: 'right' },
  ]
  const widths = columnWidths(specs, width - 4)
  const { ellipsis } = look.glyphs
  return [
    ['   ', ...titleSpans(specs, widths, ellipsis)],
    ...replicas.map((replica, index): Line => {
      const cell = cells[index]
      const here = replica.broker === cursor

      const unread = replica.rank === null
      const line: Span[] = [
        ` ${here ? look.glyphs.cursor : ' '} `,
        ...rowSpans(
          specs,
          widths,
          [
            cell?.broker ?? '',
            ...(racks ? [cell?.rack ?? ''] : []),
            span(unread ? 'warning' : 'plain', cell?.state ?? ''),
            cell?.epoch ?? '',
            cell?.start ?? '',
            span(cell?.end === 'not read' ? 'unknown' : 'plain', cell?.end ?? ''),
            span(replica.isAwaited ? 'warning' : 'plain', cell?.versus ?? ''),
          ],
          ellipsis,
        ),
      ]
      return here ? selectedLine(line, width) : line
    }),
  ]
}

/** "up, rank 1"; "DOWN, LED LAST"; never by colour alone. Shorter where there is little room: what is ranked is up. */
function stateText({ brokerState, read, rank, empty, ledLast, onDisk }: ComparedReplica, narrow: boolean): string {
  const broker = brokerState !== 'up' ? [brokerState.toUpperCase()] : narrow ? [] : ['up']
  const place = rank !== null ? [`rank ${rank}`] : brokerState === 'up' ? [notReadText(read)] : []
  const led = ledLast ? [rank === null ? 'LED LAST' : 'led last'] : []
  return [...broker, ...place, ...(onDisk === null ? [] : ['ON DISK']), ...(empty ? ['EMPTY'] : []), ...led].join(', ')
}

function notReadText(read: ComparedReplica['read']): string {
  const cause = read.kind === 'read' ? null : read.cause
  return cause === 'offlineLogDir' ? 'DISK FAILED' : cause === 'late' ? 'late' : 'not counted'
}

function versusText(versus: VersusBest, hasDisk: boolean): string {
  switch (versus.kind) {
    case 'best':
      return hasDisk ? 'best live' : 'best read'
    case 'mayHaveMore':
      return 'MAY HAVE MORE'
    case 'unknown':
      return '?'
    case 'offsets':
      return versus.difference === 0
        ? 'same end'
        : versus.difference > 0
          ? `+${wholeNumber(versus.difference)}`
          : wholeNumber(versus.difference)
  }
}

function detailLines({ replicas, state }: Comparison, { recordTimes }: ConsoleData, width: number): Line[] {
  return replicas.flatMap((replica) => {
    const { broker, log, roles, reason, rack, history } = replica
    const held = [roles.isr ? 'ISR' : '', roles.elr ? 'ELR' : '', roles.lastKnownElr ? 'last known ELR' : '']
    const time = recordTimes.get(recordTimeKey(state, broker))
    const parts = [
      log?.logDir ?? 'directory unknown',
      history?.directory == null ? '' : `directory id ${history.directory}`,
      log?.sizeBytes == null ? 'size unknown' : bytesText(log.sizeBytes),
      log?.highWatermark == null ? 'high watermark unknown' : `high watermark ${wholeNumber(log.highWatermark)}`,
      rack === null ? '' : `rack ${rack}`,
      held.some(Boolean) ? `in ${held.filter(Boolean).join(', ')}` : '',
      // A replica that was not read says why itself.
      time === undefined || (time.kind === 'refused' && reason !== null) ? '' : timeText(time),
      reason === null ? '' : reason,
    ].filter((part) => part !== '')
    return sentenceLines(`Broker ${broker}: ${parts.join('; ')}`, width, 'plain', '   ')
  })
}

function timeText(time: NonNullable<ReturnType<ConsoleData['recordTimes']['get']>>): string {
  switch (time.kind) {
    case 'time':
      return `last record ${recordTimeText(time, true)} at offset ${wholeNumber(time.offset)}`
    case 'none':
      return 'no record with a time'
    case 'refused':
      return `time of the last record not read: ${time.reason}`
  }
}

/** `leftToYou`: nothing is chosen, and `chosen` is only the first by rank. */
export function kafkaText(takes: PredictedWinner, chosen: number | null, leftToYou = false): string {
  switch (takes.kind) {
    case 'none':
      return 'An unclean election would elect no replica.'
    case 'unknown':
      return `Which replica an unclean election would elect is unknown: one of ${takes.among.join(', ')}; its ELR was not reported.`
    case 'broker': {
      if (takes.broker === chosen) {
        const same = leftToYou ? 'the first by rank, too; nothing is chosen yet' : 'the same as chosen'
        return `On its own, Kafka would elect broker ${takes.broker}: ${same}.`
      }
      const by = {
        isr: 'it is in the ISR',
        elr: 'it is in the ELR',
        lastKnownLeader: 'it led last',
        order: 'first in the assignment',
      }[takes.by]
      return `On its own, Kafka would elect broker ${takes.broker} (${by})${chosen === null ? '.' : `, not broker ${chosen}.`}`
    }
  }
}

/** What was decided by hand, and whether the plan that is open has it. */
function planText(partition: OfflinePartition, { chosen }: Comparison, { draft, plan }: ConsoleData): string {
  const name = partitionName(partition)
  const choice = choiceText(draft?.entries.get(name)?.choice)
  const where = plan !== null && namesIn(plan.scope.partitions).has(name) ? 'is' : 'is not'
  const byRank =
    chosen === null || partition.code !== null ? 'You choose the leader.' : `A plan would elect broker ${chosen}.`
  return `${choice === null ? byRank : `Decided: ${choice}.`} ${name} ${where} in the open plan.`
}

const names = new WeakMap<readonly TopicPartition[], ReadonlySet<string>>()

function namesIn(partitions: readonly TopicPartition[]): ReadonlySet<string> {
  const known = names.get(partitions) ?? new Set(partitions.map(partitionName))
  names.set(partitions, known)
  return known
}

/** A partition that has a leader: there is nothing to compare, but which replicas are missing. */
function ledLines(state: PartitionState, snapshot: ClusterSnapshot | null, width: number): Line[] {
  const { leader, leaderEpoch, isr, replicas } = state
  const led = leader === null ? 'has no leader' : `has a leader: ${leaderText(leader)}`
  const missing = missingText(state, new Map(snapshot?.brokers.map((broker) => [broker.id, broker])))
  const refuses = snapshot !== null && isUnderMinIsr(state, snapshot)
  return [
    ...sentenceLines(
      `${partitionName(state)} ${led}, epoch ${leaderEpoch}, ISR ${isr.join(' ')}. No election is needed.`,
      width,
      'ok',
    ),
    ...(missing === '' ? [] : sentenceLines(`Of replicas ${replicas.join(' ')} not in sync: ${missing}.`, width)),
    ...(refuses ? sentenceLines('The partition is under min ISR: writes with acks=all fail.', width, 'warning') : []),
  ]
}

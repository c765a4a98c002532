import type { Assessment } from '../assessment/assessment.js'
import { truncationOf } from '../assessment/dry-run.js'
import type { ClusterStatus } from '../assessment/status.js'
import { replacedDisks, replacedDiskText } from '../incident/detectors/replaced-disks.js'
import type { SeenFailure } from '../incident/state/directories.js'
import { faultyPartitionsOf } from '../kafka/cluster/service.js'
import {
  type Broker,
  type ClusterSnapshot,
  controllerRole,
  fromControllersText,
  isBlackout,
  offlineCount,
  partitionName,
} from '../kafka/cluster/snapshot.js'
import { failedVotersOf } from '../kafka/cluster/voters.js'
import { addTo } from '../lib/groups.js'
import { brokerList, count, counted, utcText } from '../lib/text/wording.js'
import { alarmText } from './advice-text.js'
import { table } from './document.js'
import { byTopic, namesText } from './grouping.js'
import type { Column } from './layout/columns.js'
import type { TextLine } from './lines.js'
import { NO_TOPICS } from './new-cluster.js'
import { allIsWellText, STATE_WORDS, shownOutcomeLines } from './outcome.js'
import { type OfflineRow, replicasText, truncationCell, verdictCell } from './partitions.js'
import { documentText } from './render.js'
import { nearlyFullText, serviceFaultTexts, serviceNoteTexts } from './service.js'
import { allSupervisedSentences } from './supervised-nodes.js'
import { voterLines } from './voters.js'

export interface StatusTextOptions {
  /** The terminal's width, or null for a pipe. */
  readonly width: number | null
  /** The remembered failures of log directories whose broker is down. */
  readonly seen: readonly SeenFailure[]
  /** The number of assignments that earlier runs have left reordered. */
  readonly ordersLeft?: number
}

/** The tables of `status --all`: every alarm, broker, offline partition and failed directory, then a summary. */
export function statusText(
  status: ClusterStatus,
  assessment: Assessment,
  heading: string,
  { width, seen, ordersLeft = 0 }: StatusTextOptions,
): TextLine[] {
  const source = fromControllersText(status.snapshot)
  return [
    heading,
    ...shownOutcomeLines(assessment),
    ...(source === null ? [] : [source]),
    ...alarmText(status.alarms),
    '',
    ...brokerLines(status.snapshot, width),
    ...voterLines(status.snapshot, width),
    ...allSupervisedSentences(assessment.reading),
    '',
    ...offlineLines(status, assessment, width),
    ...unsureLeaderLines(status),
    ...serviceFaultTexts(assessment),
    ...serviceNoteTexts(assessment),
    ...[nearlyFullText(status.snapshot) ?? []].flat(),
    ...failedLogDirLines(status, width),
    ...seenFailureLines(seen),
    ...underReplicatedLines(status),
    ...summaryLines(status, assessment, seen.length, ordersLeft),
  ]
}

function tableLines<Row>(columns: readonly Column<Row>[], rows: readonly Row[], width: number | null): TextLine[] {
  return documentText(table(columns, rows), { width, all: true })
}

function brokerLines(snapshot: ClusterSnapshot, width: number | null): TextLine[] {
  const { brokers } = snapshot
  const roles = new Map(brokers.map(({ id }) => [id, controllerRole(id, snapshot)]))
  // Most clusters have dedicated controllers, so the column is shown only if a broker has that role.
  const hasRoles = [...roles.values()].some((role) => role !== null)
  const errors = new Map<string, number[]>()
  // Each error is shown without its address, which is already in the table.
  for (const { id, host, port, error } of brokers) {
    if (error === null) continue
    addTo(errors, error.replace(`${host}:${port}: `, ''), id)
  }
  const role: Column<Broker> = { title: 'CONTROLLER', drop: 1, cell: ({ id }) => roles.get(id) ?? '-' }
  const columns: Column<Broker>[] = [
    { title: 'BROKER', align: 'right', cell: ({ id }) => String(id) },
    { title: 'STATE', cell: ({ state }) => (state === 'up' ? state : state.toUpperCase()) },
    { title: 'ADDRESS', cut: 'middle', cell: ({ host, port }) => (host ? `${host}:${port}` : '?') },
    { title: 'RACK', cut: 'middle', drop: 2, cell: ({ rack }) => rack ?? '-' },
    ...(hasRoles ? [role] : []),
  ]
  return [
    ...tableLines(columns, brokers, width),
    ...[...errors].map(([text, of]) => `${brokerList(of)}: ${text}`),
    ...(replacedDisks(snapshot) ?? []).map(replacedDiskText),
  ]
}

/** The offline partitions as the console's Partitions tab lists them, plus the ISR, the ELR and the last known ELR. */
function offlineLines({ offline, snapshot }: ClusterStatus, assessment: Assessment, width: number | null): TextLine[] {
  if (offline.length === 0 && isBlackout(snapshot)) return ['offline partitions: all, since no broker runs']
  if (offline.length === 0) return [`offline partitions: none of ${count(snapshot.partitions.length)}`]
  const rows = offline.map((state): OfflineRow => ({ topic: state.topic, partition: state.partition, state }))
  const columns: Column<OfflineRow>[] = [
    { title: 'PARTITION', cut: 'middle', cell: partitionName },
    { title: 'VERDICT', cut: 'end', cell: (row) => verdictCell(row, assessment) },
    { title: 'TRUNCATES', drop: 2, cell: (row) => truncationCell(truncationOf(assessment, row)) },
    { title: 'REPLICAS', cut: 'end', drop: 1, cell: (row) => replicasText(row, snapshot, assessment) },
    { title: 'ISR', cell: ({ state }) => ids(state.isr) },
    { title: 'ELR', cell: ({ state }) => ids(state.elr) },
    { title: 'LAST KNOWN ELR', drop: 3, cell: ({ state }) => ids(state.lastKnownElr) },
    { title: 'EPOCH', align: 'right', drop: 4, cell: ({ state }) => String(state.leaderEpoch) },
  ]
  const topics = counted(byTopic(offline).length, 'topic')
  return [
    `OFFLINE: ${count(offline.length)} of ${counted(snapshot.partitions.length, 'partition')}, in ${topics}`,
    ...tableLines(columns, rows, width),
  ]
}

/** Lists the partitions whose leader does not answer, or has no address on this listener. */
function unsureLeaderLines({ reachability, snapshot }: ClusterStatus): string[] {
  const { ledByUnreachable, notOnListener } = reachability
  const of = `of ${counted(snapshot.partitions.length, 'partition')}`
  const brokers = [...new Set(ledByUnreachable.map(({ leader }) => leader))].sort((a, b) => a - b)
  return [
    ...(ledByUnreachable.length === 0
      ? []
      : [
          `LEADER DOES NOT ANSWER: ${count(ledByUnreachable.length)} ${of}, led by ${brokerList(brokers)}: ${namesText(ledByUnreachable)}`,
        ]),
    ...(notOnListener.length === 0
      ? []
      : [
          `LEADER NOT ON THIS LISTENER: ${count(notOnListener.length)} ${of}: ${namesText(notOnListener)}`,
          'They are not offline: their leader has no address on this listener. Connect through a listener that the leader has.',
        ]),
  ]
}

function failedLogDirLines({ failedLogDirs, snapshot }: ClusterStatus, width: number | null): TextLine[] {
  const silent = silentAboutDirs(snapshot)
  const notReported =
    silent.length === 0 ? '' : ` (${brokerList(silent)} did not report theirs: down, or no permission)`
  if (failedLogDirs.length === 0) return [`failed log directories: none known${notReported}`]
  return [
    `FAILED LOG DIRECTORIES: ${count(failedLogDirs.length)}${notReported}`,
    ...tableLines(
      [
        { title: 'BROKER', align: 'right', cell: ({ broker }) => String(broker) },
        { title: 'LOG DIRECTORY', cut: 'middle', cell: ({ path }) => path },
        { title: 'ERROR', cut: 'end', cell: ({ error }) => error ?? '' },
      ],
      failedLogDirs,
      width,
    ),
  ]
}

/** Lists the failed or emptied directories that were seen before their broker went down, which it cannot report now. */
function seenFailureLines(seen: readonly SeenFailure[]): string[] {
  if (seen.length === 0) return []
  return [
    `SEEN BEFORE ${new Set(seen.map(({ broker }) => broker)).size === 1 ? 'ITS BROKER' : 'THEIR BROKERS'} WENT DOWN: ${counted(seen.length, 'log directory', 'log directories')} (a broker whose directories have all failed exits)`,
    ...seen.map(({ broker, path, kind, since, partitions }) => {
      const held = partitions === null ? '' : `; it held ${counted(partitions, 'partition')}`
      const at = utcText(since)
      return `  broker ${broker} ${path}: ${kind === 'failed' ? `failed, first seen at ${at}` : `with EMPTY logs, first seen at ${at}`}${held}`
    }),
  ]
}

/** Brokers that reported no log directory: they are down, or the permission is missing. */
function silentAboutDirs({ brokers, logDirs }: Pick<ClusterSnapshot, 'brokers' | 'logDirs'>): number[] {
  const reported = new Set((logDirs ?? []).flatMap(({ broker, state }) => (state === 'unknown' ? [] : [broker])))
  return brokers.flatMap(({ id }) => (reported.has(id) ? [] : [id]))
}

function underReplicatedLines({ underReplicated }: ClusterStatus): string[] {
  if (underReplicated.length === 0) return []
  const behind = new Set(underReplicated.flatMap(({ replicas, isr }) => replicas.filter((id) => !isr.includes(id))))
  const brokers = brokerList([...behind].sort((a, b) => a - b))
  return [
    `under-replicated: ${counted(underReplicated.length, 'online partition')}, out of sync on ${brokers}: ${namesText(underReplicated)}`,
  ]
}

/** `seenFailures` counts the log directories that were seen failed or empty, and that no broker reports now. */
function summaryLines(
  status: ClusterStatus,
  assessment: Assessment,
  seenFailures: number,
  ordersLeft: number,
): string[] {
  const { underMinIsr, underReplicated, offline, snapshot, failedLogDirs, alarms, healthy, reachability } = status
  const { unserved, ledByUnreachable, notOnListener, viewIsOld } = reachability
  if (healthy && snapshot.partitions.length === 0) return [NO_TOPICS]
  const led = underMinIsr.filter(({ leader }) => leader !== null)
  const doubtful = status.doubts
    .filter(({ why }) => why !== 'mayLead')
    .reduce((sum, { partitions }) => sum + partitions.length, 0)
  const away = snapshot.brokers.filter(({ state }) => state !== 'up').length
  const silent = failedVotersOf(snapshot).length
  const some = (number: number, what: string): string[] => (number === 0 ? [] : [`${count(number)} ${what}`])
  const parts = [
    `${times(offlineCount(snapshot), 'partition')} OFFLINE`,
    ...some(unserved.length + faultyPartitionsOf(assessment.reading.service).length, 'whose leader cannot serve'),
    ...some(ledByUnreachable.length, 'whose leader does not answer'),
    ...some(notOnListener.length, 'led on another listener'),
    ...some(doubtful, 'with a leader that may have lost its log'),
    `${count(led.length)} more under min ISR`,
    `${times(away, 'broker')} unavailable`,
    ...(silent === 0 ? [] : [`${counted(silent, 'voter')} not voting`]),
    ...(underReplicated.length === 0 ? [] : [`${counted(underReplicated.length, 'partition')} under-replicated`]),
    failedDirsText(failedLogDirs.length, seenFailures),
    times(alarms.length, 'alarm'),
    ...(ordersLeft === 0
      ? []
      : [`${counted(ordersLeft, 'assignment')} re-ordered by an earlier run: kafka-recovery restore`]),
  ]
  return [
    led.length === 0
      ? `under min ISR: none known${offline.length === 0 ? '' : ' among the online partitions'}`
      : `under min ISR: ${counted(led.length, 'online partition')}, where acks=all writes fail: ${namesText(led)}`,
    `state: ${STATE_WORDS[status.state]}`,
    ...(viewIsOld === null ? [] : [`NOT CERTAIN: ${viewIsOld}. What is shown above may have changed since.`]),
    healthy && underReplicated.length === 0 ? allIsWellText(assessment) : `summary: ${parts.join(', ')}`,
  ]
}

function failedDirsText(failed: number, seen: number): string {
  const now = times(failed, 'failed log directory', 'failed log directories')
  if (seen === 0) return now
  const before = `${counted(seen, 'log directory', 'log directories')} seen failed or empty before`
  return failed === 0 ? before : `${now}, ${before}`
}

/** Formats broker ids as `3,1,2`, with `-` for an empty list and `?` for one that was not reported. */
function ids(list: readonly number[] | null): string {
  return list === null ? '?' : list.join() || '-'
}

/** Like `counted`, but writes `no` for 0. */
function times(number: number, one: string, many = `${one}s`): string {
  return number === 0 ? `no ${many}` : counted(number, one, many)
}

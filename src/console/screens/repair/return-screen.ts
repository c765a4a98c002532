import {
  type ReplicaProgress,
  type ReturnProgress,
  shareCaughtUp,
  writtenOffIn,
} from '../../../assessment/repair/progress.js'
import { returnedText } from '../../../assessment/repair/run-refusal.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { durationText, wholeNumber } from '../../../views/layout/amounts.js'
import type { CellRoom, Column } from '../../../views/layout/columns.js'
import type { Glyphs } from '../../../views/layout/glyphs.js'
import { type Line, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { REPLICA_WORDS } from '../../../views/repair-lines.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { barParts } from '../../components/progress-bar.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import { openCompare } from '../compare/open-compare.js'
import { openRow } from '../listing/open-row.js'
import { REPAIR_RETURN_SCREEN, repairStateOf } from './repair-state.js'

/** The way back: the broker, the directory, and each replica with its log end against its leader's. */
export function returnScreen(): Screen<ConsoleData> {
  const rows = lastOf<ReplicaProgress>()
  const progressOf = ({ data, view }: AppView<ConsoleData>) => repairStateOf(data, view)?.repair?.progress
  return listScreen<ConsoleData, ReplicaProgress>({
    id: REPAIR_RETURN_SCREEN,
    title: 'Replicas of a repaired directory',
    key: partitionName,
    markable: false,
    sorts: [
      { id: 'waiting', label: 'replicas that are behind first', compare: null },
      { id: 'name', label: 'by name', compare: (a, b) => (partitionName(a) < partitionName(b) ? -1 : 1) },
    ],
    all(view) {
      const progress = progressOf(view)
      return rows([progress], () => [...(progress?.replicas ?? [])].sort((a, b) => ORDER[a.state] - ORDER[b.state]))
    },
    columns: () => COLUMNS,
    head: (view) => {
      const state = repairStateOf(view.data, view.view)
      const progress = progressOf(view)
      return state === null || progress === undefined ? [] : headLines(state, progress, view)
    },
    empty: (view) =>
      progressOf(view) === undefined ? 'not read yet' : 'No partition is known to have been in this directory.',
    details: (one, { body }) => (one === null ? [] : sentenceLines(wholeText(one), body.columns)),
    detailRows: () => 3,
    actions: () => [
      openRow(REPAIR_RETURN_SCREEN, { label: 'compare its replicas', hint: 'compare' }, (row, { control }) =>
        openCompare(control, row),
      ),
    ],
  })
}

function headLines(
  { path, broker }: RepairState,
  progress: ReturnProgress,
  { body: { columns: width }, look }: AppView<ConsoleData>,
): Line[] {
  const token = progress.done ? (writtenOffIn(progress).length === 0 ? 'ok' : 'warning') : 'title'
  return [
    ...sentenceLines(`${path} on broker ${broker}: ${wayBackText(progress)}`, width, token),
    totalLine(progress, width, look.glyphs),
  ]
}

const isMoving = ({ state }: ReplicaProgress) => state === 'catchingUp'

const COLUMNS: readonly Column<ReplicaProgress>[] = [
  { title: 'partition', min: 12, want: 'rest', cut: 'middle', cell: partitionName },
  {
    title: 'caught up',
    min: 15,
    want: 27,
    cell: (one, room) => span(tokenOf(one), isMoving(one) ? shareText(one, room) : SHORT[one.state]),
  },
  {
    title: 'log end',
    min: 10,
    want: 13,
    align: 'right',
    drop: 4,
    cell: ({ logEndOffset }) => (logEndOffset === null ? '?' : wholeNumber(logEndOffset)),
  },
  {
    title: 'leader end',
    min: 12,
    want: 13,
    align: 'right',
    drop: 3,
    cell: ({ leaderEndOffset }) => (leaderEndOffset === null ? '?' : wholeNumber(leaderEndOffset)),
  },
  {
    title: 'offsets/s',
    min: 9,
    want: 9,
    align: 'right',
    drop: 2,
    cell: (one) =>
      isMoving(one) && one.offsetsPerSecond !== null ? wholeNumber(Math.round(one.offsetsPerSecond)) : '',
  },
  {
    title: 'left',
    min: 10,
    want: 10,
    align: 'right',
    drop: 1,
    cell: (one) => (isMoving(one) && one.remainingMs !== null ? durationText(one.remainingMs) : ''),
  },
  { title: 'ISR', min: 3, want: 3, cell: ({ state }) => (state === 'inSync' || state === 'leads' ? 'yes' : 'no') },
]

const ORDER: Readonly<Record<ReplicaProgress['state'], number>> = {
  noLeader: 0,
  offline: 0,
  unread: 1,
  catchingUp: 1,
  away: 2,
  givenUp: 3,
  inSync: 4,
  leads: 4,
}

/** In the column of the bar; whole below the list. */
const SHORT: Readonly<Record<ReplicaProgress['state'], string>> = {
  inSync: 'in sync',
  leads: 'in sync',
  away: 'broker is down',
  offline: 'offline',
  noLeader: 'no leader',
  givenUp: 'WRITTEN OFF',
  unread: 'not read',
  catchingUp: '',
}

/** All that is known of one, in a sentence. */
function wholeText(one: ReplicaProgress): string {
  const { state, logEndOffset, leader, leaderEndOffset, offsetsPerSecond, remainingMs } = one
  if (state !== 'catchingUp') return `${partitionName(one)}: ${REPLICA_WORDS[state]}.`
  const rate = offsetsPerSecond === null ? '' : `, ${wholeNumber(Math.round(offsetsPerSecond))} offsets a second`
  const left = remainingMs === null ? '' : `, about ${durationText(remainingMs)} left`
  return `${partitionName(one)}: log end ${wholeNumber(logEndOffset ?? 0)} of ${wholeNumber(leaderEndOffset ?? 0)} on broker ${leader ?? '?'}${rate}${left}; ${REPLICA_WORDS.catchingUp}.`
}

/** "broker up, directory online, 3 of 5 replicas in sync". */
function wayBackText(progress: ReturnProgress): string {
  const { broker, directory, done } = progress
  const where =
    directory === null
      ? 'it did not report its directories'
      : directory === 'missing'
        ? 'the directory is no longer in log.dirs'
        : `the directory is ${directory}`
  return done ? returnedText(progress) : `the broker is ${broker}, ${where}`
}

function totalLine({ replicas, inSync }: ReturnProgress, width: number, glyphs: Glyphs): Line {
  const text = `${wholeNumber(inSync)} of ${wholeNumber(replicas.length)} in sync`
  const room = Math.min(40, width - text.length - 6)
  if (room < 5 || replicas.length === 0) return ` ${text}`
  const bar = barParts(inSync / replicas.length, room, glyphs)
  return [' [', span('ok', bar.done), span('muted', bar.left), `] ${text}`]
}

/** `[####......]  45%` */
function shareText(one: ReplicaProgress, room: CellRoom | null): string {
  const share = shareCaughtUp(one) ?? 0
  const text = `${String(Math.floor(share * 100)).padStart(3)}%`
  if (room === null) return text
  const { done, left } = barParts(share, Math.max(4, room.width - 7), room.glyphs)
  return `[${done}${left}] ${text}`
}

function tokenOf({ state }: ReplicaProgress) {
  switch (state) {
    case 'inSync':
    case 'leads':
      return 'ok'
    case 'catchingUp':
      return 'plain'
    case 'away':
    case 'unread':
      return 'unknown'
    case 'offline':
    case 'noLeader':
    case 'givenUp':
      return 'warning'
  }
}

import { NOTHING_SEEN } from '../../../incident/state/seen-placements.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { brokerList, capitalized, count, counted } from '../../../lib/text/wording.js'
import { type Document, facts, sentences } from '../../../views/document.js'
import { clockText } from '../../../views/layout/amounts.js'
import { DIRECTORY_COLUMNS, type DirectoryRow, directoryRows, isFailed, standingText } from '../../../views/log-dirs.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { offlineOn } from '../listing/offline-on.js'
import { openPartitions } from '../listing/open-partitions.js'
import { openRecovery } from '../listing/open-recovery.js'
import { openRow } from '../listing/open-row.js'

const LOG_DIRS_SCREEN = 'log-dirs'

type Read = Pick<ConsoleData, 'watched' | 'noted'>

interface DirRow extends DirectoryRow {
  readonly path: string
}

const rows = lastOf<DirRow>()

/** The directories whose path is known, the gravest first. */
export function dirRows({ watched: { snapshot }, noted }: Read): readonly DirRow[] {
  return rows([snapshot, noted], () =>
    (snapshot === null ? [] : directoryRows(snapshot, noted ?? NOTHING_SEEN)).flatMap(({ path, ...row }) =>
      path === null ? [] : { ...row, path },
    ),
  )
}

export function failedDirRows(data: Read): readonly DirRow[] {
  return dirRows(data).filter(isFailed)
}

const dirKey = ({ broker, path }: DirRow): string => `${broker} ${path}`

export function logDirsScreen(): Screen<ConsoleData> {
  const selected = ({ data, row }: ActionContext<ConsoleData>) => dirRows(data).find((dir) => dirKey(dir) === row)
  const free = ({ dir }: DirRow): number => dir?.usableBytes ?? Number.MAX_VALUE
  return listScreen<ConsoleData, DirRow>({
    id: LOG_DIRS_SCREEN,
    title: 'Log dirs',
    key: dirKey,
    markable: false,
    sorts: [
      { id: 'failed', label: 'failed first', compare: null },
      { id: 'free', label: 'least free first', compare: (a, b) => free(a) - free(b) },
    ],
    all: ({ data }) => dirRows(data),
    columns: () => DIRECTORY_COLUMNS,
    empty({ data: { watched } }) {
      if (watched.snapshot === null) return 'The cluster is being read.'
      return watched.snapshot.logDirs === null ? 'The log directories were not read.' : 'No directory is listed.'
    },
    detailsTitle: (row) => (row === null ? 'Details' : `${row.path} on broker ${row.broker}`),
    details: (row, view) =>
      row === null
        ? []
        : [
            ...directoryDetails(row),
            ...offlineOn(view, (state) => findPartition(row.offline ?? [], state) !== undefined),
          ],
    detailRows: () => 4,
    notes: ({ data }) => unknownDirectories(data),
    actions: () => [
      openRow(LOG_DIRS_SCREEN, { label: 'show the steps that repair it', hint: 'repair' }, (_, { control }) =>
        openRecovery(control),
      ),
      {
        id: 'log-dirs.offline',
        keys: ['o'],
        label: 'list what is offline because of this directory',
        hint: 'what is offline',
        hintOrder: 20,
        scope: LOG_DIRS_SCREEN,
        enabled(context) {
          const offline = selected(context)?.offline
          if (offline === null) return 'the replicas of this directory are unknown: enter shows what was recorded'
          return offline !== undefined && (offline.length > 0 || 'no replica of this directory is offline')
        },
        run(context) {
          const found = selected(context)
          if (found !== undefined) openPartitions(context.control, { broker: found.broker, logDir: found.path })
        },
      },
    ],
  })
}

/** The brokers that have no row, and why the contents of directories cannot be recorded. */
function unknownDirectories(data: ConsoleData): Document {
  const { watched, notingProblem } = data
  const listed = new Set(dirRows(data).map(({ broker }) => broker))
  const unlisted = (watched.snapshot?.brokers ?? []).flatMap(({ id }) => (listed.has(id) ? [] : id))
  const names = unlisted.length > 8 ? counted(unlisted.length, 'broker') : brokerList(unlisted)
  return [
    ...sentences([unlisted.length === 0 ? null : `The directories of ${names} were never reported.`], 'unknown'),
    ...sentences(
      [notingProblem && `The contents of a directory that fails will be unknown: ${notingProblem}`],
      'warning',
    ),
  ]
}

function directoryDetails(row: DirRow): Document {
  const { dir, standing, recorded, offline } = row
  const { usableBytes = null, totalBytes = null } = dir ?? recorded?.room ?? {}
  const isOnline = standing.kind === 'online'
  const leaderless = count(offline?.filter(({ leader }) => leader === null).length ?? 0)
  const seen = isOnline || recorded?.replicas == null ? '' : `, as seen at ${clockText(recorded.seenAt)}`
  const lost = recorded?.lost ?? null
  return [
    ...sentences([`${capitalized(standingText(row))}.`], isOnline ? 'plain' : 'warning'),
    ...facts(
      offline?.length ? ['Offline', `${counted(offline.length, 'replica')}, ${leaderless} without a leader`] : null,
      lost && (isOnline || offline === null)
        ? [
            'Failed',
            `at ${clockText(lost.since)}, with ${counted(lost.replicas.length, 'replica')}${isOnline ? '; not all are in sync yet' : ''}`,
          ]
        : null,
      lost === null && seen !== '' ? ['Held', `${counted(recorded?.replicas?.length ?? 0, 'replica')}${seen}`] : null,
      usableBytes === null || totalBytes === null
        ? null
        : ['Free', `${bytesText(usableBytes)} of ${bytesText(totalBytes)}${seen}`],
      dir?.error ? ['Error', dir.error] : null,
    ),
  ]
}

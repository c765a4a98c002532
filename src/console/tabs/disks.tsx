import { someNames } from '../../kafka/cluster/snapshot.js'
import { bytesText } from '../../lib/text/bytes.js'
import { asSentence, count, counted } from '../../lib/text/wording.js'
import { type Document, facts, sentences } from '../../views/document.js'
import { clockText } from '../../views/layout/amounts.js'
import { DIRECTORY_COLUMNS, type DirectoryRow, isFailed, standingText } from '../../views/log-dirs.js'
import { DetailsTab } from '../components/details-tab.js'
import { useConsole } from '../hooks/use-console.js'
import { useDirectories } from '../hooks/use-directories.js'
import type { ConsoleData } from '../model/console-data.js'
import { stepsOfNode } from './nodes.js'

/** "broker 3 /data/b: 15 replicas, 5 without a leader" */
export function failedDiskText({ broker, path, offline }: DirectoryRow): string {
  const leaderless = offline?.filter(({ leader }) => leader === null).length ?? 0
  const held = offline === null ? '' : `: ${counted(offline.length, 'replica')}, ${count(leaderless)} without a leader`
  return `broker ${broker} ${path}${held}`
}

const keyOf = ({ broker, path }: DirectoryRow): string => `${broker} ${path}`

export function DisksTab({ show }: { readonly show: (title: string, document: Document) => void }) {
  const { data } = useConsole()
  const rows = useDirectories()
  const failed = rows.filter(isFailed).length
  return (
    <DetailsTab
      title={`Log directories${failed === 0 ? '' : `: ${count(failed)} failed`}`}
      columns={DIRECTORY_COLUMNS}
      details={(row) =>
        row === undefined
          ? ['Details', sentences(['No log directory has been read.'], 'muted')]
          : [`${row.path ?? 'The directories'} on broker ${row.broker}`, detailsOf(row, data)]
      }
      {...{ rows, keyOf, show }}
    />
  )
}

function detailsOf(row: DirectoryRow, { steps, directoriesProblem }: ConsoleData): Document {
  const { dir, standing, recorded, offline } = row
  const { usableBytes = null, totalBytes = null } = dir ?? recorded?.room ?? {}
  const isOnline = standing.kind === 'online'
  const seen = isOnline || recorded?.replicas == null ? '' : `, as seen at ${clockText(recorded.seenAt)}`
  const leaderless = offline?.filter(({ leader }) => leader === null) ?? []
  const lost = recorded?.lost ?? null
  return [
    ...sentences([asSentence(standingText(row))], isOnline ? 'plain' : 'warning'),
    ...facts(
      dir?.error ? ['Error', dir.error, 'offline'] : null,
      offline?.length ? ['Offline', counted(offline.length, 'replica')] : null,
      leaderless.length > 0 ? ['No leader', someNames(leaderless), 'danger'] : null,
      lost && ['Failed', `at ${clockText(lost.since)}, with ${counted(lost.replicas.length, 'replica')}`],
      lost === null && seen !== '' ? ['Held', `${counted(recorded?.replicas?.length ?? 0, 'replica')}${seen}`] : null,
      usableBytes === null || totalBytes === null
        ? null
        : ['Free', `${bytesText(usableBytes)} of ${bytesText(totalBytes)}${seen}`],
      ...(isOnline ? [] : stepsOfNode(row.broker, steps.assessment)),
    ),
    ...sentences(
      [directoriesProblem && `The contents of a directory that fails will be unknown: ${directoriesProblem}`],
      'warning',
    ),
  ]
}

import { useCallback, useMemo, useState } from 'react'
import { leaderText, someNames } from '../../kafka/cluster/snapshot.js'
import type { Notice } from '../../recovery/watch/notices.js'
import { type Document, type Fact, facts, section, sentences } from '../../views/document.js'
import { summaryDocument } from '../../views/incident-summary-parts.js'
import { clockText } from '../../views/layout/amounts.js'
import { warningsOf } from '../components/banner.js'
import { Pager } from '../components/pager.js'
import { useAsync } from '../hooks/use-async.js'
import { useConsole } from '../hooks/use-console.js'
import { type ConsoleData, commandOn, type Place } from '../model/console-data.js'

/**
 * Shows the warnings in full, the incident summary, and the events that this console has seen. Only the events are
 * updated while the dialog is open. They come last, so that no line moves while it is read.
 */
export function Incident({ onClose }: { readonly onClose: () => void }) {
  const { model, data: now } = useConsole()
  const [data] = useState(now)
  const { notices, results } = now
  const clusterId = data.watched.snapshot?.clusterId
  const { value, problem } = useAsync(
    useCallback(async (): Promise<Document> => {
      if (clusterId === undefined) return []
      const { services } = model
      const { summary, problems } = await services.summary(
        clusterId,
        await services.recordPorts.progress.load(clusterId),
      )
      return [
        ...summaryDocument(clusterId, summary),
        ...savedRecords(summary.folders, data.place),
        ...section('Reports that cannot be read', sentences(problems, 'warning')),
      ]
    }, [model, clusterId, data.place]),
  )
  const document = useMemo(
    () => [
      ...section('Warnings', ...warningsOf(data).map(({ text, token }) => sentences([text], token))),
      ...(value ?? sentences([problem], 'danger')),
      ...section('Seen by this console', facts(...eventsOf({ notices, results }))),
    ],
    [data, value, problem, notices, results],
  )
  return <Pager title="Incident" document={document} onClose={onClose} />
}

function savedRecords(folders: readonly string[], place: Place): Document {
  return section(
    'To read the saved records, or to replay them by hand',
    folders.flatMap((folder) => [
      { command: [...place.program, 'salvage', 'show', folder] },
      { command: commandOn(place, 'salvage', 'produce', folder) },
    ]),
  )
}

function eventsOf({ notices, results }: Pick<ConsoleData, 'notices' | 'results'>): Fact[] {
  return [...notices.map((notice) => ({ at: notice.at, text: noticeText(notice) })), ...results]
    .sort((a, b) => a.at.getTime() - b.at.getTime())
    .map(({ at, text }) => [clockText(at, true), text])
}

function noticeText(notice: Notice): string {
  switch (notice.kind) {
    case 'leadersCameBack':
      return `Online again, elected ${notice.byItself ? 'by Kafka' : 'here'}, on ${leaderText(notice.leader)}: ${someNames(notice.partitions)}.`
    case 'wentOffline':
      return `Went offline: ${someNames(notice.partitions)}.`
    case 'vanished':
      return `Deleted, or no longer visible to this user: ${someNames(notice.partitions)}.`
    case 'broker':
      return `Broker ${notice.broker} is ${notice.to ?? 'no longer listed'}.`
    case 'logDir':
      return `${notice.path} on broker ${notice.broker} ${notice.now === 'failed' ? 'has failed' : 'is online again'}.`
    case 'alarmRaised':
      return `Alarm: ${notice.text}`
    case 'alarmEnded':
      return `This alarm has cleared: ${notice.text}`
    case 'alarmCameTrue':
      return `Too late: broker ${notice.broker} leads ${someNames(notice.partitions)}, and the other replicas truncate what it lacks.`
    case 'readFailed':
      return `Reading failed: ${notice.text}`
    case 'readWorksAgain':
      return 'Reading works again.'
  }
}

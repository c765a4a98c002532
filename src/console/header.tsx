import { useContext, useMemo } from 'react'
import { isUnderReplicated, offlineCount } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import { type Line, lineWidth, type Span, span, withRight } from '../views/layout/line.js'
import { isFailed, isUnreported } from '../views/log-dirs.js'
import { Lines } from './components/line.js'
import { progressBar } from './components/progress-bar.js'
import { useConsole } from './hooks/use-console.js'
import { useDirectories } from './hooks/use-directories.js'
import { LookContext } from './terminal/look.js'
import { Room } from './terminal/screen.js'

export const TABS = ['Partitions', 'Steps', 'Disks', 'Nodes'] as const
export type Tab = (typeof TABS)[number]

export const HEADER_ROWS = 2

interface HeaderProps {
  readonly tab: Tab
  readonly marked: number
  /** How many partitions have a leader that is not known to serve them. */
  readonly unserved: number
}

/** The cluster's figures, and the tabs. */
export function Header({ tab, marked, unserved }: HeaderProps) {
  const { place, watched } = useConsole().data
  const look = useContext(LookContext)
  const { width } = useContext(Room)
  const { snapshot, failure } = watched
  const directories = useDirectories()
  const offline = useMemo(() => (snapshot === null ? 0 : offlineCount(snapshot)), [snapshot])
  const behind = useMemo(() => snapshot?.partitions.filter(isUnderReplicated).length ?? 0, [snapshot?.partitions])

  const figures: Span[] = []
  let online: Line = ''
  // Without a connection, the last known figures would be taken for the present ones.
  if (failure !== null) figures.push(span('danger', 'not connected'))
  else if (snapshot === null) figures.push(span('muted', 'reading the cluster'))
  else {
    const { brokers, quorum, partitions } = snapshot
    const up = brokers.filter(({ state }) => state === 'up').length
    const voting = quorum?.voters.filter(({ caughtUp }) => caughtUp).length ?? 0
    const failed = directories.filter(isFailed).length
    figures.push(span(up < brokers.length ? 'warning' : 'plain', `${up}/${brokers.length} brokers`))
    if (quorum?.leader === null || snapshot.controller === 'none') figures.push(span('danger', 'no controller'))
    else if (quorum !== null && voting > 0)
      figures.push(
        span(voting < quorum.voters.length ? 'warning' : 'plain', `${voting}/${quorum.voters.length} voters`),
      )
    if (failed > 0) figures.push(span('offline', `${counted(failed, 'disk')} failed`))
    else if (snapshot.logDirs !== null && directories.some(isUnreported)) figures.push(span('unknown', 'disks unknown'))
    const served = partitions.length - offline - unserved
    if (offline > 0) figures.push(span('danger', `${count(offline)} offline`))
    if (unserved > 0) figures.push(span('danger', `${count(unserved)} not served`))
    if (served === partitions.length && behind > 0) figures.push(span('warning', `${count(behind)} under-replicated`))
    const bar = progressBar(partitions.length === 0 ? 0 : served / partitions.length, width < 100 ? 8 : 20, look, 'ok')
    online = [span('muted', 'Online '), ...bar, ` ${count(served)}/${count(partitions.length)}`]
  }

  const name = span(place.colour === null ? 'title' : `label.${place.colour}`, place.name)
  const tabs = TABS.map((one, index) =>
    one === tab ? span('active', `[${index + 1} ${one}]`) : ` ${index + 1} ${one} `,
  )
  const remarks = [
    ...(marked > 0 ? [span('marked', `${count(marked)} marked`)] : []),
    ...(place.readOnly ? [span('warning', 'READ-ONLY')] : []),
    ...(snapshot?.simulated ? [span('key', 'SIMULATED')] : []),
  ]
  const spaced = (parts: readonly Span[]): Span[] => parts.flatMap((part) => ['  ', part])
  const { ellipsis } = look.glyphs
  const left = [' ', name, ...spaced(figures)]
  // The bar only repeats the figures, so it gives way to them.
  const right = lineWidth(left) + lineWidth(online) < width ? online : ''
  return (
    <Lines
      lines={[withRight(left, right, width, ellipsis), withRight([' ', ...tabs], spaced(remarks), width, ellipsis)]}
    />
  )
}

import type { Alarm } from '../incident/detectors/alarm.js'
import { isBlackout } from '../kafka/cluster/snapshot.js'
import { viewIsOld } from '../kafka/replication/reachability.js'
import { count, counted } from '../lib/text/wording.js'
import { clockText } from '../views/layout/amounts.js'
import { type Line, type Span, span } from '../views/layout/line.js'
import { isUnreported } from '../views/log-dirs.js'
import type { AppView } from './app/screen.js'
import { type HeaderFacts, headerLines } from './components/header.js'
import { colourToken } from './engine/terminal/theme.js'
import { alarmsBeside, alarmTexts } from './model/alarm-texts.js'
import type { ConsoleData } from './model/console-data.js'
import { cameTrueLines } from './screens/activity/came-true.js'
import { dirNotices } from './screens/cluster/dir-notices.js'
import { dirRows, failedDirRows } from './screens/cluster/log-dirs-screen.js'
import { countsOf, missingBrokers } from './screens/listing/counts.js'
import { RECOVERY_SCREEN } from './screens/listing/open-recovery.js'
import { TABS, tabOf } from './screens/tabs.js'
import { askingIn } from './state/ui-state.js'

/** Data older than this many refreshes is called stale. */
const STALE_AFTER = 3

/** The lines above every view: the cluster, its counts, the tabs, alarms, and work in progress. */
export function headerOf({ data, view, look, ui }: AppView<ConsoleData>, width: number): readonly Line[] {
  const { watched, outage, place, now } = data
  const { snapshot, failure } = watched
  // Recovery has a panel for the alarms and the running step, unless something covers it.
  const isRecoveryShown = view.screen === RECOVERY_SCREEN && ui.overlay?.kind !== 'help' && askingIn(ui) === null
  const ageMs = snapshot === null ? 0 : now.getTime() - snapshot.readAt.getTime()
  const current = failure === null ? snapshot : null
  const facts: HeaderFacts = {
    cluster: place.name,
    ...(place.colour === null ? {} : { clusterToken: colourToken(place.colour) }),
    clusterId: snapshot?.clusterId ?? null,
    simulated: snapshot?.simulated ?? false,
    readOnly: place.readOnly,
    counts: headerCounts(data),
    missing: missingBrokers(current?.brokers ?? [])
      .map(({ state, ids }) => `${state} ${ids.join(' ')}`)
      .join(', '),
    online: current && { led: isBlackout(current) ? 0 : countsOf(current).led, total: countsOf(current).partitions },
    read: snapshot && {
      ageMs,
      stale: failure !== null || ageMs > STALE_AFTER * watched.refreshMs + 1000,
      complete: outage !== null && outage.notRead === 0,
    },
    tabs: TABS.map((tab) => ({ ...tab, active: tabOf(ui) === tab.screen })),
    alarms: isRecoveryShown ? [] : alarmLines(alarmsBeside(data, ui)),
    warnings: [
      ...cameTrueLines(data),
      ...unsure(data),
      ...(tabOf(ui) === 'log-dirs' ? [] : dirNotices(data)),
      ...offers(data),
      runningText(data, isRecoveryShown),
    ].filter((text) => text !== null),
  }
  return headerLines(facts, width, look)
}

/** Brokers up, failed disks and offline partitions. */
export function headerCounts(data: Pick<ConsoleData, 'watched' | 'noted' | 'outage'>): Span[] {
  const { snapshot, failure } = data.watched
  if (snapshot === null) return []
  const { brokers } = snapshot
  const up = brokers.filter(({ state }) => state === 'up').length
  const failed = failedDirRows(data).length
  const isPartial = snapshot.logDirs !== null && dirRows(data).some(isUnreported)
  const offline = data.outage?.partitions.length ?? 0
  return [
    // Without a connection, the last known number would be taken for the current one.
    failure === null
      ? span(up < brokers.length ? 'warning' : 'plain', `${up}/${brokers.length} brokers up`)
      : span('warning', 'brokers unknown'),
    ...(failed > 0 ? [span('offline', `${counted(failed, 'disk')} FAILED${isPartial ? ' + ?' : ''}`)] : []),
    ...(failed === 0 && isPartial ? [span('unknown', 'disks unknown')] : []),
    ...(offline > 0 ? [span('danger', `${count(offline)} OFFLINE`)] : []),
  ]
}

/**
 * Why what is shown may be old, another broker's view, or not all (topics that this user may not see); what else was not read
 * stands on the Brokers screen.
 */
function unsure({ watched }: ConsoleData): string[] {
  const stale = (watched.snapshot?.problems ?? [])
    .filter(
      ({ code, broker }) =>
        code === 'hiddenTopics' || code === 'fromControllers' || (code === 'staleView' && broker !== null),
    )
    .map(({ text }) => text)
  const old = watched.snapshot === null ? null : viewIsOld(watched.snapshot)
  return [...lostText(watched), ...(old === null ? [] : [`${old}.`]), ...stale]
}

/** The connection is lost: since when, of when what is shown is, and why. */
export function lostText({
  failure,
  failingSince,
  snapshot,
}: Pick<ConsoleData['watched'], 'failure' | 'failingSince' | 'snapshot'>): string[] {
  if (failure === null) return []
  if (failingSince === null || snapshot === null) return [failure]
  return [
    `CONNECTION LOST since ${clockText(failingSince)}. The screen shows the state of ${clockText(snapshot.readAt)}: ${failure}`,
  ]
}

/** What earlier runs have left, with the key that restores it. */
function offers({ unfinished }: ConsoleData): string[] {
  if (unfinished.length === 0) return []
  const orders = unfinished.reduce((sum, { contents }) => sum + (contents?.left.length ?? 0), 0)
  return [`An earlier run may have left ${counted(orders, 'assignment')} re-ordered. Press R to restore.`]
}

function runningText({ stepRun, restore }: ConsoleData, isRecoveryShown: boolean): string | null {
  if (restore?.kind === 'running') return 'RESTORING: assignments are being restored'
  if (stepRun?.state !== 'running' || isRecoveryShown) return null
  return `${stepRun.isByHand === true ? 'WAITING FOR YOU' : 'RUNNING'}: ${stepRun.title}`
}

/** The alarms, the first with the key that opens the steps. */
export function alarmLines(alarms: readonly Alarm[]): string[] {
  return alarmTexts(alarms).map((text, index) => (index === 0 ? `${text} Press ! for the steps.` : text))
}

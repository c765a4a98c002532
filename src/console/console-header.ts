import type { Alarm } from '../incident/detectors/alarm.js'
import { viewIsOld } from '../kafka/replication/reachability.js'
import { counted } from '../lib/text/wording.js'
import { clockText, durationText, wholeNumber } from '../views/layout/amounts.js'
import type { Line } from '../views/layout/line.js'
import type { AppView } from './app/screen.js'
import { headerLines } from './components/header.js'
import { colourToken } from './engine/terminal/theme.js'
import { alarmTexts } from './model/alarm-texts.js'
import type { ConsoleData } from './model/console-data.js'
import { attempted, isSaving, phaseText } from './model/run-progress.js'
import { cameTrueLines } from './screens/activity/came-true.js'
import { RECOVERY_SCREEN } from './screens/listing/open-recovery.js'
import { missingBrokers } from './screens/partitions/counts.js'
import { waitingText } from './screens/plan/draft/waiting.js'
import { dirNotices } from './screens/repair/dir-notices.js'
import { TABS, tabOf } from './screens/tabs.js'

/** Data older than this many refreshes is called stale. */
const STALE_AFTER = 3

/** What stands above every view: where we are, how old what is shown is, alarms, and the views. */
export function headerOf({ data, view, look, ui }: AppView<ConsoleData>, width: number): readonly Line[] {
  const { watched, outage, place, now } = data
  const { snapshot } = watched
  // The Recovery screen has panels for the brokers, the alarms and the running step.
  const isRecoveryShown = view.screen === RECOVERY_SCREEN && ui.overlay?.kind !== 'help'
  const waiting = waitingText(data, look.profile.screenReader)
  const ageMs = snapshot === null ? 0 : now.getTime() - snapshot.readAt.getTime()
  return headerLines(
    {
      cluster: place.name,
      ...(place.colour === null ? {} : { clusterToken: colourToken(place.colour) }),
      clusterId: snapshot?.clusterId ?? null,
      simulated: snapshot?.simulated ?? false,
      readOnly: place.readOnly,
      about: isRecoveryShown ? '' : (view.params.partition ?? brokersText(data, width)),
      read:
        snapshot === null
          ? null
          : {
              ageMs,
              stale: watched.failure !== null || ageMs > STALE_AFTER * watched.refreshMs + 1000,
              complete: outage !== null && outage.notRead === 0,
            },
      silent: [
        ...cameTrueLines(data),
        ...unsure(data),
        ...(tabOf(view.screen) === 'log-dirs' ? [] : dirNotices(data)),
        ...offers(data),
        ...(waiting === null ? [] : [waiting]),
      ],

      alarms: isRecoveryShown ? [] : alarmLines(outage?.alarms ?? []),
      running: runningText(data) ?? (isRecoveryShown ? null : stepText(data)),
      tabs: TABS.map(({ screen, digit, short, label }) => ({
        digit,
        short,
        label: label(data),
        active: tabOf(view.screen) === screen,
      })),
    },
    width,
    look.glyphs,
    look.profile.screenReader,
  )
}

/**
 * Why what is shown may be old, another broker's view, or not all (topics that this user may not see); what else was not read
 * stands on the Brokers screen.
 */
function unsure({ watched }: ConsoleData): string[] {
  const stale = (watched.snapshot?.problems ?? [])
    .filter(({ code }) => code === 'hiddenTopics' || code === 'fromControllers')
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

function stepText({ stepRun }: ConsoleData): string | null {
  return stepRun?.state === 'running' ? `RUNNING: ${stepRun.title}` : null
}

function runningText({ run, restore, command, now }: ConsoleData): string | null {
  if (command !== null && command.result === null) {
    const time = durationText(now.getTime() - command.startedAt.getTime())
    return `RUNNING: ${command.name} of broker ${command.broker}, ${time}${command.stopping === null ? '' : '; ending it'}`
  }
  if (restore?.kind === 'running') return 'RESTORING: assignments are being restored'
  if (run === null) return null
  if (isSaving(run))
    return `SAVING the records that will be cut; nothing is elected yet${run.stopping === null ? '' : '; stopping'}`
  const { done, total } = attempted(run)
  return `ELECTING: ${phaseText(run)}, ${wholeNumber(done)} of ${wholeNumber(total)}, ${durationText(now.getTime() - run.startedAt.getTime())}${run.stopping === null ? '' : '; stopping'}`
}

/** "9 brokers: 6 up, 3 DOWN (7 8 9)"; "6 of 9 up, DOWN 7 8 9" where there is little room: who is missing is never cut off for it. */
function brokersText({ watched, place }: ConsoleData, width: number): string {
  if (watched.snapshot === null) return ''
  const { brokers, clusterId, simulated } = watched.snapshot
  const up = brokers.filter(({ state }) => state === 'up')
  const all = brokers.length
  const missing = missingBrokers(brokers)
  // Nothing is known of now: a number of brokers that are up would be taken for one.
  if (watched.failure !== null) return `${counted(all, 'broker')}: CONNECTION LOST, last known ${up.length} up`
  const parts = [`${up.length} up`, ...missing.map(({ state, ids }) => `${ids.length} ${state} (${ids.join(' ')})`)]
  const long = `${counted(all, 'broker')}: ${parts.join(', ')}`
  const marks = (simulated ? 10 : 0) + (place.readOnly ? 10 : 0)
  const taken = marks + place.name.length + clusterId.length + READ_WIDTH
  if (taken + long.length <= width) return long
  return [`${up.length} of ${all} up`, ...missing.map(({ state, ids }) => `${state} ${ids.join(' ')}`)].join(', ')
}

/** Blanks, and "partly read 12 s ago" at the right end. */
const READ_WIDTH = 28

/** The alarms, the first with the key that opens the steps. */
export function alarmLines(alarms: readonly Alarm[]): string[] {
  return alarmTexts(alarms).map((text, index) => (index === 0 ? `${text} Press ! for the steps.` : text))
}

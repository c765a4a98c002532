import { DANGEROUS_TO_WAIT, isDangerousToWait } from '../../../../election/wait-for-better.js'
import { DURATION_FORM, durationFrom } from '../../../../lib/text/duration.js'

import { brokerList, capitalized, counted, durationText } from '../../../../lib/text/wording.js'

import type { Outage } from '../../../../recovery/watch/outage.js'
import { clockText } from '../../../../views/layout/amounts.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { type Awaited, awaitedBy } from './ask-whether-gone.js'

const known = new WeakMap<Outage, Awaited>()

/** Missing brokers that partitions of group B wait for. */
function awaitedIn({ outage }: ConsoleData): Awaited {
  if (outage === null) return { brokers: [], partitions: 0 }
  const awaited = known.get(outage) ?? awaitedBy(outage.partitions, { outage })
  known.set(outage, awaited)
  return awaited
}

/** Begins a countdown, or ends the one there is. Elects nothing: what returns is elected by Kafka, the rest is for the operator to plan. */
export async function waitOrStop(control: ConsoleControl<ConsoleData>, given: string | null): Promise<void> {
  const { data } = control
  if (data.waiting !== null && given === null) {
    control.update((now) => ({ ...now, waiting: null }), 'now')
    return control.notice('The countdown has stopped. Nothing was elected.', 'muted')
  }
  const brokers = awaitedIn(data).brokers
  if (brokers.length === 0) return control.notice('No partition waits for a missing broker.', 'muted')
  if (isDangerousToWait(data.outage?.alarms ?? []))
    return control.notice(`${capitalized(DANGEROUS_TO_WAIT)}.`, 'danger')
  const text =
    given ??
    (await control.ask({ label: `How long to wait for ${brokerList(brokers)} (90s, 10m, 1h):`, initial: '10m' }))
  if (text === null) return
  const ms = durationFrom(text.trim())
  if (ms === null) return control.notice(`"${text}" is not ${DURATION_FORM}.`, 'warning')
  const startedAt = new Date()
  const waiting = { brokers, startedAt, until: new Date(startedAt.getTime() + ms) }
  control.update((now) => ({ ...now, now: startedAt, waiting }), 'now')
}

/** The data without a countdown that has no reason any more: all those brokers are back, or an alarm makes waiting dangerous. */
export function followWaiting(data: ConsoleData): ConsoleData {
  const { waiting, outage } = data
  if (waiting === null || outage === null) return data
  const stillMissing = awaitedIn(data).brokers.some((broker) => waiting.brokers.includes(broker))
  return stillMissing && !isDangerousToWait(outage.alarms) ? data : { ...data, waiting: null }
}

/** For the header: how long is still waited, for which brokers and why; null: no countdown. `spoken`: without what changes every second. */
export function waitingText(data: ConsoleData, spoken: boolean): string | null {
  const { waiting, outage, now } = data
  if (waiting === null || outage === null) return null
  const brokers = awaitedIn(data).brokers.filter((broker) => waiting.brokers.includes(broker))
  const partitions = counted(awaitedIn(data).partitions, 'partition')
  const left = waiting.until.getTime() - now.getTime()
  if (left <= 0) {
    const waited = durationText(waiting.until.getTime() - waiting.startedAt.getTime())
    return `You have waited ${waited} for ${brokerList(brokers)} in vain. Press b to plan the ${partitions} without ${brokers.length === 1 ? 'it' : 'them'}, or W to end this.`
  }
  const time = spoken ? `until ${clockText(waiting.until)}` : durationText(left)
  return `WAITING ${time} for ${brokerList(brokers)}: ${brokers.length === 1 ? 'it' : 'they'} may hold more records of ${partitions}.`
}

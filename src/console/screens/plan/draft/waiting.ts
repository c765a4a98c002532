import { DURATION_FORM, durationFrom } from '../../../../lib/text/duration.js'
import { brokerList, capitalized } from '../../../../lib/text/wording.js'
import type { Diagnosis } from '../../../../recovery/diagnosis/diagnosis.js'
import { DANGEROUS_TO_WAIT, isDangerousToWait } from '../../../../recovery/use-cases/wait-for-better.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { clockText, durationText } from '../../../engine/layout/amounts.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { brokersToWaitFor } from './ask-whether-gone.js'
import { partitionsText } from './plan-words.js'

const known = new WeakMap<Diagnosis, readonly number[]>()

function partitionsThatWait({ groups }: Diagnosis) {
  return groups.flatMap(({ id, partitions }) => (id === 'B' ? partitions : []))
}

/** Missing brokers that partitions of group B wait for. */
function awaitedBrokers(data: ConsoleData): readonly number[] {
  const { diagnosis } = data
  if (diagnosis === null) return []
  const brokers = known.get(diagnosis) ?? brokersToWaitFor(partitionsThatWait(diagnosis), data)
  known.set(diagnosis, brokers)
  return brokers
}

/** Begins a countdown, or ends the one there is. Elects nothing: what returns is elected by Kafka, the rest is for the operator to plan. */
export async function waitOrStop(control: ConsoleControl<ConsoleData>, given: string | null): Promise<void> {
  const { data } = control
  if (data.waiting !== null && given === null) {
    control.update((now) => ({ ...now, waiting: null }), 'now')
    return control.notice('Countdown stopped. Nothing was elected.', 'muted')
  }
  const brokers = awaitedBrokers(data)
  if (brokers.length === 0) return control.notice('No partition waits for a missing broker.', 'muted')
  if (isDangerousToWait(data.diagnosis?.alarms ?? []))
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
  const { waiting, diagnosis } = data
  if (waiting === null || diagnosis === null) return data
  const stillMissing = awaitedBrokers(data).some((broker) => waiting.brokers.includes(broker))
  return stillMissing && !isDangerousToWait(diagnosis.alarms) ? data : { ...data, waiting: null }
}

/** For the header: how long is still waited, for which brokers and why; null: no countdown. `spoken`: without what changes every second. */
export function waitingText(data: ConsoleData, spoken: boolean): string | null {
  const { waiting, diagnosis, now } = data
  if (waiting === null || diagnosis === null) return null
  const brokers = awaitedBrokers(data).filter((broker) => waiting.brokers.includes(broker))
  const partitions = partitionsText(partitionsThatWait(diagnosis).length)
  const left = waiting.until.getTime() - now.getTime()
  if (left <= 0) {
    const waited = durationText(waiting.until.getTime() - waiting.startedAt.getTime())
    return `Waited ${waited} for ${brokerList(brokers)}, still missing. Press b to plan the ${partitions} without ${brokers.length === 1 ? 'it' : 'them'}, or W to end this.`
  }
  const time = spoken ? `until ${clockText(waiting.until)}` : durationText(left)
  return `WAITING ${time} for ${brokerList(brokers)}: ${brokers.length === 1 ? 'it' : 'they'} may hold more records of ${partitions}.`
}

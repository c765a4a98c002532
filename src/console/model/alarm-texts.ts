import type { Step } from '../../assessment/steps/step.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { groupBy } from '../../lib/groups.js'
import { brokerList } from '../../lib/text/wording.js'
import type { UiState } from '../state/ui-state.js'
import type { ConsoleData } from './console-data.js'

/** One text for each kind of alarm: the gravest in full, and the other brokers by name. */
export function alarmTexts(alarms: readonly Alarm[]): string[] {
  return [...groupBy(alarms, ({ code }) => code).values()].map(([first, ...others]) => {
    const brokers = others.flatMap(({ broker }) => broker ?? [])
    // An alarm can begin with the name of a setting, so it is not capitalized.
    return `${(first?.text ?? '').replace(/\.?$/, '.')}${brokers.length === 0 ? '' : ` The same holds for ${brokerList(brokers)}.`}`
  })
}

/** Whether a step's reason already says what an alarm says. */
export function answers({ kind, broker }: Step, alarm: Alarm): boolean {
  return kind === 'stop' ? alarm.broker === broker : kind === 'disableUnclean' && alarm.code === 'uncleanElection'
}

/** The alarms, without one that the open confirmation of its step explains. */
export function alarmsBeside({ outage }: ConsoleData, { overlay }: UiState): Alarm[] {
  const step = overlay?.kind === 'question' ? overlay.question.step : undefined
  return (outage?.alarms ?? []).filter((alarm) => step?.isUrgent !== true || !answers(step, alarm))
}

import type { Alarm } from '../../incident/detectors/alarm.js'
import { groupBy } from '../../lib/groups.js'
import { brokerList } from '../../lib/text/wording.js'

/** One text for each kind of alarm: the gravest in full, and the other brokers by name. */
export function alarmTexts(alarms: readonly Alarm[]): string[] {
  return [...groupBy(alarms, ({ code }) => code).values()].map(([first, ...others]) => {
    const brokers = others.flatMap(({ broker }) => broker ?? [])
    return `${first?.text ?? ''}${brokers.length === 0 ? '' : ` The same holds for ${brokerList(brokers)}.`}`
  })
}

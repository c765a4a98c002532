import type { Assessment } from '../assessment/assessment.js'
import type { Alarm } from '../incident/detectors/alarm.js'
import type { ConnectionOptions } from './command-line.js'
import type { TextLine } from './lines.js'
import { dangerLines, labelled, nextStepLines, screenWidth } from './steps-text.js'

/** Whether records are in danger, or an alarm is active. */
export function isAlarming({ steps, reading }: Assessment): boolean {
  return reading.alarms.length > 0 || steps.some(({ isUrgent }) => isUrgent)
}

/** The last lines of a command's output: alarms, any danger to records, and the next step that `status` would give. */
export function closingLines(
  assessment: Assessment,
  connection: ConnectionOptions,
  columns: number | null,
): TextLine[] {
  return [...otherAlarms(assessment), ...nextStepLines(assessment, connection, columns)]
}

/** The warnings above an election: any danger, and the step that should come first. They do not stop the election. */
export function beforeElectionLines(assessment: Assessment, columns: number | null): TextLine[] {
  const width = screenWidth(columns)
  const [first] = assessment.steps
  const isEarlier = first !== undefined && first.kind !== 'elect'
  return [
    ...otherAlarms(assessment),
    ...dangerLines(assessment, width),
    ...(isEarlier ? labelled('', `The first recovery step is not this election: ${first.title}`, 0, width) : []),
  ]
}

/** The alarms that neither the danger nor the next step explains. */
function otherAlarms({ steps, reading }: Assessment): TextLine[] {
  if (steps.some(({ isUrgent }) => isUrgent)) return []
  const action = steps[0]?.action
  return alarmText(
    reading.alarms.filter(({ text }) => action === undefined || !('problem' in action) || action.problem !== text),
  )
}

/** Each alarm in full, with its commands. */
export function alarmText(alarms: readonly Alarm[]): TextLine[] {
  return alarms.flatMap(({ text, commands = [] }): TextLine[] => [
    { text: `ALARM: ${text}`, look: 'alarm' },
    ...commands.map((command): TextLine => ({ text: `    ${command}`, look: 'command' })),
  ])
}

import type { AppView } from '../../app/screen.js'
import { ruleLine } from '../../components/section.js'
import type { Line } from '../../engine/layout/line.js'
import type { ConsoleData } from '../../model/console-data.js'
import { nextStepLines } from '../../steps/step-lines.js'
import type { Level } from './overview-level.js'

/** What to do now, and as many of the later steps as the level has room for. */
export function startBlock({ data, body, look }: AppView<ConsoleData>, { rules, laterSteps, terse }: Level): Line[] {
  // An alarm in the header gives the reason already.
  const hasAlarm = (data.outage?.alarms.length ?? 0) > 0
  const room = {
    width: body.columns,
    ellipsis: look.glyphs.ellipsis,
    later: laterSteps,
    hasReason: !terse && !hasAlarm,
  }
  const lines = nextStepLines(data, room)
  return rules && lines.length > 0 ? [ruleLine('', body.columns, look.glyphs), ...lines] : lines
}

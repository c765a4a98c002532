import { sparkline } from '../../components/levels.js'
import type { Look } from '../../components/look.js'
import { clockText, wholeNumber } from '../../engine/layout/amounts.js'
import { type Line, lineWidth, span } from '../../engine/layout/line.js'
import type { ConsoleData } from '../../model/console-data.js'
import { offlineOver } from '../../model/offline-history.js'

/** Columns of the picture. */
const [LEAST, MOST] = [10, 60]

/** `Offline partitions: 16 now, 1,200 at most (03:12)  03:07 [.:#*-.] now`: as a picture where there is room, in words alone where it is spoken. */
export function offlineLines(
  { offlineHistory: history, now }: Pick<ConsoleData, 'offlineHistory' | 'now'>,
  width: number,
  { glyphs, profile }: Pick<Look, 'glyphs' | 'profile'>,
): Line[] {
  const [first] = history
  const last = history.at(-1)
  // One number says it all: the first screen has it.
  if (first === undefined || last === undefined || history.length === 1) return []
  const most = history.reduce((highest, one) => (one.offline > highest.offline ? one : highest))
  const words: Line = [
    ' Offline partitions: ',
    span(last.offline > 0 ? 'offline' : 'ok', `${wholeNumber(last.offline)} now`),
    `, ${wholeNumber(most.offline)} at most (${clockText(most.at)})`,
  ]
  const since = `  ${clockText(first.at)} [`
  const room = Math.min(MOST, width - lineWidth(words) - since.length - '] now'.length)
  if (profile.screenReader || room < LEAST) return [words]
  const picture = sparkline(offlineOver(history, now, room), glyphs)
  return [[...words, span('muted', since), span('offline', picture), span('muted', '] now')]]
}

import type { Outage } from '../../../recovery/watch/outage.js'
import { barParts } from '../../components/progress-bar.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { type Line, lineWidth, span } from '../../engine/layout/line.js'
import type { Glyphs } from '../../engine/terminal/glyphs.js'
import { partitionsText } from '../plan/draft/plan-words.js'

/** Columns. */
const BAR = 20

/**
 * `Reading logs [####......] 2 of 3 brokers answered, 1 failed, 40 partitions to go`: how far the reading of logs has come. Brokers that are down
 * are not asked, so they are not among them.
 */
export function readingBarLines(
  { reading, notRead, outdated }: Pick<Outage, 'reading' | 'notRead' | 'outdated'>,
  width: number,
  glyphs: Glyphs,
): Line[] {
  const toGo = notRead + outdated
  if (reading === null || toGo === 0) return []
  const { answered, failed, asked } = reading.brokers ?? { answered: 0, failed: 0, asked: 0 }
  const bar = barParts(asked === 0 ? 0 : (answered + failed) / asked, BAR, glyphs)
  const brokers =
    reading.brokers === null
      ? ' no broker has answered yet'
      : ` ${wholeNumber(answered)} of ${wholeNumber(asked)} brokers answered`
  const line: Line = [
    span('muted', ' Reading logs ['),
    span('ok', bar.done),
    span('muted', `${bar.left}]${brokers}`),
    ...(failed === 0 ? [] : [span('warning', `, ${wholeNumber(failed)} failed`)]),
  ]
  const whole: Line = [...line, span('muted', `, ${partitionsText(toGo)} to go`)]
  return [lineWidth(whole) <= width ? whole : line]
}

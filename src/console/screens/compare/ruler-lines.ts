import type { Comparison } from '../../../assessment/comparison/comparison.js'
import { replacedDiskText } from '../../../assessment/comparison/replica-history.js'
import { columnScale, cutsOf, scaleSegments } from '../../../assessment/comparison/ruler.js'
import { NOT_WHOLE } from '../../../kafka/replication/loss.js'
import { brokerList, capitalized, utcText } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { pad } from '../../../views/layout/cut.js'
import { type Line, type Span, span, withRight } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import type { Look } from '../../components/look.js'

/** The logs drawn from where they part: one row for each replica, the same offset in the same column everywhere. */
export function rulerLines({ ruler, parting, replicas }: Comparison, width: number, look: Look): Line[] {
  if (parting === null)
    return sentenceLines('The logs cannot be compared: they are unread, empty or without leader epochs.', width)
  const common =
    parting.sameFrom === null
      ? `nothing in common up to ${wholeNumber(parting.at)}`
      : `same up to ${wholeNumber(parting.at)}`
  if (ruler === null) {
    const [only, ...others] = parting.compared
    const end = wholeNumber(parting.at)
    const said =
      others.length === 0
        ? `Only the log of broker ${only ?? '?'} was read. It ends at ${end}.`
        : `The logs of brokers ${parting.compared.join(', ')} are the same to their ends, ${end}.`
    return sentenceLines(said, width)
  }
  // Bars are nothing to listen to; what each holds beyond is reported with the losses.
  if (look.profile.screenReader)
    return sentenceLines(`The logs that were read: ${common}; the furthest ends at ${wholeNumber(ruler.to)}.`, width)
  const onDisk = new Set(replicas.flatMap((replica) => (replica.onDisk === null ? [] : replica.broker)))
  const names = ruler.rows.map(({ broker }) => `   broker ${broker}${onDisk.has(broker) ? ' (disk)' : ''}  `)
  const left = Math.max(...names.map(({ length }) => length))
  const columns = Math.max(4, width - left - 1)
  const columnOf = columnScale(cutsOf(ruler.rows.map((row) => row.segments ?? [])), ruler.from, ruler.to, columns)
  const unlabelled: string[] = []
  const bars = ruler.rows.map(({ broker, segments }, index): Line => {
    const name = pad(names[index] ?? '', left, 'left')
    if (segments === null) return [name, span('unknown', '? not read')]
    const runs = scaleSegments(segments, ruler.from, ruler.to, columns, columnOf)
    const last = runs.findLastIndex(({ epoch }) => epoch !== undefined)
    if (last === -1) return [name, span('muted', 'nothing after that')]
    const token = onDisk.has(broker) ? 'warning' : 'key'
    const parts = runs.slice(0, last + 1).flatMap(({ epoch, columns: count }, at): Span[] => {
      if (epoch === undefined) return [' '.repeat(count)]
      const label = ` epoch ${epoch ?? 'unknown'} `
      // Neighbours differ in their shade, so that the border between two epochs shows without colours.
      const cell = at % 2 === 0 ? look.glyphs.barDone : look.glyphs.barSome
      if (count >= label.length + 2)
        return [span(token, cell), label, span(token, cell.repeat(count - label.length - 1))]
      unlabelled.push(`${label.trim()} on broker ${broker}`)
      return [span(token, cell.repeat(count))]
    })
    return [name, ...parts]
  })
  return [
    withRight(`   ${common}; after that:`, `to ${wholeNumber(ruler.to)} `, width, look.glyphs.ellipsis),
    ...bars,
    ...(unlabelled.length === 0 ? [] : sentenceLines(`Short parts: ${unlabelled.join(', ')}.`, width, 'muted', '   ')),
  ]
}

/** What stopped brokers' disks and the controllers' metadata log add to the table of replicas. */
export function pastLines({ replicas }: Comparison, width: number): Line[] {
  const read = replicas.flatMap(({ broker, onDisk }) => (onDisk === null ? [] : broker))
  const histories = replicas.flatMap(({ history }) => history ?? [])
  const left = histories.flatMap(({ broker, leftIsrAt }) =>
    leftIsrAt === null ? [] : `broker ${broker} at ${utcText(leftIsrAt)}`,
  )
  const facts = [
    ...(read.length === 0 ? [] : [`Read from disk, and not electable: ${brokerList(read)}.`]),
    ...(left.length === 0 ? [] : [`Left the ISR: ${left.join(', ')}.`]),
  ]
  const warnings = [
    ...replicas.flatMap(({ broker, onDisk }) =>
      onDisk?.isWhole === false ? `Broker ${broker} may have held more: ${NOT_WHOLE}.` : [],
    ),
    ...histories.flatMap((history) => replacedDiskText(history) ?? []).map((text) => `${capitalized(text)}.`),
  ]
  return [
    ...facts.flatMap((text) => sentenceLines(text, width, 'muted', '   ')),
    ...warnings.flatMap((text) => sentenceLines(text, width, 'warning', '   ')),
  ]
}

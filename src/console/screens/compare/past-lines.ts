import type { Comparison } from '../../../assessment/comparison/comparison.js'
import { replacedDiskText } from '../../../assessment/comparison/replica-history.js'
import { NOT_WHOLE } from '../../../kafka/replication/loss.js'
import { brokerList, capitalized, utcText } from '../../../lib/text/wording.js'
import type { Line } from '../../engine/layout/line.js'
import { sentenceLines } from '../../engine/layout/sentence.js'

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

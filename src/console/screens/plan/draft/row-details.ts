import { codeWords } from '../../../../assessment/plan/code-words.js'
import { equalLogsText } from '../../../../assessment/plan/rank-reason.js'
import { capitalized } from '../../../../lib/text/wording.js'
import { type Line, span } from '../../../engine/layout/line.js'
import { wrapSentence } from '../../../engine/layout/wrap.js'
import { codeExplanation } from './group-words.js'
import type { PlanRow } from './plan-rows.js'

/** Everything that is known of a row, one sentence after the other. */
export function rowDetails(row: Exclude<PlanRow, { kind: 'text' }>, width: number): Line[] {
  const sentences = (texts: readonly string[], token: 'plain' | 'warning' | 'danger') =>
    texts.flatMap((text) => wrapSentence(text, width - 1, '  ').map((part): Line => [' ', span(token, part)]))
  switch (row.kind) {
    case 'elect': {
      const { planned, changed } = row
      const present = planned.evidence.state.replicas
      const order =
        planned.method === 'reorder'
          ? `re-ordered from [${present.join(', ')}] to [${planned.electionOrder.join(', ')}] for the election`
          : `no reordering needed [${present.join(', ')}]`
      const kafka = planned.kafkaWouldElect === null ? 'no replica' : `broker ${planned.kafkaWouldElect}`
      const why =
        planned.method === 'reorder' && planned.kafkaWouldElect === planned.designatedLeader
          ? 'without that, a broker that starts meanwhile could lead'
          : `on its own, Kafka would elect ${kafka}`
      return [
        ...(changed === null ? [] : sentences([`CHANGED since it was planned, and skipped: ${changed}`], 'danger')),
        ...sentences([`broker ${planned.designatedLeader} leads, ${order}; ${why}`], 'plain'),
        ...sentences(planned.equalLogs === undefined ? [] : [equalLogsText(planned.equalLogs)], 'plain'),
        ...planned.warnings.flatMap(({ code, text }) =>
          sentences([`${capitalized(text)}.`], code === 'committedLoss' ? 'warning' : 'plain'),
        ),
      ]
    }
    case 'left': {
      const { code, reason } = row.skipped
      return [
        ...sentences([`${codeWords(code)}: ${reason}`], 'warning'),
        ...(row.overrulable === null
          ? []
          : sentences(Object.values(codeExplanation(row.overrulable, 'plan')), 'plain')),
      ]
    }
    case 'aside':
      return sentences([row.why], 'plain')
  }
}

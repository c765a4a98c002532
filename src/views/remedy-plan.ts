import { basename } from 'node:path'
import { isInsideLogDir } from '../disks/log-dir/aside-folder.js'
import { faultCausesByUrgency, MAX_CAUSES_SHOWN } from '../incident/state/start-faults.js'
import { counted } from '../lib/text/wording.js'
import type { RemedyPlan } from '../recovery/drive/ports/operator.js'
import { type Document, sentences } from './document.js'
import { changesTable } from './inspection.js'
import { riskSentences } from './risks.js'

// The preview of a remedy, which changes files in a stopped broker's log directories so that it can start. A remedy
// deletes nothing: what is in the way is moved to the folders in `asides`.

export function remedySummary({ findings, changes, asides }: RemedyPlan, subject = 'The remedy'): Document {
  const why = asides.some(isInsideLogDir)
    ? ' That new folder holds no metadata: its name only makes Kafka ignore it.'
    : ''
  const kept = asides.length === 0 ? '' : ` What is moved goes to ${asides.join(', ')}.${why}`
  const costs = [...Map.groupBy(findings, ({ cost }) => cost)].flatMap(([cost, same]) =>
    cost === null ? [] : `${[...new Set(same.map(({ paths }) => basename(paths[0] ?? '')))].join(', ')}: ${cost}`,
  )
  return [
    ...riskSentences(costs),
    ...sentences([
      `${subject} makes ${counted(changes.length, 'change')}. Nothing is deleted, and undo-remedy reverses it until the broker starts.${kept}`,
    ]),
  ]
}

/** The remedy's changes, and the causes beyond the first few, which the step's reason already names. */
export function remedyDetails({ findings, changes }: RemedyPlan): Document {
  return [...sentences(faultCausesByUrgency(findings).slice(MAX_CAUSES_SHOWN)), ...changesTable(changes)]
}

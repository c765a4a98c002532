import { section, sentences } from '../../../views/document.js'
import { summaryDocument } from '../../../views/incident-summary-parts.js'
import { documentScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { readSummary } from './follow-summary.js'

const SUMMARY_SCREEN = 'account'

/** Reads the incident summary as `incident show` does, and opens it. */
export function summaryAction(services: ConsoleServices): Action<ActionContext<ConsoleData>> {
  return {
    id: 'account',
    keys: ['A'],
    label: 'read the incident summary: losses and timeline',
    aliases: ['summary', 'incident', 'timeline'],
    hint: ({ data: { steps }, screen }) =>
      screen.id === 'saved' || (steps.assessment?.steps.length === 0 && steps.assessment.done.length > 0)
        ? 'summary'
        : '',
    hintOrder: 25,
    scope: 'global',
    enabled({ data: { steps }, screen }) {
      if (screen.id === SUMMARY_SCREEN) return false
      if (steps.assessment === null) return 'the incident state has not been read yet'
      return steps.assessment.incident.progress.id !== null || 'no incident is recorded'
    },
    async run({ control }) {
      await readSummary(control, services)
      control.open(SUMMARY_SCREEN)
    },
  }
}

/** What `incident show` prints. */
export function summaryScreen(): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: SUMMARY_SCREEN,
    title: 'Incident summary',
    parts: ({ data }) => [data.saved.summary],
    document({ data: { saved, steps } }) {
      if (saved.summary === null) return []
      return [
        ...summaryDocument(steps.assessment?.reading.snapshot.clusterId ?? '', saved.summary.summary),
        ...section('Reports that cannot be read', sentences(saved.summary.problems, 'warning')),
      ]
    },
    empty: 'No line matches the filter.',
  })
}

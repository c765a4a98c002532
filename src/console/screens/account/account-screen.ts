import { incidentSummary } from '../../../views/account-parts.js'
import { section, sentences } from '../../../views/document.js'
import { documentScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { readAccount } from './follow-account.js'

const ACCOUNT_SCREEN = 'account'

/** Reads the incident summary as `incident show` does, and opens it. */
export function accountAction(services: ConsoleServices): Action<ActionContext<ConsoleData>> {
  return {
    id: 'account',
    keys: ['A'],
    label: 'read the incident summary: losses and timeline',
    aliases: ['summary', 'account', 'incident', 'timeline'],
    hint: ({ data: { steps }, screen }) =>
      screen.id === 'saved' || (steps.assessment?.steps.length === 0 && steps.assessment.done.length > 0)
        ? 'summary'
        : '',
    hintOrder: 25,
    scope: 'global',
    enabled({ data: { steps }, screen }) {
      if (screen.id === ACCOUNT_SCREEN) return false
      if (steps.assessment === null) return 'the incident state has not been read yet'
      return steps.assessment.incident.progress.id !== null || 'no incident is recorded'
    },
    async run({ control }) {
      await readAccount(control, services)
      control.open(ACCOUNT_SCREEN)
    },
  }
}

/** What `incident show` prints. */
export function accountScreen(): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: ACCOUNT_SCREEN,
    title: 'Incident summary',
    parts: ({ data }) => [data.saved.account],
    document({ data: { saved, steps } }) {
      if (saved.account === null) return []
      return [
        ...incidentSummary(steps.assessment?.view.snapshot.clusterId ?? '', saved.account.account),
        ...section('Reports that cannot be read', sentences(saved.account.problems, 'warning')),
      ]
    },
    empty: 'No line matches the filter.',
  })
}

import { withProduceOffered } from '../../../recovery/drive/perform-produce.js'
import type { ActionContext } from '../../app/screen.js'
import { panelColumns } from '../../components/panel.js'
import { doStep } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

type Context = ActionContext<ConsoleData>

/** Does the recovery's produce step from one of these screens, also if the step was skipped. */
export function produceAction(scope: string, services: ConsoleServices): Action<Context> {
  return {
    id: `${scope}.produce`,
    keys: ['p'],
    label: 'produce all saved records of this incident that the leaders lack',
    changes: true,
    hint: 'produce again',
    hintOrder: 20,
    scope,
    enabled: ({ data }) => data.steps.isCurrent || 'the steps are not current: wait a moment',
    async run({ control, data, body }) {
      if (data.steps.assessment === null) return
      const assessment = await withProduceOffered(data.steps.assessment)
      const step = assessment.steps.find(({ kind }) => kind === 'produce')
      if (step === undefined) return control.notice('The leaders lack no saved record of this incident.', 'ok')
      if (step.state !== 'ready') {
        return control.notice('Finish the earlier steps first: they decide which records are cut.', 'warning')
      }
      await doStep(control, services, { step, assessment, readvise: withProduceOffered }, panelColumns(body.columns))
    },
  }
}

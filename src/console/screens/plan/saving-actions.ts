import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { SavingState } from '../../model/saving-state.js'
import type { ConsoleServices } from '../../model/services.js'
import { absolutePath } from './draft/export-plan.js'
import { PLAN_SCREEN } from './draft/open-plan.js'
import { saveOnly } from './run/apply-plan.js'

type Context = ActionContext<ConsoleData>

/** What can be said about saving what a plan loses. `planned`: whether there is a plan, or why nothing can be done. */
export function savingActions(
  services: ConsoleServices,
  planned: (context: Context) => true | string,
): readonly Action<Context>[] {
  const change = ({ control }: Context, to: Partial<SavingState>) =>
    control.update((data) => ({ ...data, saving: { ...data.saving, ...to } }), 'now')
  return [
    {
      id: 'plan.saveFirst',
      keys: ['S'],
      label: 'switch saving before an election on or off',
      scope: PLAN_SCREEN,
      enabled: planned,
      run(context) {
        const first = !context.data.saving.first
        change(context, { first })
        if (first) context.control.notice('Records that an election cuts are saved first.', 'ok')
        else context.control.notice('Records that an election cuts are NOT saved, and are lost for good.', 'warning')
      },
    },
    {
      id: 'plan.saveOnly',
      keys: ['w'],
      label: 'save the records that the plan cuts, and elect nothing',
      hint: ({ data }) => (data.place.readOnly ? 'save' : ''),
      hintOrder: 10,
      scope: PLAN_SCREEN,
      enabled: planned,
      run: ({ control }) => saveOnly(control, services),
    },
    {
      id: 'plan.saveInto',
      keys: [],
      label: 'choose the folder for saved records',
      argument: 'FOLDER',
      scope: PLAN_SCREEN,
      enabled: planned,
      async run(context, argument) {
        const { control, data } = context
        const given =
          argument ??
          (await control.ask({
            label: 'Folder for saved records (each run makes a subfolder):',
            initial: data.saving.folder ?? services.salvagesFolder,
          }))
        if (given === null || given.trim() === '') return
        const folder = absolutePath(given)
        // What was saved elsewhere stays there: a new folder begins with nothing.
        change(context, { first: true, folder, open: null })
        control.notice(`Records will be saved below ${folder}.`, 'ok')
      },
    },
  ]
}

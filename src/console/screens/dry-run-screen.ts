import type { Assessment } from '../../assessment/assessment.js'
import { runAtOnce } from '../../lib/slices.js'
import { previewingPath } from '../../recovery/drive/ceremony.js'
import type { Document } from '../../views/document.js'
import { type Confirmable, dryRunView } from '../../views/dry-run.js'
import { documentScreen } from '../app/list-screen.js'
import type { ActionContext, Screen } from '../app/screen.js'
import { startAuto } from '../drive/steps.js'
import type { Action } from '../engine/keys/registry.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import { RECOVERY_SCREEN } from './listing/open-recovery.js'

type Context = ActionContext<ConsoleData>

const DRY_RUN_SCREEN = 'dry-run'

/** The whole path of the newest assessment, after its totals. They scroll with it, since they can fill a small terminal. */
export function dryRunScreen(services: ConsoleServices): Screen<ConsoleData> {
  const views = new WeakMap<Assessment, Confirmable>()
  const documentOf = ({ steps: { assessment }, place, numbers }: ConsoleData): Document => {
    if (assessment === null || assessment.steps.length === 0) return []
    const isDemo = services.stepTools.demo !== null
    const view = views.get(assessment) ?? dryRunView(runAtOnce(previewingPath(assessment, place, isDemo)), numbers)
    views.set(assessment, view)
    return [...view.summary, ...view.details]
  }
  return documentScreen({
    id: DRY_RUN_SCREEN,
    title: 'Dry run',
    heading: () => 'Dry run: nothing is sent',
    parts: ({ data }) => [data.steps.assessment],
    document: ({ data }) => documentOf(data),
    empty: 'No step is left.',
    actions: [{ ...autoAction(services), id: 'dryRun.auto', keys: ['u'], keysOnly: true, scope: DRY_RUN_SCREEN }],
  })
}

function hasSteps({ data: { steps } }: Context): true | string {
  if (steps.assessment === null) return 'the steps are not known yet: wait a moment'
  return steps.assessment.steps.length > 0 || 'no step is left'
}

function autoAction(services: ConsoleServices): Action<Context> {
  return {
    id: 'auto',
    keys: [],
    label: 'recover automatically, after one form and a dry run',
    aliases: ['auto'],
    changes: true,
    hint: 'auto',
    hintOrder: 11,
    scope: 'global',
    enabled: (context) =>
      context.data.stepRun?.state === 'running' ? 'a step is running: ctrl-c stops it' : hasSteps(context),
    run: ({ control }) => startAuto(control, services),
  }
}

/** By name on every screen, and by a key on Recovery. */
export function pathActions(services: ConsoleServices): Action<Context>[] {
  const dryRun: Action<Context> = {
    id: 'dryRun',
    keys: [],
    label: 'dry run: the whole path with its leaders and losses',
    aliases: ['dry-run', 'dry run'],
    hint: 'dry run',
    hintOrder: 12,
    scope: 'global',
    enabled: hasSteps,
    run: ({ control, screen }) => (screen.id === DRY_RUN_SCREEN ? undefined : control.open(DRY_RUN_SCREEN)),
  }
  return [[autoAction(services), 'u'] as const, [dryRun, 'd'] as const].flatMap(([action, key]) => [
    { ...action, hint: '' },
    { ...action, id: `recovery.${action.id}`, keys: [key], aliases: [], keysOnly: true, scope: RECOVERY_SCREEN },
  ])
}

import type { Step } from '../../../assessment/steps/step.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { StepRun } from '../../model/steps-state.js'
import { newList } from '../../state/list-state.js'
import { topView } from '../../state/ui-state.js'
import { RECOVERY_SCREEN } from '../listing/open-recovery.js'

import { aborted } from '../plan/run/take-on-screen.js'

export interface StepResult {
  readonly isDone: boolean
  readonly text: string
  /** Absent: the lines that were shown while it ran stay. */
  readonly notes?: readonly string[]
}

export interface RunningStep {
  readonly stop: AbortSignal
  show(change: (run: StepRun) => Partial<StepRun>): void
}

/** Does the work of a step while nothing else may write, with its progress and result on the Recovery screen. */
export async function runStep(
  control: ConsoleControl<ConsoleData>,
  { runs, steps }: ConsoleServices,
  { title }: Step,
  work: (running: RunningStep) => Promise<StepResult>,
): Promise<void> {
  const abort = new AbortController()
  const show: RunningStep['show'] = (change) =>
    control.update(({ stepRun, ...data }) => ({ ...data, stepRun: stepRun && { ...stepRun, ...change(stepRun) } }))
  await runs.hold(
    control,
    async (over) => {
      showFirstScreen(control)
      control.update(
        (data) => ({ ...data, stepRun: { title, state: 'running', text: '', share: null, lines: [] } }),
        'now',
      )
      const { isDone, text, notes } = await work({ stop: abort.signal, show }).catch(
        (error: unknown): StepResult => ({ isDone: false, text: errorText(error) }),
      )
      steps.outdate()
      over()
      control.update(
        (data) => ({
          ...data,
          steps: steps.current(),
          stepRun: {
            title,
            state: isDone ? 'done' : 'failed',
            text,
            share: null,
            lines: notes ?? data.stepRun?.lines ?? [],
          },
          ran: [...data.ran, ...[`${title} ${text}`, ...(notes ?? [])].map((line) => ({ at: new Date(), text: line }))],
        }),
        'now',
      )
    },
    abort,
  )
}

/**
 * Waits for slow work that comes before a step's question. Meanwhile the screen says so, and no key starts a step.
 * @returns null if the operator has stopped it, or something else is in progress
 */
export async function preparing<T>(
  control: ConsoleControl<ConsoleData>,
  { runs }: ConsoleServices,
  shown: Pick<StepRun, 'title' | 'text'>,
  work: () => Promise<T>,
): Promise<T | null> {
  const abort = new AbortController()
  const { stepRun: before } = control.data
  let result: Promise<T | null> = Promise.resolve(null)
  await runs.hold(
    control,
    async (over) => {
      showFirstScreen(control)
      control.update((data) => ({ ...data, stepRun: { ...shown, state: 'running', share: null, lines: [] } }), 'now')
      result = Promise.race([work(), aborted(abort.signal)])
      await result.catch(() => {})
      over()
      control.update((data) => ({ ...data, stepRun: before }), 'now')
    },
    abort,
  )
  return result
}

function showFirstScreen(control: ConsoleControl<ConsoleData>): void {
  // The cursor of a new list begins at the next step, and stays on whichever step is next.
  control.changeList(newList, { screen: RECOVERY_SCREEN, params: {} })
  if (topView(control.ui).screen !== RECOVERY_SCREEN) control.switchTo(RECOVERY_SCREEN)
}

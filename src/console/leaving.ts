import type { Sentence } from '../views/layout/sentence.js'
import type { ConsoleControl } from './app/screen.js'
import type { EndSignal } from './engine/terminal/process-events.js'
import type { ConsoleData } from './model/console-data.js'
import type { Runs } from './model/services.js'

type Control = ConsoleControl<ConsoleData>

/** What is done with what is in progress before the console may be left. */
function waitedFor({ run, stepRun }: ConsoleData): string {
  if (stepRun?.state === 'running' && run === null) return 'the step is stopped cleanly, and recorded'
  return 'no new batch starts; a running one is finished and its assignments are restored'
}

/** Why ctrl-z is refused while something is in progress. */
export function suspendRefusal({ stepRun }: ConsoleData): string {
  if (stepRun?.state === 'running') return 'a step is running: ctrl-c stops it, then ctrl-z works'
  return 'a batch is running: ctrl-c stops the recovery after it, then ctrl-z works'
}

function quitQuestion(data: ConsoleData): { readonly label: string; readonly body: readonly Sentence[] } {
  const isStep = data.stepRun?.state === 'running'
  return {
    label: isStep ? 'A step is running. Stop it, then quit? y/n' : 'A recovery is running. Quit after this batch? y/n',
    body: [{ sentence: `If you quit, ${waitedFor(data)}.` }],
  }
}

/** How the console is left while something writes: never before that is finished and restored. */
export interface Leaving {
  /** `q`: asks only while a run is in progress. */
  quit(control: Control): void
  /** ctrl-c: ends a run after its batch; without one as `q`. */
  interrupt(control: Control): void
  onSignal(signal: EndSignal, exit: number, control: Control): void
}

export function createLeaving(underWay: Runs): Leaving {
  /** With this exit code as soon as nothing is in progress any more. */
  function leaveAfter(control: Control, exit: number, why: string): void {
    stop(control, why)
    void (underWay.underWay ?? Promise.resolve()).then(() => control.quit(exit))
  }

  function stop(control: Control, why: string): void {
    const first = underWay.stop()
    const waiting = waitedFor(control.data)
    control.update((data) => withStopping(data, `${why}: ${waiting}`), 'now')
    if (!first) control.notice(`${why}: still waiting: ${waiting}`, 'warning')
  }

  return {
    quit(control) {
      if (underWay.underWay === null) return control.quit(0)
      void control.ask(quitQuestion(control.data)).then((answer) => {
        if (answer?.trim().toLowerCase() === 'y') leaveAfter(control, 0, 'leaving')
      })
    },
    interrupt(control) {
      if (underWay.underWay === null) return control.quit(0)
      stop(control, 'ctrl-c')
    },
    onSignal(signal, exit, control) {
      if (underWay.underWay === null) control.quit(exit)
      else leaveAfter(control, exit, signal)
    },
  }
}

function withStopping(data: ConsoleData, stopping: string): ConsoleData {
  const { stepRun } = data
  return stepRun?.state === 'running' ? { ...data, stepRun: { ...stepRun, text: `${stopping}.` } } : data
}

import { counted } from '../../../../lib/text/wording.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { Runs } from '../../../model/services.js'

/** Id of the Report screen. */
export const REPORT_SCREEN = 'report'

export function createRuns(): Runs {
  let current: { readonly abort: AbortController; readonly ended: Promise<void> } | null = null
  const isBusy: Runs['isBusy'] = (control) => {
    if (current !== null) control.notice(`Not now: ${underWayText(control.data)}.`, 'warning')
    return current !== null
  }
  return {
    isBusy,
    get underWay() {
      return current?.ended ?? null
    },
    async hold(control, work, abort = new AbortController()) {
      // To answer a question may have taken minutes: something else may have begun.
      if (isBusy(control)) return
      const run = { abort, ended: Promise.resolve() }
      current = run
      const over = () => {
        if (current === run) current = null
      }
      run.ended = work(over).finally(over)
      await run.ended
    },
    stop() {
      if (current === null || current.abort.signal.aborted) return false
      current.abort.abort()
      return true
    },
  }
}

/** What was sent of one plan: earlier requests of this console belong to others. */
export function sentOfPlan({ run, finished }: Pick<ConsoleData, 'run' | 'finished'>, planId: string): string {
  if (run?.plan.planId === planId) return 'This plan is being applied.'
  if (finished?.plan.planId === planId && finished.report.requests) {
    return `This plan was applied: ${counted(finished.report.requests, 'request')} sent, see its report.`
  }
  return 'Nothing of this plan has been sent.'
}

/** What writes or runs now, so that nothing else may begin. */
function underWayText({ restore }: Pick<ConsoleData, 'restore'>): string {
  return restore?.kind === 'running' ? 'assignments are being restored' : 'a recovery is running'
}

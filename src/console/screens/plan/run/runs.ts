import type { Runs } from '../../../model/services.js'
import { underWayText } from './sent-so-far.js'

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

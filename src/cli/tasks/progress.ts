import type { RecoveryEvent } from '../../election/apply/outcome.js'
import { NOT_STARTED, progressAfter, remainingMs, shareDone } from '../../election/apply/progress.js'
import { isDone } from '../../election/apply/report.js'
import type { LogReadProgress } from '../../kafka/cluster/cluster.js'
import { count, counted } from '../../lib/text/wording.js'
import { progressOfCount, type StepProgress, stepProgressText } from '../../recovery/drive/ports/meter.js'
import type { SalvageEvent } from '../../salvage/events.js'
import {
  amountSaved,
  NO_SALVAGE,
  remainingSalvageMs,
  salvageAfter,
  salvageStartText,
  shareSaved,
} from '../../salvage/progress.js'
import type { Output } from '../process/output.js'

/** Progress of one job on stderr: a bar where that is a terminal, else a plain line when a phase begins. */
export interface Progress {
  readonly readingLogs: (progress: LogReadProgress) => void
  readonly event: (event: RecoveryEvent) => void
  readonly salvage: (event: SalvageEvent) => void
  /** A job that only counts. */
  readonly count: (phase: string, done: number, total: number, unit?: 'record' | 'partition' | 'byte' | 'file') => void
  readonly wait: (progress: StepProgress) => void
  /** Removes the bar for good: work that was abandoned may still report. */
  readonly stop: () => void
}

export function startProgress(output: Output): Progress {
  return output.stderrColumns !== null ? bar(output, output.stderrColumns) : lines(output)
}

/** The columns that a progress line needs besides its bar, for the phase, numbers and times. */
const WORDS_WIDTH = 68

interface Shown {
  readonly phase: string
  /** The amount done out of the total, as text. */
  readonly amount: string
  /** Share of the whole that is done, 0 to 1. */
  readonly share: number
  /** Null if it is too early for an estimate. Absent if `amount` already includes the times. */
  readonly remainingMs?: number | null
}

function bar(output: Output, width: number): Progress {
  let removeStatus: (() => void) | null = null
  let isStopped = false
  let shown: Shown = { phase: '', amount: '', share: 0, remainingMs: null }
  let run = NOT_STARTED
  let stopping = false
  const counts = { done: 0, failed: 0, left: 0 }
  let begun = performance.now()
  const size = Math.max(4, Math.min(40, width - WORDS_WIDTH))

  /** The status line. It uses the same words as the result, and estimates the time only once some work is done. */
  const line = () => {
    const { phase, amount, share, remainingMs: left } = shown
    // The bar is full only when all is done.
    const filled = share >= 1 ? size : Math.min(size - 1, Math.floor(share * size))
    const seconds = (performance.now() - begun) / 1000
    const toGo = left == null ? null : Math.ceil(left / 1000)
    return [
      phase,
      '#'.repeat(filled) + '-'.repeat(size - filled),
      amount,
      ...(counts.failed > 0 ? [`failed ${count(counts.failed)}`] : []),
      ...(counts.left > 0 ? [`left ${count(counts.left)}`] : []),
      ...(left === undefined
        ? []
        : [`${Math.round(seconds)} s${toGo === null ? '' : `, some ${count(toGo)} s to go`}`]),
    ].join('  ')
  }
  const hide = () => {
    removeStatus?.()
    removeStatus = null
  }
  const show = (next: Shown) => {
    shown = next
    if (!isStopped) removeStatus ??= output.showStatus(line)
  }
  let saved = NO_SALVAGE
  let total = 0
  let phase = ''
  const showCounts = () =>
    show({
      phase,
      amount: `${count(counts.done)}/${count(total - counts.left)}`,
      share: shareDone(run, stopping),
      remainingMs: remainingMs(run, performance.now() - begun, stopping),
    })
  return {
    stop() {
      isStopped = true
      hide()
    },
    wait: (progress) => show({ phase: 'wait', amount: stepProgressText(progress), share: progress.share ?? 0 }),
    count(name, done, all, unit = 'record') {
      if (shown.phase !== name) begun = performance.now()
      const measured = progressOfCount({ done, total: all, unit }, performance.now() - begun)
      show({ ...measured, phase: name, share: measured.share ?? 0 })
    },
    readingLogs({ answered, failed, asked }) {
      const done = answered + failed
      if (done >= asked) return hide()
      const phase = failed === 0 ? 'read logs, brokers' : `read logs, brokers (${counted(failed, 'failure')})`
      show({ phase, amount: `${count(answered)}/${count(asked)}`, share: done / asked, remainingMs: null })
    },
    salvage(event) {
      if (event.type === 'started') begun = performance.now()
      if (event.type === 'notice') output.note(event.text)
      saved = salvageAfter(saved, event)
      const elapsed = performance.now() - begun
      show({
        phase: 'save',
        amount: amountSaved(saved, elapsed),
        share: shareSaved(saved),
        remainingMs: remainingSalvageMs(saved, elapsed),
      })
    },
    event(event) {
      run = progressAfter(run, event)
      switch (event.type) {
        case 'started':
          total = event.total
          begun = performance.now()
          return
        case 'phase':
          phase = phaseText(event)
          showCounts()
          return
        case 'progress':
          showCounts()
          return
        case 'stopping':
          stopping = true
          return output.note(eventLine(event))
        case 'outcome': {
          const { result } = event.outcome
          // What the plan left out is not being worked on: it counts neither as done nor as failed.
          if (result === 'skipped' || result === 'notAttempted') counts.left += 1
          else {
            counts.done += 1
            if (!isDone(event.outcome)) counts.failed += 1
          }
          if (phase !== '') showCounts()
          return
        }
        case 'finished':
          hide()
          return
        case 'request':
          return
        default:
          output.note(eventLine(event))
      }
    },
  }
}

/** The interval of progress lines where no bar can be drawn. The work may take hours. */
const LINE_EVERY_MS = 10_000

function lines(output: Output): Progress {
  let saved = NO_SALVAGE
  let begun = 0
  let noted = 0
  let phase = ''
  let waitNoted = performance.now()
  return {
    wait(progress) {
      if (performance.now() - waitNoted < LINE_EVERY_MS) return
      waitNoted = performance.now()
      const share = progress.share === null ? '' : `${Math.floor(progress.share * 100)} %, `
      output.note(`wait: ${share}${stepProgressText(progress)}`)
    },
    stop: () => {},
    readingLogs: () => {},
    count(name, done, total, unit = 'record') {
      const now = performance.now()
      if (phase !== name) begun = now
      if (phase === '') noted = now
      phase = name
      if (now - noted < LINE_EVERY_MS) return
      noted = now
      output.note(`${name}: ${stepProgressText(progressOfCount({ done, total, unit }, now - begun))}`)
    },
    salvage(event) {
      const now = performance.now()
      saved = salvageAfter(saved, event)
      if (event.type === 'started') {
        begun = now
        noted = now
        if (event.partitions > 0) output.note(salvageStartText(saved))
      } else if (event.type === 'notice') output.note(event.text)
      else if (event.type === 'progress' && now - noted >= LINE_EVERY_MS) {
        noted = now
        const [amount, remainingMs] = [amountSaved(saved, now - begun), remainingSalvageMs(saved, now - begun)]
        output.note(`saved ${stepProgressText({ amount, remainingMs })}`)
      }
    },
    event(event) {
      switch (event.type) {
        case 'started':
          if (event.batches > 0)
            output.note(`${counted(event.total, 'partition')}, ${counted(event.batches, 'batch', 'batches')}`)
          return
        case 'phase':
          output.note(phaseText(event))
          return
        case 'progress':
        case 'outcome':
        case 'request':
        case 'finished':
          return
        default:
          output.note(eventLine(event))
      }
    },
  }
}

function phaseText({ phase, batch, batches }: Extract<RecoveryEvent, { type: 'phase' }>): string {
  return batches > 1 ? `batch ${batch} of ${batches}: ${phase}` : phase
}

function eventLine(event: Extract<RecoveryEvent, { type: 'retry' | 'notice' | 'stopping' }>): string {
  switch (event.type) {
    case 'retry':
      return `retry ${event.attempt} of ${event.of}: ${event.reason}`
    case 'notice':
      return event.text
    case 'stopping':
      return `no further batch starts: ${event.reason}`
  }
}

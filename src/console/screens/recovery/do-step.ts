import { giveUpDisk, performStep, phraseOf, skipStep, stillAdvised, writesToCluster } from '../../../guide/perform.js'
import type { StepEvent } from '../../../guide/performing.js'
import type { Guide, LiveGuide } from '../../../guide/read-guide.js'
import { systemClock } from '../../../lib/clock.js'
import type { Step } from '../../../recovery/advice/step.js'
import { runHostStep } from '../../../repair/use-cases/run-host-step.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../../salvage/default-limits.js'
import { commandText } from '../../../text/command-text.js'
import { count, counted, readOnlyText } from '../../../text/wording.js'
import { QUESTION_SHOWS } from '../../app/layout.js'
import type { ConsoleControl } from '../../app/screen.js'
import { wrapSentence } from '../../engine/layout/wrap.js'
import { type ConsoleData, confirmedIn } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Question } from '../../state/ui-state.js'
import { declareStep } from './declare-step.js'
import { type RunningStep, runStep, type StepResult } from './run-step.js'

type Control = ConsoleControl<ConsoleData>

/** A step with the reading that it was advised from. */
export interface Advised {
  readonly step: Step
  readonly guide: Guide | LiveGuide
}

/** Of a profile's command, as `recover` has it by default. ms */
const TIME_LIMIT_MS = 300_000
/** Columns of a question on the narrowest screen. */
const NARROWEST = 58
/** Lines of a command's output that are kept. */
const OUTPUT_LINES = 3

/** Does a ready step as `recover` does: preview, typed confirmation, a fresh reading, then the journalled work. */
export async function doStep(
  control: Control,
  services: ConsoleServices,
  shown: Advised,
  width: number,
): Promise<void> {
  const { step, guide } = shown
  const { action } = step
  if (services.runs.isBusy(control)) return
  if (action.kind === 'declare') return declareStep(control, services, { step, action, guide })
  if (step.args === null) return onHost(control, services, shown, width)
  if (writesToCluster(step) && services.readOnly) return control.notice(readOnlyText('nothing is changed'), 'danger')
  const phrase = phraseOf(step, confirmedIn(control.data))
  const preview = await services.stepTools.preview(step, guide, width)
  if (!(await confirm(control, step, phrase, [{ sentence: step.title, token: 'title' }, ...preview]))) return
  await runStep(control, services, step, (running) =>
    ifStillAdvised(services, step, running, (fresh) => perform(control, services, fresh, running)),
  )
}

/** Leaves an optional step out for the rest of the incident. */
export async function askToSkip(control: Control, services: ConsoleServices, { step, guide }: Advised): Promise<void> {
  if (services.runs.isBusy(control)) return
  const later = step.kind === 'produce' ? ' Consumers miss these records until "salvage produce" is run.' : ''
  const body = [
    { sentence: `${step.title} ${step.reason}` },
    { sentence: `A skipped step does not come back in this incident.${later}` },
  ]
  if ((await control.ask({ label: 'Type: skip', expected: 'skip', body })) === null) return
  await runStep(control, services, step, async () => {
    await skipStep(guide, step, services.guidePorts)
    return { isDone: true, text: `Skipped: ${step.title}` }
  })
}

/** The step's codes first, then the phrase of its write. */
async function confirm(
  control: Control,
  { accept }: Step,
  phrase: string | null,
  body: Question['body'],
): Promise<boolean> {
  const texts = [...(accept.length === 0 ? [] : [`accept ${accept.join(' ')}`]), ...(phrase === null ? [] : [phrase])]
  for (const expected of texts) {
    if ((await control.ask({ label: `Type: ${expected}`, expected, body })) === null) return false
  }
  return true
}

async function ifStillAdvised(
  { steps }: ConsoleServices,
  confirmed: Step,
  { stop, show }: RunningStep,
  work: (fresh: Advised) => Promise<StepResult>,
): Promise<StepResult> {
  show(() => ({ text: 'Reading the cluster again.' }))
  const guide = await steps.readNow()
  if (stop.aborted) return { isDone: false, text: 'Stopped, and nothing was sent.' }
  const step = stillAdvised(confirmed, guide)
  if (step === null) return { isDone: false, text: 'The cluster has changed since the preview, and nothing was sent.' }
  show(() => ({ text: '' }))
  return work({ step, guide })
}

async function onHost(
  control: Control,
  services: ConsoleServices,
  { step, guide }: Advised,
  width: number,
): Promise<void> {
  const { stepTools, guidePorts } = services
  const command = stepTools.hostCommand(step, guide)
  const advice = stepTools.hostAdvice(step, guide)
  if (command === null || typeof command === 'string') {
    const why = command === null ? '' : ` ${command}.`
    const text = step.kind === 'wait' ? 'This step ends by itself.' : `Do this yourself now. ${advice}${why}`
    return control.notice(text.trim(), 'warning')
  }
  const { name, argv } = command
  const line = commandText(argv)
  if (wrapSentence(line, NARROWEST, '  ').length > QUESTION_SHOWS) {
    return control.notice(`repair.commands.${name} is too long to be shown whole: run it by hand.`, 'danger')
  }
  const offline = step.action.kind === 'stop' ? step.action.goOffline : 0
  const body: Question['body'] = [
    // First: what follows may have to be scrolled to.
    { sentence: line, token: 'input', hanging: '  ' },
    { sentence: `${step.title} This command is run on this machine, without a shell.` },
    ...(offline === 0 ? [] : [{ sentence: `${counted(offline, 'more partition')} will be offline until it returns.` }]),
    ...(await stepTools.preview(step, guide, width)),
  ]
  if (!(await confirm(control, step, `${name} broker ${step.broker}`, body))) return
  await runStep(control, services, step, (running) =>
    ifStillAdvised(services, step, running, async () => {
      const onLine = (text: string): void =>
        running.show(({ lines }) => ({ lines: [...lines, text].slice(-OUTPUT_LINES) }))
      const options = { timeLimitMs: TIME_LIMIT_MS, signal: running.stop, onLine }
      const ran = await runHostStep({ step, guide }, command, guidePorts, options)
      return ran.isDone ? { ...ran, text: `${ran.text} The step is done when the cluster shows it.` } : ran
    }),
  )
}

async function perform(
  control: Control,
  services: ConsoleServices,
  { step, guide }: Advised,
  { stop, show }: RunningStep,
): Promise<StepResult> {
  const { cluster, live, journals, guidePorts, readOnly, requestTimeoutMs, stepTools } = services
  if (!('situation' in guide)) return withoutBrokers(services, { step, guide })
  if (writesToCluster(step)) control.update((data) => ({ ...data, stepsSent: data.stepsSent + 1 }))
  const leadersAreOurs = step.kind === 'elect' || step.kind === 'recreate' ? live.electing(step.partitions) : null
  try {
    return await performStep(guide, step, {
      cluster,
      journals,
      memory: guidePorts.memory,
      progress: guidePorts.progress,
      clock: systemClock,
      folders: stepTools.folders,
      clusterName: control.data.place.name,
      readOnly,
      requestTimeoutMs,
      maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND,
      accepted: new Set(step.accept),
      stop,
      onEvent: (event) => show(({ text }) => ({ text: progressText(event) ?? text })),
    })
  } finally {
    // The leaders that the next reading shows are the work of this step, and did not come back by themselves.
    if (leadersAreOurs !== null) live.readNow().then(leadersAreOurs, leadersAreOurs)
  }
}

/** Giving a disk up changes the record alone, and may be what lets the first broker start. */
async function withoutBrokers({ guidePorts }: ConsoleServices, { step, guide }: Advised): Promise<StepResult> {
  if (step.kind === 'giveUp') return giveUpDisk(guide, step, guidePorts)
  return { isDone: false, text: 'No broker answers, and nothing was sent.' }
}

function progressText(happened: StepEvent): string | null {
  if (happened.type === 'count') return `${count(happened.done)} of ${counted(happened.total, happened.unit)}.`
  if (happened.type === 'salvage') {
    const { event } = happened
    return event.type === 'progress' ? `${counted(event.partitions, 'partition')} saved.` : null
  }
  const { event } = happened
  return event.type === 'phase' ? `Batch ${event.batch} of ${event.batches}.` : null
}

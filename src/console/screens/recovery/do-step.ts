import type { Assessment } from '../../../assessment/assessment.js'
import { COMMAND_TIME_LIMIT_MS } from '../../../assessment/repair/repair-commands.js'
import { isFetch } from '../../../assessment/steps/inspect-rules.js'
import { type Step, takesDown } from '../../../assessment/steps/step.js'
import { systemClock } from '../../../lib/clock.js'
import { counted, readOnlyText } from '../../../lib/text/wording.js'
import { fetchInspection } from '../../../recovery/drive/fetch-inspection.js'
import { awaitedCommand, commandPhrase, runHostStep } from '../../../recovery/drive/host-command.js'
import {
  isLocal,
  performStep,
  phraseOf,
  skipCost,
  skipStep,
  stillAdvised,
  writesToCluster,
} from '../../../recovery/drive/perform.js'
import { previewOfReplay } from '../../../recovery/drive/perform-produce.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../../salvage/default-limits.js'
import type { ProducePlan } from '../../../salvage/produce/produce-plan.js'
import type { ConsoleControl } from '../../app/screen.js'
import { type ConsoleData, confirmedIn } from '../../model/console-data.js'
import { choicesAgainst } from '../../model/hand-choices.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Question } from '../../state/ui-state.js'
import { shownCommand } from '../../steps/shown-command.js'
import { followProgress } from '../../steps/step-progress.js'
import { declareStep } from './declare-step.js'
import { planChoices } from './plan-choices.js'
import { preparing, type RunningStep, runStep, type StepResult } from './run-step.js'

type Control = ConsoleControl<ConsoleData>

/** A step with the reading that it was advised from. */
export interface Advised {
  readonly step: Step
  readonly guide: Assessment
  /** Makes of a fresh reading the steps that `guide` has. Absent: they are the reading's own. */
  readonly readvise?: (fresh: Assessment) => Promise<Assessment | Assessment>
}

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
  if (choicesAgainst(step, control.data).length > 0) return planChoices(control, services, step)
  if (action.kind === 'declare') return declareStep(control, services, { step, action, guide })
  if (step.args === null || isFetch(action)) return onHost(control, services, shown, width)
  if (writesToCluster(step) && services.readOnly) return control.notice(readOnlyText('nothing is changed'), 'danger')
  const { cluster, stepTools } = services
  const compare = () => previewOfReplay(guide, step, { cluster, clock: systemClock, folders: stepTools.folders })
  // Only this preview reads anything: every saved file, and the leaders' logs.
  const comparing = { title: step.title, text: 'Comparing the saved records with the leaders. Nothing is sent yet.' }
  const replay = step.kind === 'produce' ? await preparing(control, services, comparing, compare) : undefined
  if (replay === null) return
  const preview = await stepTools.preview(step, guide, width, replay)
  const phrase = phraseOf(step, confirmedIn(control.data), replay)
  if (!(await confirm(control, step, phrase, [...heading(step), ...preview]))) return
  await runStep(control, services, step, (running) =>
    ifStillAdvised(services, shown, running, (fresh) => perform(control, services, fresh, running, replay)),
  )
}

/** What `doStep` will do first, for the key's hint. Empty: the step needs no key. */
export function stepHint(data: ConsoleData, services: ConsoleServices, shown: Advised): string {
  const { step } = shown
  if (step.kind === 'wait') return ''
  if (choicesAgainst(step, data).length > 0) return 'plan your choice'
  const isOnHost = (step.kind !== 'declare' && step.args === null) || isFetch(step.action)
  if (isOnHost && typeof hostWork(services, shown) === 'string') return 'how to do this step'
  const asks = isOnHost || step.kind === 'declare' || step.accept.length > 0 || writesToCluster(step)
  return asks ? 'do this step, asks first' : 'do this step at once'
}

/** Leaves an optional step out for the rest of the incident. */
export async function askToSkip(control: Control, services: ConsoleServices, { step, guide }: Advised): Promise<void> {
  if (services.runs.isBusy(control)) return
  const cost = skipCost(step)
  const later =
    step.kind === 'produce'
      ? 'You can still produce them from the Saved records tab.'
      : 'This step does not come back in this incident.'
  const body: Question['body'] = [
    ...heading(step),
    ...(cost === null ? [] : [{ sentence: cost, token: 'danger' as const }]),
    { sentence: later },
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
  { step: confirmed, readvise }: Advised,
  { stop, show }: RunningStep,
  work: (fresh: Advised) => Promise<StepResult>,
): Promise<StepResult> {
  show(() => ({ text: 'Reading the cluster again.' }))
  const fresh = await steps.readNow()
  const guide = (await readvise?.(fresh)) ?? fresh
  if (stop.aborted) return { isDone: false, text: 'Stopped, and nothing was sent.' }
  const step = stillAdvised(confirmed, guide)
  if (step === null) return { isDone: false, text: 'The cluster has changed since the preview, and nothing was sent.' }
  show(() => ({ text: '' }))
  return work({ step, guide })
}

/** A step that someone does on a broker's host: the profile's command, the demo, or the operator. */
async function onHost(control: Control, services: ConsoleServices, shown: Advised, width: number): Promise<void> {
  const { step, guide } = shown
  const { stepTools } = services
  if (step.kind === 'wait') return control.notice(`No key is needed. ${step.title}`, 'muted')
  const offline = step.action.kind === 'stop' ? step.action.goOffline : 0
  const effects: Question['body'] = [
    ...heading(step),
    ...(offline === 0 ? [] : [{ sentence: `${counted(offline, 'more partition')} will be offline until it returns.` }]),
    ...(await stepTools.preview(step, guide, width)),
  ]
  const work = hostWork(services, shown)
  if (typeof work === 'string') {
    // The codes of a step that takes a process down are acknowledged before the operator is sent to do that.
    if (takesDown(step) && !(await confirm(control, step, null, effects))) return
    return control.notice(`Do this yourself now. ${stepTools.hostAdvice(step, guide)} ${work}`.trim(), 'warning')
  }
  if (!(await confirm(control, step, work.phrase, work.body(effects)))) return
  await runStep(control, services, step, (running) =>
    ifStillAdvised(services, shown, running, (fresh) => work.run(running, fresh)),
  )
}

interface HostWork {
  /** What confirms it. */
  readonly phrase: string
  /** The confirmation's text around the step's effects. */
  body(effects: Question['body']): Question['body']
  run(running: RunningStep, fresh: Advised): Promise<StepResult>
}

/** A string: the operator has to do the step, and this says why if the profile has a command for it. */
function hostWork(services: ConsoleServices, { step, guide }: Advised): HostWork | string {
  const { stepTools, guidePorts, requestTimeoutMs } = services
  const { demo } = stepTools
  const isBrokerStep = step.kind === 'stop' || step.kind === 'start'
  if (demo !== null && (isBrokerStep || step.kind === 'restoreQuorum')) {
    return {
      phrase: isBrokerStep ? `${step.kind} broker ${step.broker}` : 'start controllers',
      body: (effects) => [
        ...effects,
        { sentence: 'The demo does this for you on the simulated host.', token: 'muted' },
      ],
      run: () => demo.onHost(step).then(() => ({ isDone: true, text: `Done: ${step.title}` })),
    }
  }
  const command = stepTools.hostCommand(step, guide)
  if (command === null || typeof command === 'string') return command === null ? '' : `${command}.`
  const line = shownCommand(command.argv)
  if (line === null) return `repair.commands.${command.name} is too long to be shown whole.`
  const earlier = awaitedCommand(step, guide)
  return {
    phrase: commandPhrase(command, step, guide),
    // The command stands first, because what follows may have to be scrolled to.
    body: (effects) => [
      line,
      ...(earlier === null ? [] : [{ sentence: earlier.text, token: 'danger' as const }]),
      { sentence: 'This command runs on this machine, without a shell.', token: 'muted' },
      ...effects,
    ],
    async run({ stop, show }, fresh) {
      const onLine = (text: string): void => show(({ lines }) => ({ lines: [...lines, text].slice(-OUTPUT_LINES) }))
      const options = { timeLimitMs: COMMAND_TIME_LIMIT_MS, signal: stop, onLine }
      if (command.name === 'inspect') {
        const cluster = fresh.guide.view.isLive ? services.cluster : null
        const ports = { ...guidePorts, cluster, clock: systemClock, requestTimeoutMs }
        const { notes, ...fetched } = await fetchInspection(fresh, command, ports, options)
        // After a failure, the lines that the command printed stay on the screen.
        return fetched.isDone ? { ...fetched, notes } : fetched
      }
      const ran = await runHostStep({ step, guide }, command, guidePorts, options)
      return ran.isDone ? { ...ran, text: `${ran.text} The step is done when the cluster shows it.` } : ran
    },
  }
}

function heading({ title, reason }: Step): Question['body'] {
  return [{ sentence: title, token: 'title' }, { sentence: reason }]
}

async function perform(
  control: Control,
  services: ConsoleServices,
  { step, guide }: Advised,
  { stop, show }: RunningStep,
  previewed: ProducePlan | undefined,
): Promise<StepResult> {
  const { cluster, live, journals, guidePorts, readOnly, requestTimeoutMs, stepTools } = services
  const isLive = 'situation' in guide
  if (!isLive && !isLocal(step)) return { isDone: false, text: 'No broker answers, and nothing was sent.' }
  if (writesToCluster(step)) control.update((data) => ({ ...data, stepsSent: data.stepsSent + 1 }))
  const leadersAreOurs = step.kind === 'elect' || step.kind === 'recreate' ? live.electing(step.partitions) : null
  try {
    return await performStep(guide, step, {
      cluster: isLive ? cluster : null,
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
      previewed,
      stop,
      onEvent: followProgress((progress) => show(() => progress)),
    })
  } finally {
    // The leaders that the next reading shows are the work of this step, and did not come back by themselves.
    if (leadersAreOurs !== null) live.readNow().then(leadersAreOurs, leadersAreOurs)
  }
}

import type { Assessment } from '../../../assessment/assessment.js'
import type { Action, Step } from '../../../assessment/steps/step.js'
import { ANSWERS } from '../../../assessment/steps/text.js'
import { declare } from '../../../recovery/drive/declare.js'
import { copyAdvice } from '../../../recovery/drive/name-copy-target.js'
import { type Answerer, askStatement, mountAdvice, typedPaths, typedState } from '../../../recovery/drive/statement.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { Sentence } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { preparing, runStep } from './run-step.js'

type Control = ConsoleControl<ConsoleData>
type Declare = Action & { readonly kind: 'declare' }

/** Asks the step's question, and records the answer if a fresh reading does not contradict it. */
export async function declareStep(
  control: Control,
  services: ConsoleServices,
  { step, action, guide }: { readonly step: Step; readonly action: Declare; readonly guide: Assessment },
): Promise<void> {
  const truth = services.stepTools.demo?.answerer(step, action, guide)
  const mounting = { title: step.title, text: 'The demo is mounting the disk.' }
  const demo: Answerer | null = truth
    ? { ...truth, mounts: (disks) => preparing(control, services, mounting, () => truth.mounts(disks)) }
    : null
  const statement = await askStatement(action, guide, dialogs(control, step, guide, demo))
  if (statement === null) return
  await runStep(control, services, step, async () => {
    const { text } = await declare(await services.steps.readNow(), statement, services.guidePorts)
    return { isDone: true, text }
  })
}

const HOW_TO_CHECK =
  'Not sure? On the host, "ls -l" of an original disk shows partition folders from before the outage.'
const IN_DEMO = 'The demo has filled in the true answer. It also mounts any disk that can be read.'

/** `demo`: its answer stands in the line. On a real cluster nothing does, so that Enter alone declares no state. */
function dialogs(control: Control, step: Step, guide: Assessment, demo: Answerer | null): Answerer {
  const { title, reason, broker } = step
  const heading: Sentence[] = [{ sentence: title, token: 'title' }, { sentence: reason }]
  const paths = async (label: string, hint: string, initial = ''): Promise<string[] | null> => {
    const answer = await control.ask({ label, initial, body: [...heading, { sentence: hint, token: 'muted' }] })
    return answer === null ? null : typedPaths(answer)
  }
  return {
    async state(question) {
      const answers = Object.entries(ANSWERS[question])
      const words = answers.map(([state]) => state).join(', ')
      const answer = await control.ask({
        label: `Type one of: ${words}`,
        initial: (await demo?.state(question)) ?? '',
        body: [
          ...heading,
          ...answers.map(([state, meaning]) => `  ${state.padEnd(10)}${meaning}`),
          { sentence: demo === null ? HOW_TO_CHECK : IN_DEMO, token: 'muted' },
        ],
      })
      if (answer === null) return null
      const disks = typedState(question, answer)
      if (disks === null) control.notice(`Nothing was recorded. The answers are: ${words}.`, 'warning')
      return disks
    },
    mounts: (disks) =>
      demo?.mounts(disks) ??
      paths(
        `Paths of the log directories of broker ${broker} on this machine, with commas (empty: none):`,
        mountAdvice(broker, disks),
      ),
    copyDirs: async () =>
      paths(
        `Paths of the log directories of broker ${broker} on this machine, with commas (empty: no copy):`,
        copyAdvice(step, guide),
        (await demo?.copyDirs())?.join(','),
      ),
    emptiedDirs: () =>
      paths(
        `Paths of the emptied directories on broker ${broker}, with commas (empty: all):`,
        'Spell each as in log.dirs.',
      ),
  }
}

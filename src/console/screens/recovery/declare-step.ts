import { declarationText, declare, type Statement } from '../../../guide/declare.js'
import type { Guide } from '../../../guide/read-guide.js'
import type { Action, Step } from '../../../recovery/advice/step.js'
import { ANSWERS } from '../../../recovery/advice/text.js'
import { disksIn } from '../../../recovery/incident/disks.js'
import { DISK_STATES } from '../../../recovery/missing-brokers/declarations.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { runStep } from './run-step.js'

type Control = ConsoleControl<ConsoleData>
type Declare = Action & { readonly kind: 'declare' }

/** Asks the step's question, and records the answer if a fresh reading does not contradict it. */
export async function declareStep(
  control: Control,
  services: ConsoleServices,
  { step, action, guide }: { readonly step: Step; readonly action: Declare; readonly guide: Guide },
): Promise<void> {
  const statement = await askStatement(control, step, action, guide)
  if (statement === null) return
  await runStep(control, services, step, async () => {
    await declare(await services.steps.readNow(), statement, services.guidePorts)
    return { isDone: true, text: `Recorded: ${declarationText(statement)}.` }
  })
}

async function askStatement(
  control: Control,
  { title, reason }: Step,
  { broker, question, logDir }: Declare,
  { incident }: Guide,
): Promise<Statement | null> {
  const paths = async (label: string, sentence: string): Promise<string[] | null> => {
    const answer = await control.ask({ label, body: [{ sentence }] })
    return answer?.split(',').flatMap((path) => (path.trim() === '' ? [] : [path.trim()])) ?? null
  }
  const mounts = (): Promise<string[] | null> =>
    paths(
      'Paths of its log directories on this machine, with commas (enter: none):',
      `Mount or copy the disk here, read-only, and keep broker ${broker} stopped.`,
    )
  if (question === 'mount') {
    const disks = disksIn(incident)(broker).pending.at(-1)?.disks ?? 'intact'
    const logDirs = await mounts()
    return logDirs && { broker, disks, logDirs, isOldDiskBack: false }
  }
  const answers = Object.entries(ANSWERS[question])
  const words = answers.map(([state]) => state).join(', ')
  const answer = await control.ask({
    label: `Type one of: ${words}`,
    body: [
      { sentence: `${title} ${reason}` },
      ...answers.map(([state, meaning]) => `  ${state.padEnd(10)}${meaning}`),
      { sentence: 'An original disk has partition folders from before the outage ("ls -l").', token: 'muted' },
    ],
  })
  if (answer === null) return null
  const disks = DISK_STATES.find((state) => state === answer.trim() && state in ANSWERS[question])
  if (disks === undefined) {
    control.notice(`Nothing was recorded. The answers are: ${words}.`, 'warning')
    return null
  }
  const more =
    disks === 'readable'
      ? await mounts()
      : disks === 'emptied' && question === 'down'
        ? await paths('The emptied directories, with commas (enter: all):', `Broker ${broker} has emptied disks.`)
        : []
  return more && { broker, disks, logDirs: [...(logDir === null ? [] : [logDir]), ...more], isOldDiskBack: false }
}

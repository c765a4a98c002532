import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { untilStopped } from '../../../lib/deadline.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { RefusedError } from '../../../lib/refused.js'
import type { HostQuestion, Operator, StepQuestion } from '../ports/operator.js'
import { recordDiskDeclaration } from './declare.js'
import { type DiskDeclarationPorts, questionOfStep, statementFromReply } from './statement.js'

/**
 * Asks in one form what has become of the brokers' disks, and records the replies. The questions are those of the
 * `declare` steps among `first` and `steps`. Returns false if the operator gives no reply. It returns true early once
 * the operator has named a broker's host.
 */
export async function askQuestions(
  operator: Operator,
  first: Step,
  steps: readonly Step[],
  assessment: Assessment,
  current: (mustReadAgain: boolean) => Promise<{ assessment: Assessment; ports: DiskDeclarationPorts }>,
): Promise<boolean> {
  const due = [first, ...steps.filter((step) => step !== first && belongsInForm(step, steps))]
  const hostless = [...new Set(due.flatMap(({ broker }) => broker ?? []))].filter(
    (broker) => assessment.reading.foundHosts?.get(broker) === null,
  )
  // With its host, a broker's disks are read, and the questions about them may no longer be needed.
  for (const broker of hostless) {
    const answer = await askForHost(operator, broker, assessment, (await current(false)).ports)
    if (answer !== 'none') return answer === 'named'
  }
  let questions = due.flatMap((step) => questionOfStep(step, assessment) ?? [])
  while (questions.length > 0) {
    const replies = await operator.ask(questions)
    if (replies === null) return false
    const refused: StepQuestion[] = []
    for (const [index, question] of questions.entries()) {
      const reply = replies[index] ?? { disks: null, paths: [] }
      try {
        const latest = await current(operator.takesTimeToAnswer || index > 0)
        const statement = statementFromReply(question, reply)
        const { text } = await recordDiskDeclaration(latest.assessment, statement, latest.ports, [question.step])
        operator.progress({ type: 'result', isDone: true, text })
      } catch (error) {
        // A mistyped path or a wrong answer ends the recovery only if no person is there to correct it.
        const isMistake = error instanceof InputFileError || error instanceof RefusedError
        if (!isMistake || !operator.takesTimeToAnswer) throw error
        operator.progress({ type: 'result', isDone: false, text: error.message })
        // Only a question with an invalid reply is repeated. If the cluster contradicts a reply, the next reading may
        // no longer need that question.
        if (error instanceof InputFileError) refused.push({ ...question, refused: { reply, problem: error.message } })
      }
    }
    questions = refused
  }
  return true
}

/** Asks until a host is usable, or the operator gives none or cancels. */
async function askForHost(
  operator: Operator,
  broker: number,
  { reading }: Assessment,
  { nameHost }: DiskDeclarationPorts,
): Promise<'named' | 'none' | 'cancelled'> {
  if (operator.askHost === undefined || nameHost === undefined) return 'none'
  const text = `The cluster reports no address for broker ${broker} while it is down, and the host prefix needs one. Give its host name, or leave it empty if the host cannot be reached.`
  let question: HostQuestion = { broker, text, refused: null }
  for (;;) {
    const host = await operator.askHost(question)
    if (host === null) return 'cancelled'
    if (host === '') return 'none'
    operator.progress({ type: 'reading', text: `Looking for broker ${broker} on ${host}.` })
    const problem = await untilStopped(nameHost(broker, host, reading.snapshot.clusterId), operator.stop)
    if (problem === null) {
      operator.progress({ type: 'result', isDone: true, text: `The host of broker ${broker} is ${host}.` })
      return 'named'
    }
    question = { ...question, refused: { host, problem } }
  }
}

function belongsInForm(step: Step, steps: readonly Step[]): boolean {
  // The question about a copy's target is left out, because it can be answered only after the disks are read.
  if (step.action.kind !== 'declare' || step.action.question === 'copy') return false
  if (step.action.question !== 'mount') return true
  // The question about the state of a disk already asks where it is mounted.
  return !steps.some((other) => other !== step && other.broker === step.broker && other.kind === 'declare')
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Step, StepCode } from '../../assessment/steps/step.js'
import { ANSWERS } from '../../assessment/steps/text.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { isTyped } from '../../lib/text/wording.js'
import { copyAdvice } from '../../recovery/drive/name-copy-target.js'
import {
  type Answerer,
  askStatement,
  mountAdvice,
  type Statement,
  typedPaths,
  typedState,
} from '../../recovery/drive/statement.js'
import { answerLines } from '../../views/text/steps-text.js'
import { ask } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'

/** Makes the decisions of a recovery: a person at a terminal, the options of an unattended run, or the demo. */
export interface Operator {
  /** Whether someone is there who can do a step on a broker's host, and wait as long as it takes. */
  readonly isPresent: boolean
  /** Whether a confirmation takes time, so that the cluster has to be read again after it. */
  readonly deliberates: boolean
  /** The answer to a `declare` step. Null: there is none, and the recovery stops here. */
  answer(step: Step, guide: Assessment): Promise<Statement | null>
  /** `phrase`: what confirms a write; null: only the step's codes are to be acknowledged. */
  confirm(step: Step, phrase: string | null): Promise<'yes' | 'skip' | 'no'>
  /** Does a step on a broker's host at once. Absent: a person or a profile's command does it. */
  readonly onHost?: (step: Step) => Promise<void>
}

/** With --yes, or without a terminal: it decides nothing that the options have not decided. */
export function unattended(yes: boolean, accepted: ReadonlySet<StepCode>): Operator {
  return {
    isPresent: false,
    deliberates: false,
    answer: async () => null,
    confirm: async ({ accept }, phrase) =>
      accept.every((code) => accepted.has(code)) && (yes || phrase === null) ? 'yes' : 'no',
  }
}

const HOW_TO_CHECK =
  'On the broker\'s host, run "ls -l" in each directory of log.dirs. The original disk has partition folders from before the outage, and a replaced one has none. If the host does not answer and you cannot wait, say gone, and keep that broker stopped.'

export function atTerminal(context: CommandContext, accepted: ReadonlySet<StepCode>): Operator {
  const { output } = context
  const line = async (question: string): Promise<string> => (await ask(context, question)).trim()
  const typed = async (phrase: string, isOptional: boolean): Promise<'yes' | 'skip' | 'no'> => {
    for (;;) {
      const answer = await line(`Type "${terminalText(phrase)}" to go on${isOptional ? ', or "skip"' : ''}: `)
      if (isTyped(answer, phrase)) return 'yes'
      if (isOptional && answer === 'skip') return 'skip'
      if (answer === '') return 'no'
      output.note('The text did not match. Try again, or press Enter to stop here.')
    }
  }
  const paths = async (question: string): Promise<string[]> => typedPaths(await line(question))
  const answerer = (step: Step, guide: Assessment): Answerer => ({
    async state(question) {
      for (const text of answerLines(step)) output.note(text)
      for (;;) {
        const answer = await line('Answer (? if you are not sure): ')
        const disks = typedState(question, answer)
        if (answer === '' || disks !== null) return disks
        output.note(answer === '?' ? HOW_TO_CHECK : `Answer ${Object.keys(ANSWERS[question]).join(', ')} or ?.`)
      }
    },
    mounts(disks) {
      output.note(mountAdvice(step.broker, disks))
      return paths('Paths of its log directories on this machine, with commas (Enter: none): ')
    },
    emptiedDirs: () => paths('The emptied directories, with commas (Enter: all): '),
    copyDirs() {
      output.note(copyAdvice(step, guide))
      return paths('Paths of its log directories on this machine, with commas (Enter: no copy): ')
    },
  })
  return {
    isPresent: true,
    deliberates: true,
    answer: async (step, guide) =>
      step.action.kind === 'declare' ? askStatement(step.action, guide, answerer(step, guide)) : null,
    async confirm({ accept, isOptional }, phrase) {
      const missing = accept.filter((code) => !accepted.has(code))
      const acknowledged = missing.length === 0 ? 'yes' : await typed(`accept ${missing.join(' ')}`, isOptional)
      return acknowledged !== 'yes' || phrase === null ? acknowledged : typed(phrase, isOptional)
    },
  }
}

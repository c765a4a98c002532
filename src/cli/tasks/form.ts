import { jointDeclareText } from '../../assessment/steps/declare-text.js'
import { nodesAskedText } from '../../assessment/steps/words.js'
import { capitalized } from '../../lib/text/wording.js'
import { parseTypedReply } from '../../recovery/drive/declarations/statement.js'
import type { HostQuestion, QuestionReply, StepQuestion } from '../../recovery/drive/ports/operator.js'
import { type Document, facts, sentences } from '../../views/document.js'
import { documentText } from '../../views/render.js'
import { screenWidth } from '../../views/steps-text.js'
import { ask } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'

/**
 * Lists the questions, and reads one line for each. "all intact" answers the remaining ones too. Returns null if the
 * operator leaves a state empty.
 */
export async function askForm(
  context: CommandContext,
  questions: readonly StepQuestion[],
): Promise<QuestionReply[] | null> {
  const { output } = context
  const page = { width: screenWidth(output.stderrColumns), all: true }
  const show = (document: Document): void => documentText(document, page).forEach(output.note)
  show(formView(questions))
  const replies: QuestionReply[] = []
  let forAll: string | null = null
  for (const question of questions) {
    const hasStates = Object.keys(question.choices).length > 0
    let reply: QuestionReply | null = forAll === null || !hasStates ? null : parseTypedReply(question, forAll, '')
    while (reply === null) {
      const line: string = (await ask(context, `${question.subject}: `)).trim()
      if (line === '' && hasStates) return null
      const [, all, state = '', paths = ''] = /^(all +)?(\S*)(.*)$/.exec(line) ?? []
      reply =
        line === '?' ? null : hasStates ? parseTypedReply(question, state, paths) : parseTypedReply(question, '', line)
      if (reply !== null && hasStates && all !== undefined) forAll = state
      const states = `Answer ${Object.keys(question.choices).join(', ')} or ?.`
      if (reply === null)
        show(
          sentences(
            line === '?' ? [question.step.reason, ...question.advice.state, ...question.advice.paths] : [states],
          ),
        )
    }
    replies.push(reply)
  }
  return replies
}

export async function askHost(context: CommandContext, { broker, text, refused }: HostQuestion): Promise<string> {
  const { output } = context
  documentText(sentences([refused?.problem ?? text]), { width: screenWidth(output.stderrColumns), all: true }).forEach(
    output.note,
  )
  return (await ask(context, `Host of broker ${broker}: `)).trim()
}

/** A joint text leaves out each question's own reason, which `?` shows. */
function questionTexts(same: readonly StepQuestion[]): string[] {
  const actions = same.map(({ action }) => action)
  const joint = jointDeclareText(actions, nodesAskedText(actions))
  return joint === null ? same.map(({ step }) => `${step.title} ${step.reason}`) : [joint]
}

/** Questions of one kind share their explanation. */
function formView(questions: readonly StepQuestion[]): Document {
  const kinds = [...new Set(questions.map(({ action }) => action.question))]
  const explained = kinds.flatMap((kind): Document => {
    const same = questions.filter(({ action }) => action.question === kind)
    const [first] = same
    if (first === undefined) return []
    const { choices, paths, advice } = first
    const asked = [...questionTexts(same), ...same.map(({ refused }) => refused?.problem ?? null)]
    if (Object.keys(choices).length === 0)
      return sentences([...asked, ...advice.paths, `Give the paths, separated by commas: ${paths}.`])
    return [
      ...sentences(asked),
      ...facts(...Object.entries(choices).map(([state, meaning]) => [`  ${state}`, meaning] as const)),
      ...sentences([paths && `  After the state you can give paths, separated by commas: ${paths}.`]),
    ]
  })
  const hasSeveral = questions.filter(({ choices }) => Object.keys(choices).length > 0).length > 1
  const help = [hasSeveral && '"all intact" answers every question', 'type ? to learn how to find the answer']
  return [...explained, { sentence: `${capitalized(help.filter(Boolean).join('; '))}.` }]
}

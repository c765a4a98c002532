import { expect, test } from 'vitest'
import { type NamedStep, takeNamedStep } from '../../../../src/recovery/drive/named/named-step.js'
import type { ConfirmationAnswer, Operator } from '../../../../src/recovery/drive/ports/operator.js'

interface Given {
  readonly readOnly?: boolean
  readonly answer?: ConfirmationAnswer
  readonly isMixed?: boolean
  readonly phrase?: string | null
}

/** What happens in the turn of a step that writes, with the message of a refusal. */
async function turnOf({
  readOnly = false,
  answer = 'yes',
  isMixed = false,
  phrase = 'do it',
}: Given): Promise<string[]> {
  const happened: string[] = []
  const cluster = {
    refuseMixedClusters: () => (isMixed ? Promise.reject(new Error('two clusters')) : Promise.resolve()),
  }
  const step: NamedStep<number> = {
    write: { refused: 'nothing is done', cluster, phrase },
    perform: async () => happened.push('performed'),
  }
  const operator: Operator = {
    isPresent: true,
    takesTimeToAnswer: true,
    stop: new AbortController().signal,
    ask: async () => null,
    async confirm() {
      happened.push('asked')
      return answer
    },
    progress() {},
  }
  await takeNamedStep(step, { readOnly }, operator).catch((error: Error) => happened.push(error.message))
  return happened
}

test.each<[string, Given, unknown[]]>([
  ['is performed after its confirmation', {}, ['asked', 'performed']],
  ['that changes nothing needs no confirmation', { phrase: null }, ['performed']],
  ['is not performed if it is declined', { answer: 'no' }, ['asked', expect.stringContaining('not confirmed')]],
  ['is not performed if it is skipped', { answer: 'skip' }, ['asked', expect.stringContaining('not confirmed')]],
  ['is refused by --read-only before the question', { readOnly: true }, [expect.stringContaining('nothing is done')]],
  ['is refused for servers of two clusters before the question', { isMixed: true }, ['two clusters']],
])('a named step %s', async (_, given, happened) => {
  expect(await turnOf(given)).toEqual(happened)
})

import { expect, test } from 'vitest'
import { bin } from '../../cli/harness.js'
import { judge } from './judge.js'
import { tryIncident } from './trial.js'
import { WRITTEN } from './written.js'

test.for(['prompts', 'console', 'yes'] as const)('an operator recovers a damaged only broker: %s', async (frontEnd) => {
  const incident = { ...WRITTEN['damaged-checkpoint']!, frontEnd }
  const transcript: string[] = []
  const recoveries = await tryIncident(incident, bin('kafka-recovery'), (text) => transcript.push(text))
  const verdicts = recoveries.map(({ evidence, testimony }) => judge(evidence, testimony))
  expect(verdicts, transcript.join('\n')).toEqual([{ finished: [], data: [], true: [], quiet: [] }])
})

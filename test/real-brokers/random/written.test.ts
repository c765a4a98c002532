import { expect, test } from 'vitest'
import { bin } from '../../cli/harness.js'
import { unwrapped } from '../../cli/played.js'
import { judge } from './judge.js'
import { tryIncident } from './trial.js'
import { WRITTEN } from './written.js'

test.for([
  ['slow-stop', 'Broker 3 has accepted writes since its last save.'],
  ['only-disk-lost', 'all is well apart from that loss'],
] as const)('an operator recovers %s, and is told "%s"', async ([name, words]) => {
  const transcript: string[] = []
  const recoveries = await tryIncident(WRITTEN[name]!, bin('kafka-recovery'), (text) => transcript.push(text))
  const verdicts = recoveries.map(({ evidence, testimony }) => judge(evidence, testimony))
  expect(verdicts, transcript.join('\n')).toMatchObject([{ finished: [], data: [], true: [] }])
  expect(unwrapped(transcript.join('\n'))).toContain(words)
})
